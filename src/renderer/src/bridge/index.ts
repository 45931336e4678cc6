import { createConsoleClient, type ConsoleClient } from '../../../wire/client'
import { desktopApi, desktopConnector } from './desktop'
import { loopbackConnector, extractToken } from './loopback'

export { desktopApi, openTextFile } from './desktop'
export { notifyInBrowser } from './notifications'

/** In development builds, `?fake` replaces the real console with an in-page fake. */
const fakeScene =
  import.meta.env.DEV || import.meta.env.MODE === 'gallery' ? new URLSearchParams(location.search).get('fake') : null

/** Connects to the console that serves this page: fake, desktop or loopback. */
export async function connectConsole(): Promise<ConsoleClient> {
  if ((import.meta.env.DEV || import.meta.env.MODE === 'gallery') && fakeScene !== null) {
    if (new URLSearchParams(location.search).has('worker'))
      return createConsoleClient((await import('./fake/in-worker')).workerConnector(fakeScene))
    const [{ createFakeConsole }, { sceneOf }] = await Promise.all([import('./fake/serve'), import('./fake/scenes')])
    const fake = createFakeConsole(sceneOf(fakeScene))
    Object.assign(window, { quorateFake: fake })
    return createConsoleClient(fake.connector)
  }
  const api = desktopApi()
  return createConsoleClient(api ? desktopConnector(api) : loopbackConnector(extractToken()))
}
