// Runs a program and keeps what it printed, so that it is shown only where it explains a failure.
import { spawn } from 'node:child_process'
import { existsSync, writeFile } from 'node:fs'
import os from 'node:os'

const KEPT_BYTES_MAX = 256 * 1024
const isWindows = process.platform === 'win32'

const NICEST = 19
/** Linux takes one such change in 100 ms from users other than root. */
const GROUP_NICE = { triesMax: 50, retryMs: 150 }

/**
 * Linux shares the processor among sessions first, and each node of a cluster is one: a program only yields to them if
 * its whole session does.
 */
function yieldAsSession(pid, triesLeft = GROUP_NICE.triesMax) {
  writeFile(`/proc/${pid}/autogroup`, String(NICEST), (error) => {
    if (error?.code === 'EAGAIN' && triesLeft > 0) setTimeout(yieldAsSession, GROUP_NICE.retryMs, pid, triesLeft - 1)
  })
}

/**
 * Ctrl-C does not reach a session of its own. This ends it once its standard input closes, as it does however this
 * process ends.
 */
const WITH_PARENT = 'exec 3<&0; (read -r _ <&3; kill 0) >/dev/null 2>&1 & exec "$@" </dev/null 3<&-'

/** Never rejects: a program that cannot be started ends with code 127. `nice`: as for nice(1). */
export function run(command, args, { cwd, env = process.env, timeoutMs, onText, nice } = {}) {
  return new Promise((resolve) => {
    const isOwnSession = nice === NICEST && existsSync('/proc/self/autogroup')
    // npm is a script with an extension on Windows, which only a shell finds.
    const child = isOwnSession
      ? spawn('sh', ['-c', WITH_PARENT, 'sh', command, ...args], { cwd, env, detached: true })
      : spawn(command, args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'], shell: isWindows && command === 'npm' })
    if (isOwnSession) yieldAsSession(child.pid)
    if (nice !== undefined && nice > os.getPriority() && child.pid !== undefined) os.setPriority(child.pid, nice)
    let text = ''
    let timedOut = false
    const take = (chunk) => {
      text = (text + chunk).slice(-KEPT_BYTES_MAX)
      onText?.(String(chunk))
    }
    const timer =
      timeoutMs === undefined ? undefined : setTimeout(() => ((timedOut = true), child.kill('SIGKILL')), timeoutMs)
    child.stdout.on('data', take)
    child.stderr.on('data', take)
    child.on('error', (error) => (clearTimeout(timer), resolve({ code: 127, text: error.message, timedOut })))
    child.on('close', (code) => (clearTimeout(timer), resolve({ code: code ?? 1, text, timedOut })))
  })
}
