/** Restricts pages to rendering themselves. Applies to all current and future sessions and pages. */
import { app } from 'electron'
import type { Session, WebContents } from 'electron'
import { openLink } from './open-external'
import type { ErrorLog } from './error-log'
import { isAppUrl, isSamePage } from './origin'

/** Allows copying text on a click, and full screen for presentations. Everything else is denied. */
const PERMISSIONS_GRANTED: readonly string[] = ['clipboard-sanitized-write', 'fullscreen']
const SCHEMES_LOADED: readonly string[] = ['app:', 'data:', 'devtools:']

function hardenSession(session: Session, log: ErrorLog): void {
  session.setPermissionRequestHandler((contents, permission, callback, details) => {
    const granted = PERMISSIONS_GRANTED.includes(permission) && details.isMainFrame && isAppUrl(contents.getURL())
    if (!granted) log.write('permission refused', permission)
    callback(granted)
  })
  session.setPermissionCheckHandler(
    (contents, permission) =>
      PERMISSIONS_GRANTED.includes(permission) && contents !== null && isAppUrl(contents.getURL()),
  )
  session.setDevicePermissionHandler(() => false)
  session.setDisplayMediaRequestHandler((_request, callback) => callback({}))
  session.webRequest.onBeforeRequest((details, callback) => {
    const allowed = SCHEMES_LOADED.some((scheme) => details.url.startsWith(scheme))
    if (!allowed) log.write('request refused', details.url.slice(0, 200))
    callback({ cancel: !allowed })
  })
  session.on('will-download', (event) => event.preventDefault())
}

function hardenContents(contents: WebContents, log: ErrorLog): void {
  const refuse = (event: { preventDefault(): void }, what: string, url: string): void => {
    event.preventDefault()
    log.write(`${what} refused`, url.slice(0, 200))
  }
  contents.on('will-navigate', (event) => {
    if (!isSamePage(event.url, contents.getURL())) refuse(event, 'navigation', event.url)
  })
  contents.on('will-frame-navigate', (event) => {
    if (!event.isMainFrame) refuse(event, 'frame navigation', event.url)
  })
  contents.on('will-redirect', (event) => refuse(event, 'redirect', event.url))
  contents.on('will-attach-webview', (event) => event.preventDefault())
  contents.setWindowOpenHandler(({ url }) => {
    // For a link with a target, https opens in the user's browser and everything else is dropped.
    void openLink(url, log)
    return { action: 'deny' }
  })
}

/** Must be called before `ready`, so that no session or page is created without these restrictions. */
export function hardenEverything(log: ErrorLog): void {
  // If root starts the app with Chromium's sandbox disabled, sandboxed child processes would fail to start. Pages then
  // still have sandboxed preload scripts, but no OS-level isolation; the start script reports that.
  if (!app.commandLine.hasSwitch('no-sandbox')) app.enableSandbox()
  app.on('session-created', (session) => hardenSession(session, log))
  app.on('web-contents-created', (_event, contents) => hardenContents(contents, log))
}
