/**
 * Kills agent processes that outlive the console. An agent exits when its control channel closes, but one paused by
 * SIGSTOP cannot notice that. A small shell outside the console's process group reads `add PID` and `remove PID` from a
 * pipe. When the pipe closes, however the console died, the shell kills and resumes the processes still listed. Each
 * one's start time (or its command, without /proc) guards against PID reuse.
 */
import { spawn, type ChildProcess } from 'node:child_process'
import { existsSync } from 'node:fs'

const SHELL = '/bin/sh'
/** Maximum number of shell restarts. */
const RESTARTS_MAX = 5
const SCRIPT = `
trap '' INT TERM HUP QUIT
mark_of() {
  if [ -r /proc/self/stat ]; then
    line=
    { read -r line < "/proc/$1/stat"; } 2>/dev/null || return 1
    set -- \${line##*) }
    shift 19 && echo "$1"
  else
    ps -o lstart= -o comm= -p "$1" | tr -d ' '
  fi
}
list=
while read -r verb pid; do
  kept=
  for each in $list; do [ "\${each%%:*}" = "$pid" ] || kept="$kept $each"; done
  list=$kept
  if [ "$verb" = add ]; then mark=$(mark_of "$pid") && list="$list $pid:$mark"; fi
done
for each in $list; do
  pid=\${each%%:*}
  if [ "$(mark_of "$pid")" = "\${each#*:}" ]; then kill -KILL "$pid"; kill -CONT "$pid"; fi
done 2>/dev/null
`

export interface Reaper {
  add(pid: number): void
  remove(pid: number): void
  /** Stops the shell, which kills the processes still listed. */
  close(): void
}

/** Creates the reaper. It is a no-op without /bin/sh, where agents rely on their control channel alone. */
export function createReaper(log: { warn(text: string): void }): Reaper {
  if (process.platform === 'win32' || !existsSync(SHELL)) return { add: () => {}, remove: () => {}, close: () => {} }
  const pids = new Set<number>()
  let shell: ChildProcess | null = null
  let restarts = 0
  let closed = false

  const send = (line: string): void => void shell?.stdin?.write(`${line}\n`)
  const start = (): void => {
    // Separate process group, so that Ctrl+C in the terminal does not kill it first.
    const child = spawn(SHELL, ['-c', SCRIPT], {
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
      cwd: '/',
      env: { PATH: '/usr/bin:/bin' },
    })
    shell = child
    child.unref()
    child.stdin.on('error', () => {})
    const handleExit = (): void => {
      if (shell !== child) return
      shell = null
      if (closed) return
      restarts += 1
      if (restarts > RESTARTS_MAX)
        return log.warn(
          'The process that stops orphaned nodes keeps failing. Nodes that are paused may outlive the console.',
        )
      start()
      for (const pid of pids) send(`add ${pid}`)
    }
    child.on('error', handleExit)
    child.on('exit', handleExit)
  }

  return {
    add: (pid) => {
      pids.add(pid)
      if (closed) return
      if (!shell) start()
      send(`add ${pid}`)
    },
    remove: (pid) => {
      pids.delete(pid)
      send(`remove ${pid}`)
    },
    close: () => {
      closed = true
      shell?.stdin?.end()
    },
  }
}
