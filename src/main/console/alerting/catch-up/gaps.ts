/** Tracks the periods in which one cluster was not observed. Pure. */
import * as v from 'valibot'
import { gapSchema } from '#contract/incidents'
import { UNIT_MS } from '#core/base'
import type { NodeObservation } from '#core/observation'
import type { ClusterUpdate } from '../../module'

export const LOOK_BACK_MS = UNIT_MS.d
/** The polls themselves account for a shorter pause. */
const GAP_MS_MIN = 15_000
/** Once one member has responded, the others are awaited for this long. */
const FIRST_ROUND_MS = 10_000
/** Responses from before a sleep can wait in the sockets, and are dated when they are read just after it. */
const DRAIN_MS = 1_000
const KEPT_MAX = 4

export const storedGapsSchema = v.object({
  open: v.nullable(v.omit(gapSchema, ['toMs'])),
  /** `access` identifies the host access with which the gap's logs were read. */
  ended: v.array(v.object({ gap: gapSchema, access: v.nullable(v.string()) })),
})
export type StoredGaps = v.InferOutput<typeof storedGapsSchema>
export type EndedGap = StoredGaps['ended'][number]

/** A refused connection proves that the member's host was reached. */
const isSighting = ({ reachability }: NodeObservation): boolean => ['ok', 'refused', 'ended'].includes(reachability)

export class Gaps {
  /** Those of the last day, which are read again when host access changes. Oldest first. */
  ended: EndedGap[]
  #open: StoredGaps['open']
  #seenAtMs: number | null = null
  /** The latest poll of every member has failed to reach it. */
  #isBlind = false
  /** Earlier responses do not end the open gap. */
  #drainedAtMs = 0
  #firstSeenAtMs: number | null = null

  /** `recordedUntilMs` is null for a cluster that has no history. */
  constructor(stored: StoredGaps | null, recordedUntilMs: number | null, nowMs: number) {
    this.ended = stored?.ended.filter(({ gap }) => nowMs - gap.toMs < LOOK_BACK_MS) ?? []
    this.#open =
      stored?.open ??
      (recordedUntilMs === null
        ? { fromMs: Math.max(0, nowMs - LOOK_BACK_MS), reason: 'unattached' }
        : { fromMs: Math.min(recordedUntilMs, nowMs), reason: 'closed' })
  }

  get stored(): StoredGaps {
    return { open: this.#open, ended: this.ended }
  }

  /** Opens a gap for a time in which the console did not run, or heard nothing. */
  open(fromMs: number, toMs: number): void {
    if (this.#open !== null) return
    this.#open = { fromMs, reason: 'out-of-sight' }
    this.#drainedAtMs = toMs + DRAIN_MS
  }

  /** Failed polls are in the history too, so the next console could not tell when this one lost sight. */
  close(): void {
    if (this.#isBlind && this.#seenAtMs !== null) this.open(this.#seenAtMs, this.#seenAtMs)
  }

  /** No time has passed unobserved. */
  onClockJump(byMs: number): void {
    this.#seenAtMs &&= this.#seenAtMs + byMs
    this.#firstSeenAtMs &&= this.#firstSeenAtMs + byMs
    this.#drainedAtMs &&= this.#drainedAtMs + byMs
    this.#open &&= { ...this.#open, fromMs: this.#open.fromMs + byMs }
  }

  /** Returns the gap that this update ends. */
  observe({ moment, quietMs = 0 }: ClusterUpdate, staleAfterMs: number): EndedGap | null {
    const { expected, observations } = moment
    this.#isBlind = !observations.some(isSighting)
    // A console that lags backdates its moments, after a sleep by all of it.
    const atMs = Math.max(moment.atMs, ...observations.map((each) => each.atMs))
    if (this.#seenAtMs !== null && atMs - this.#seenAtMs - quietMs > GAP_MS_MIN + staleAfterMs)
      this.open(this.#seenAtMs, atMs)
    const afterMs = this.#open ? Math.max(this.#open.fromMs, this.#drainedAtMs) : 0
    const fresh = observations.filter((each) => each.atMs > afterMs && atMs - each.atMs <= GAP_MS_MIN)
    const sightings = fresh.filter(isSighting)
    if (sightings.length === 0) return null
    this.#seenAtMs = Math.max(...sightings.map((each) => each.atMs))
    if (this.#open === null) return null
    const firstSeenAtMs = (this.#firstSeenAtMs ??= atMs)
    const isPolled = (each: NodeObservation): boolean => isSighting(each) || each.atMs > firstSeenAtMs
    const isComplete = expected.every(({ id }) => fresh.some((each) => each.nodeId === id && isPolled(each)))
    return isComplete || atMs - firstSeenAtMs >= FIRST_ROUND_MS ? this.end(atMs) : null
  }

  /** Ends the open gap, if there is one. */
  end(toMs: number): EndedGap | null {
    if (this.#open === null) return null
    const ended = { gap: { ...this.#open, toMs }, access: null }
    this.ended = [...this.ended.filter(({ gap }) => toMs - gap.toMs < LOOK_BACK_MS), ended].slice(-KEPT_MAX)
    this.#open = null
    this.#firstSeenAtMs = null
    this.#seenAtMs = toMs
    return ended
  }
}
