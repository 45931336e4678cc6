/**
 * A console undoes the faults of a probe whose command is killed. But for a cluster on other hosts the command may be
 * the console itself. So a second process waits for the command to end, and then opens a console: that starts the
 * members which are down, and restores their links.
 */
import { spawn } from 'node:child_process'
import { text } from 'node:stream/consumers'
import { asCommand } from '../../installed'
import { EXIT } from '../exit-codes'
import type { Outcome } from '../outcome'
import { withConsole } from '../sandbox'

export const GUARD_FLAG = '--guard'

/** Returns the function that dismisses the guard. */
export function startGuard(dataDirectory: string): () => void {
  const child = spawn(process.execPath, asCommand(['probe', GUARD_FLAG, '--data', dataDirectory]), {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
    windowsHide: true,
  })
  // Without a guard, the next console does the same.
  child.on('error', () => undefined)
  return () => void child.kill('SIGKILL')
}

export async function guard(dataDirectory: string): Promise<Outcome> {
  await text(process.stdin)
  return withConsole(dataDirectory, () => Promise.resolve({ exitCode: EXIT.ok }))
}
