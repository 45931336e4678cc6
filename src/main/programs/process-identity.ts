/** Distinguishes a process from a later one that reuses its PID. */
import { execFileSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { closeSync, openSync, readFileSync } from 'node:fs'
import { createServer } from 'node:net'

/** In /proc/PID/stat, counted after the command name. */
const FIELDS = { state: 0, threads: 17, startTime: 19 } as const

function statFields(pid: number): string[] {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
  // The command name, in parentheses, may contain any character.
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ')
}

/**
 * Returns the start time of a process in the system's own format, unaffected by clock or time zone changes. Returns
 * null if there is no such process or the system does not report it. On Linux it is relative to boot: see `bootId`.
 */
export function processStartTime(pid: number): string | null {
  try {
    if (process.platform === 'linux') return statFields(pid)[FIELDS.startTime] ?? null
    if (process.platform === 'win32') return null
    return (
      execFileSync('ps', ['-o', 'lstart=', '-p', String(pid)], {
        encoding: 'utf8',
        timeout: 2_000,
        stdio: ['ignore', 'pipe', 'ignore'],
        env: { ...process.env, TZ: 'UTC', LC_ALL: 'C' },
      }).trim() || null
    )
  } catch {
    return null
  }
}

const pipeOf = (name: string): string => `\\\\.\\pipe\\quorate-process-${name}`
let ownPipe: string | undefined

/** On Windows, which reports no start time, returns the name of a pipe that exists as long as this process. */
export function livenessPipe(): string | undefined {
  if (process.platform !== 'win32' || ownPipe !== undefined) return ownPipe
  const name = randomUUID()
  const server = createServer((socket) => socket.destroy()).on('error', () => undefined)
  return (ownPipe = server.listen(pipeOf(name)).unref().listening ? name : undefined)
}

export function hasLivenessPipe(name: string): boolean {
  try {
    closeSync(openSync(pipeOf(name), 'r'))
    return true
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ENOENT'
  }
}

let ownMachine: string | undefined

/** Returns the hardware's ID on macOS, whose host name changes with the network. */
export function machineId(): string | undefined {
  if (process.platform !== 'darwin') return undefined
  try {
    return (ownMachine ??= /"IOPlatformUUID" = "(.+)"/.exec(
      execFileSync('/usr/sbin/ioreg', ['-rd1', '-c', 'IOPlatformExpertDevice'], { encoding: 'utf8', timeout: 2_000 }),
    )?.[1])
  } catch {
    return undefined
  }
}

/** Returns the ID of this boot on Linux, where start times can repeat after a reboot. Null on other systems. */
export function bootId(): string | null {
  if (process.platform !== 'linux') return null
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
  } catch {
    return null
  }
}

/**
 * A process that has exited keeps its PID until its parent reaps it, which a container's first process may never do.
 */
function isZombie(pid: number): boolean {
  try {
    const fields = statFields(pid)
    // The state is that of the main thread, which may exit before the others.
    return fields[FIELDS.state] === 'Z' && Number(fields[FIELDS.threads]) <= 1
  } catch {
    return false
  }
}

export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EPERM') return false
  }
  return !isZombie(pid)
}
