import path from 'node:path'
import { app, utilityProcess, type UtilityProcess } from 'electron'
import { childEnvironment } from './environment'

const KILL_AFTER_MS = 2_000

/** Starts a program of the build's `folder` as a utility process. Its code cache lies beside Chromium's own. */
export const forkProgram = (folder: string, program: 'console' | 'agent', serviceName: string): UtilityProcess =>
  utilityProcess.fork(
    path.join(folder, 'utility.cjs'),
    [path.join(folder, `${program}.cjs`), path.join(app.getPath('sessionData'), 'compiled', program)],
    { serviceName, stdio: ['ignore', 'inherit', 'inherit'], env: childEnvironment() },
  )

/** Resolves once the program has exited or been killed. `kill` only sends SIGTERM, on which a paused one cannot act. */
export function endProgram(child: UtilityProcess): Promise<void> {
  if (!child.kill()) return Promise.resolve()
  return new Promise((resolve) => {
    const timer = setTimeout(() => {
      try {
        if (child.pid !== undefined) process.kill(child.pid, 'SIGKILL')
      } catch {
        // It has exited, and the event is on its way.
      }
      resolve()
    }, KILL_AFTER_MS)
    child.once('exit', () => {
      clearTimeout(timer)
      resolve()
    })
  })
}
