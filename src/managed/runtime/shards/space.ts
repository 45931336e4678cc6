/**
 * How much disk the members have left. A move asks, so that it is taken back before a member of its target has to stop.
 */
import { ByteReader, ByteWriter } from '#core/base'
import { pause, type Procedure } from '../../core/shards'
import { CALL_KINDS, CALLS } from './calls'
import type { MemberLimits } from './limits'
import type { MemberOptions } from './types'

type SpaceHost = Pick<MemberOptions, 'nodeId' | 'nowMs' | 'send' | 'freeBytes'>

const LOOK_EVERY_MS = 5

export class Space {
  readonly #host: SpaceHost
  readonly #limits: MemberLimits
  /** The last word of each member. Null: it cannot tell. */
  readonly #told = new Map<string, { readonly freeBytes: number | null; readonly atMs: number }>()

  constructor(host: SpaceHost, limits: MemberLimits) {
    this.#host = host
    this.#limits = limits
  }

  /** Returns false if the frame is of another kind. */
  receive(from: string, frame: Uint8Array): boolean {
    if (frame[0] === CALL_KINDS.spaceQuestion) this.#tell(from, this.#host.freeBytes?.() ?? null)
    else if (frame[0] === CALL_KINDS.space) {
      const reader = new ByteReader(frame, 1)
      const freeBytes = reader.left === 0 ? null : reader.varint()
      if (reader.finished) this.#told.set(from, { freeBytes, atMs: this.#host.nowMs() })
    } else return false
    return true
  }

  /** The last word of a member that stops for a full disk. */
  tellFull(memberIds: readonly string[]): void {
    for (const id of memberIds) this.#tell(id, 0)
  }

  /** Returns false if one of the members is known to lack the room for `bytes` more. */
  *hasRoom(memberIds: readonly string[], bytes: number): Procedure<boolean> {
    const { nowMs, send } = this.#host
    const { spaceReserveBytes, spaceFactor, spaceWaitMs, spaceDoubtMs, spaceKnownForMs } = this.#limits
    const askedAtMs = nowMs()
    const question = Uint8Array.of(CALL_KINDS.spaceQuestion)
    const lacksRoom = (id: string): boolean => {
      const told = this.#told.get(id)
      return (
        told !== undefined &&
        askedAtMs - told.atMs <= spaceKnownForMs &&
        (told.freeBytes ?? Infinity) < spaceReserveBytes + spaceFactor * bytes
      )
    }
    const isAwaited = (id: string): boolean =>
      (this.#told.get(id)?.atMs ?? -Infinity) < askedAtMs &&
      nowMs() - askedAtMs < (lacksRoom(id) ? spaceDoubtMs : spaceWaitMs)
    for (const id of memberIds) {
      if (id === this.#host.nodeId) this.receive(id, question)
      else send(id, CALLS, question, 'space-question')
    }
    while (memberIds.some(isAwaited)) yield* pause(LOOK_EVERY_MS)
    return !memberIds.some(lacksRoom)
  }

  #tell(to: string, freeBytes: number | null): void {
    const writer = new ByteWriter().byte(CALL_KINDS.space)
    if (freeBytes !== null) writer.varint(freeBytes)
    if (to === this.#host.nodeId) this.receive(to, writer.bytes)
    else this.#host.send(to, CALLS, writer.bytes, 'space')
  }
}
