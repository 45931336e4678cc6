import { createPinia } from 'pinia'
import { createApp } from 'vue'
// At equal specificity, the shared styles below override those of the controls.
import '../ui'
import '@fontsource-variable/jetbrains-mono/wght.css'
import '../ui/controls.css'
import '../ui/layouts.css'
import { OPEN_RECORDING } from '#contract/desktop-api'
import type { Language } from '#core/base'
import { connectConsole, desktopApi, notifyInBrowser } from '../bridge'
import { provideConsole, useTime } from '../composables'
import { usePlayer } from '../composables/recordings/player'
import App from './App.vue'
import { reportErrors } from './errors'
import { escapeControlsBelow } from './escape-controls'
import { setLanguage } from './i18n'
import { createAppRouter } from './router'

/** Returns the CSP nonce for the styles that components insert; undefined if the page is served without one. */
function readCspNonce(): string | undefined {
  const nonce = document.querySelector<HTMLMetaElement>('meta[name="csp-nonce"]')?.content
  return nonce && !nonce.startsWith('%') ? nonce : undefined
}

export async function mountApp(language: Language): Promise<void> {
  const desktop = desktopApi()
  const [client] = await Promise.all([connectConsole(), setLanguage(language)])
  if ('isSignedIn' in client) {
    const { default: SignInPage } = await import('./sign-in/SignInPage.vue')
    createApp(SignInPage, { singleSignOnUrl: client.singleSignOnUrl, isShared: client.isShared }).mount('#app')
    return
  }
  const router = createAppRouter()
  const app = createApp(App, { nonce: readCspNonce() })
  provideConsole(app, client)
  app.use(createPinia()).use(router)
  reportErrors(app)
  escapeControlsBelow(document.documentElement)
  app.mount('#app')
  const show = (clusterId: string, incident: string | null): void => {
    useTime().goLive()
    void router.push(
      incident === null
        ? { name: 'topology', params: { clusterId } }
        : { name: 'incident', params: { clusterId, incidentId: incident } },
    )
  }
  if (desktop) desktop.onShowCluster(show)
  else notifyInBrowser(client, show)
  desktop?.onOpenPage((path) => void (path === OPEN_RECORDING ? usePlayer().pick() : router.push(path)))
  desktop?.onOpenLink((link) => void router.push({ name: 'theory', query: { link } }))
}
