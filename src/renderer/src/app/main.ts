import { createPinia } from 'pinia'
import { createApp, type Plugin } from 'vue'
import '@fontsource-variable/inter/wght.css'
import '@fontsource-variable/jetbrains-mono/wght.css'
import '../ui/tokens.css'
import '../ui/base.css'
import '../ui/controls.css'
import { connectConsole, desktopApi, notifyInBrowser } from '../bridge'
import { provideConsole, useTime } from '../composables'
import App from './App.vue'
import { paintTheme, recalled } from './appearance'
import { reportErrors } from './errors'
import { createAppI18n, setLanguage, systemLanguage } from './i18n'
import { createAppRouter } from './router'

/** The nonce of this load, for the few styles that components insert. Empty where the page is served without one. */
function nonceOfPage(): string | undefined {
  const nonce = document.querySelector<HTMLMetaElement>('meta[name="csp-nonce"]')?.content
  return nonce && !nonce.startsWith('%') ? nonce : undefined
}

/** A hidden window gets no frame. */
const FRAME_WAIT_MS_MAX = 100

/** The window opens with its first frame, which need not wait until the whole page is built. */
const afterFrame = (): Promise<void> =>
  new Promise((resolve) => {
    requestAnimationFrame(() => setTimeout(resolve))
    setTimeout(resolve, FRAME_WAIT_MS_MAX)
  })

async function start(): Promise<void> {
  const { theme, language } = recalled()
  paintTheme(theme)
  const desktop = desktopApi()
  if (desktop) await afterFrame()
  const i18n = createAppI18n()
  const [client] = await Promise.all([
    connectConsole(),
    setLanguage(i18n, language === 'system' ? systemLanguage() : language),
  ])
  const router = createAppRouter()
  const app = createApp(App, { nonce: nonceOfPage(), i18n })
  provideConsole(app, client)
  app
    .use(createPinia())
    .use(i18n as unknown as Plugin)
    .use(router)
  reportErrors(app)
  app.mount('#app')
  const show = (clusterId: string, incident: string | null): void => {
    useTime().goLive()
    void router.push({
      params: { clusterId },
      ...(incident === null ? { name: 'topology' } : { name: 'alerts', query: { incident } }),
    })
  }
  if (desktop) desktop.onShowCluster(show)
  else notifyInBrowser(client, show)
  desktop?.onOpenLink((link) => void router.push({ name: 'theory', query: { link } }))
}

void start()
