/** Tells one process from another that was later given the same id. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'

const START_TIME_FIELD = 19

/**
 * When a process started, in the system's own terms, which a change of the clock or its zone leaves alone; null where
 * there is no such process or the system does not tell. On Linux it counts from the boot: see `bootMark`.
 */
export function startMark(pid: number): string | null {
  try {
    if (process.platform === 'linux') {
      const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
      // The command, in parentheses, may hold anything; fields are counted behind it.
      return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[START_TIME_FIELD] ?? null
    }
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

/** Tells this boot from others where start marks repeat after one; null elsewhere. */
export function bootMark(): string | null {
  if (process.platform !== 'linux') return null
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
  } catch {
    return null
  }
}

export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}
