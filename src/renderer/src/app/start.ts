/** The page's entry. It imports no library, so that the desktop's window paints before the app is loaded. */
import '@fontsource-variable/inter/wght.css'
import '../ui/tokens.css'
import '../ui/base.css'
import { DESKTOP_API } from '#contract/desktop-api'
import { extractToken } from '../bridge/session'
import { applyTheme, loadAppearance } from './appearance'
import { systemLanguage } from './i18n/language'
import { drawLastKnown } from './last-known/draw'
import { lastKnownAtLaunch } from './last-known/storage'

/** Timeout for the first frame, since a hidden window renders none. */
const FRAME_WAIT_MS_MAX = 100

const afterFrame = (): Promise<void> =>
  new Promise((resolve) => {
    requestAnimationFrame(() => setTimeout(resolve))
    setTimeout(resolve, FRAME_WAIT_MS_MAX)
  })

async function start(): Promise<void> {
  // The address may change while the app is loading.
  if (!(DESKTOP_API in window)) extractToken()
  const appearance = loadAppearance()
  const language = appearance.language === 'system' ? systemLanguage() : appearance.language
  applyTheme(appearance.theme)
  if (lastKnownAtLaunch) document.querySelector('#app')?.append(drawLastKnown(lastKnownAtLaunch, language, Date.now()))
  if (DESKTOP_API in window) await afterFrame()
  // Without its font, the shell would look up each fallback font, and be laid out twice.
  void document.fonts.load('1em "Inter Variable"').catch(() => undefined)
  const { mountApp } = await import('./main')
  await mountApp(language)
}

void start()
