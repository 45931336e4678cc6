/**
 * Detects rollbacks, whose state is over too soon for a poll. A member's rollback ID then rises, but it also does after
 * an unclean shutdown and an initial sync. Pure.
 */
import { STATE, type ServerStatus } from './responses'

const REPORTED_FOR_MS = 3_600_000

export class RollbackDetector {
  #last: { readonly rbid: number; readonly pid: number | undefined; readonly state: number } | null = null
  #seenAtMs = -Infinity

  record({ repl, pid, metrics }: ServerStatus, state: number, nowMs: number): void {
    if (repl?.rbid === undefined) return
    const last = this.#last
    this.#last = { rbid: repl.rbid, pid, state }
    if (last === null || repl.rbid <= last.rbid) return
    const transition = metrics?.repl.stateTransition.lastStateTransition
    // A container's process has the same ID after a restart, but has made no transition yet.
    const hasRunOn = pid === last.pid && transition !== '' && last.state !== STATE.initialSync
    if (transition === 'rollback' || hasRunOn) this.#seenAtMs = nowMs
  }

  isRecent(nowMs: number): boolean {
    return nowMs - this.#seenAtMs < REPORTED_FOR_MS
  }
}
