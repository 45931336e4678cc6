import type { SessionState } from '#contract/loopback'
import { createConsoleClient, type ConsoleClient } from '#wire/client'
import { desktopApi, desktopConnector } from './desktop'
import { loopbackConnector } from './loopback'
import { extractToken, hasSessionEnded, readSession } from './session'

export { desktopApi, openTextFile } from './desktop'
export { notifyInBrowser } from './notifications'
export { signIn, signOut, singleSignOnLink, takeSignInProblem, type SignInProblem } from './session'

/** In development builds, `?fake` replaces the real console with an in-page fake. */
const fakeScene =
  import.meta.env.DEV || import.meta.env.MODE === 'gallery' ? new URLSearchParams(location.search).get('fake') : null

/** Connects to the console that serves this page. Returns the state of the session if the user must sign in first. */
export async function connectConsole(): Promise<ConsoleClient | SessionState> {
  if ((import.meta.env.DEV || import.meta.env.MODE === 'gallery') && fakeScene !== null) {
    if (new URLSearchParams(location.search).has('worker'))
      return createConsoleClient((await import('./fake/in-worker')).workerConnector(fakeScene))
    const [{ createFakeConsole }, { sceneOf }] = await Promise.all([import('./fake/serve'), import('./fake/scenes')])
    const fake = createFakeConsole(sceneOf(fakeScene))
    Object.assign(window, { quorateFake: fake })
    return createConsoleClient(fake.connector)
  }
  const api = desktopApi()
  if (api) return createConsoleClient(desktopConnector(api))
  const token = extractToken()
  if (token !== null) return createConsoleClient(loopbackConnector(token))
  const session = await readSession()
  if (session && !session.isSignedIn && (session.isShared || hasSessionEnded())) return session
  return createConsoleClient(loopbackConnector(null, session?.isShared ?? true))
}
