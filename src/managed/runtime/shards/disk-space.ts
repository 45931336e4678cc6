/**
 * Exchanges free disk space between members, so that a slot move is rolled back before it fills the disk of a member of
 * its target group.
 *
 * Its frames travel under `CALLS`, the reserved group id for RPC between members. A `Procedure` is a coroutine that
 * yields to wait for replies and timers.
 */
import { ByteReader, ByteWriter } from '#core/base'
import { pause, type Procedure } from '../../core/shards'
import { CALL_KINDS, CALLS } from './calls'
import type { MemberLimits } from './limits'
import type { MemberOptions } from './types'

type DiskSpaceHost = Pick<MemberOptions, 'nodeId' | 'nowMs' | 'send' | 'freeBytes'>

const POLL_INTERVAL_MS = 5

export class DiskSpace {
  readonly #host: DiskSpaceHost
  readonly #limits: MemberLimits
  /** Each member's latest report. `freeBytes` is null if the member cannot measure it. */
  readonly #reports = new Map<string, { readonly freeBytes: number | null; readonly atMs: number }>()

  constructor(host: DiskSpaceHost, limits: MemberLimits) {
    this.#host = host
    this.#limits = limits
  }

  /** Returns false if the frame is of another kind. */
  receive(from: string, frame: Uint8Array): boolean {
    if (frame[0] === CALL_KINDS.spaceRequest) this.#report(from, this.#host.freeBytes?.() ?? null)
    else if (frame[0] === CALL_KINDS.space) {
      const reader = new ByteReader(frame, 1)
      const freeBytes = reader.left === 0 ? null : reader.varint()
      if (reader.finished) this.#reports.set(from, { freeBytes, atMs: this.#host.nowMs() })
    } else return false
    return true
  }

  /** Sent by a member just before it stops because its disk is full. */
  reportFull(memberIds: readonly string[]): void {
    for (const id of memberIds) this.#report(id, 0)
  }

  /** Returns false if one of the members is known to lack the room for `bytes` more. */
  *hasSpace(memberIds: readonly string[], bytes: number): Procedure<boolean> {
    const { nowMs, send } = this.#host
    const { spaceReserveBytes, spaceFactor, spaceWaitMs, lowSpaceWaitMs, spaceReportTtlMs } = this.#limits
    const requestedAtMs = nowMs()
    const request = Uint8Array.of(CALL_KINDS.spaceRequest)
    const lacksSpace = (id: string): boolean => {
      const report = this.#reports.get(id)
      return (
        report !== undefined &&
        requestedAtMs - report.atMs <= spaceReportTtlMs &&
        (report.freeBytes ?? Infinity) < spaceReserveBytes + spaceFactor * bytes
      )
    }
    // Wait longer for a member that was last short of space: without a new report, the move is rolled back.
    const isAwaited = (id: string): boolean =>
      (this.#reports.get(id)?.atMs ?? -Infinity) < requestedAtMs &&
      nowMs() - requestedAtMs < (lacksSpace(id) ? lowSpaceWaitMs : spaceWaitMs)
    for (const id of memberIds) {
      if (id === this.#host.nodeId) this.receive(id, request)
      else send(id, CALLS, request, 'space-question')
    }
    while (memberIds.some(isAwaited)) yield* pause(POLL_INTERVAL_MS)
    return !memberIds.some(lacksSpace)
  }

  #report(to: string, freeBytes: number | null): void {
    const writer = new ByteWriter().byte(CALL_KINDS.space)
    if (freeBytes !== null) writer.varint(freeBytes)
    if (to === this.#host.nodeId) this.receive(to, writer.bytes)
    else this.#host.send(to, CALLS, writer.bytes, 'space')
  }
}
