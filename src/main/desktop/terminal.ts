/**
 * Electron's main process as a program of the terminal: the command line, or an agent that the command line has
 * started.
 */
import { pathToFileURL } from 'node:url'

/** Takes back what Electron has put into the environment: commands of the user inherit it. */
function restoreEnvironment({ env } = process): void {
  delete env['CHROME_DESKTOP']
  if ('XDG_CURRENT_DESKTOP' in env)
    env['XDG_CURRENT_DESKTOP'] = env['ORIGINAL_XDG_CURRENT_DESKTOP'] ?? env['XDG_CURRENT_DESKTOP']
  delete env['ORIGINAL_XDG_CURRENT_DESKTOP']
  if (env['DBUS_SESSION_BUS_ADDRESS'] === 'disabled:') delete env['DBUS_SESSION_BUS_ADDRESS']
}

/**
 * Never resolves; the program ends the process. Electron starts Chromium only after the entry module is evaluated.
 * While that module awaits this, no display is opened, no profile is written, and signals belong to the program.
 */
export async function runInTerminal(program: string, words: readonly string[]): Promise<never> {
  restoreEnvironment()
  process.argv = [process.execPath, program, ...words]
  // Electron's listener would show a dialog and go on.
  process.removeAllListeners('uncaughtException')
  await import(pathToFileURL(program).href)
  return new Promise(() => {})
}
