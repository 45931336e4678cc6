/** Runs Electron's main process as a terminal program: the CLI, or an agent that the CLI started. */
import { pathToFileURL } from 'node:url'

/** Reverts Electron's changes to the environment, which the user's commands inherit. */
function restoreEnvironment({ env } = process): void {
  delete env['CHROME_DESKTOP']
  if ('XDG_CURRENT_DESKTOP' in env)
    env['XDG_CURRENT_DESKTOP'] = env['ORIGINAL_XDG_CURRENT_DESKTOP'] ?? env['XDG_CURRENT_DESKTOP']
  delete env['ORIGINAL_XDG_CURRENT_DESKTOP']
  if (env['DBUS_SESSION_BUS_ADDRESS'] === 'disabled:') delete env['DBUS_SESSION_BUS_ADDRESS']
}

/**
 * Never resolves; the program exits the process. Electron starts Chromium only after the entry module is evaluated.
 * While that module awaits this, no display is opened, no profile is written, and the program handles signals itself.
 */
export async function runInTerminal(program: string, args: readonly string[]): Promise<never> {
  restoreEnvironment()
  process.argv = [process.execPath, program, ...args]
  // Electron's listener would show a dialog and continue.
  process.removeAllListeners('uncaughtException')
  await import(pathToFileURL(program).href)
  return new Promise(() => {})
}
