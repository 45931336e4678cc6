import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'

/** A zombie that its parent has not collected yet is dead. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0)
    if (process.platform === 'linux') return !/^State:\s*Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'))
    return process.platform === 'win32' || !execFileSync('ps', ['-o', 'stat=', '-p', String(pid)]).includes('Z')
  } catch {
    return false
  }
}
