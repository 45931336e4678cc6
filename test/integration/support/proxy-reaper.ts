/** A route's proxy outlives its console on purpose, so a test must end it. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'

/** Waits for the end of its input. */
const REAPER = `read -r _
for process in /proc/[0-9]*; do
  read -r name <"$process/comm" && [ "$name" = haproxy ] && grep -qF "$1/" "$process/cmdline" && kill -s KILL "\${process#/proc/}"
done 2>/dev/null`

/**
 * Returns what kills the proxies whose files are in this folder of a test. That also happens when this process ends.
 */
export function startProxyReaper(folder: string): () => Promise<void> {
  const reaper = spawn('/bin/sh', ['-c', REAPER, 'reaper', folder], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  return async () => {
    reaper.stdin.end()
    await once(reaper, 'exit')
  }
}
