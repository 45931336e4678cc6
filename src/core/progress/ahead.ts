/**
 * Finds the replicas that are further than their primary. Members are polled at different times, so only a poll of the
 * primary that began after the replica's proves that. Groups that vote need no such watch: their protocol cuts a
 * follower's log back.
 */
import {
  isUnknown,
  knownOr,
  type ProgressFacts,
  type GroupObservation,
  type Ineligibility,
  type NodeObservation,
  type Position,
} from '../observation'
import { takesWrites } from './annotate'
import { PATIENCE_MS, type Sample } from './sample'

/** A primary is forgotten once another has responded for this long without it. */
const REPLACED_MS = 10_000
/** A primary sends a write before it has committed it. It stays below a connected replica for less than this. */
const COMMIT_MS = { moving: 3_000, still: 10_000 } as const

interface Primary {
  readonly group: GroupObservation
  readonly atMs: number
  /** When its previous poll ended. */
  readonly afterMs: number
  /** The primary's position has changed since then. */
  readonly hasMoved: boolean
  /** A replica may already have a write that still waits for its commit. */
  readonly hasWaiting: boolean
}

interface Lead {
  readonly primaryId: string
  readonly position: Position
  readonly atMs: number
  readonly proof?: Ineligibility
}

const areComparable = (one: Position, other: Position): boolean =>
  one.unit === other.unit && one.lineage === other.lineage

/** A stream that only the replica has may be another source's, unless the primary has none at all. */
const exceeds = ({ value, streams }: Position, other: Position): boolean =>
  streams && other.streams
    ? Object.entries(other.streams.counts).some(([id, count]) => (streams.counts[id] ?? 0n) > count)
    : value > other.value

/** A promoted replica also holds what it had replicated, which its own log may lack. */
function isBeyond(position: Position, { log, forkedAt }: GroupObservation): boolean {
  const ends = [log.last, log.committed, log.applied].flatMap((end) =>
    isUnknown(end) || !areComparable(position, end) ? [] : end,
  )
  const fork = forkedAt && areComparable(position, forkedAt) ? [forkedAt] : []
  return ends.length > 0 && [...ends, ...fork].every((end) => exceeds(position, end))
}

/** A lineage without streams has one writer. Otherwise the stream or the epoch names it. */
function isWrittenBy(primaryId: string, primary: GroupObservation, { streams }: Position, { fence }: GroupObservation) {
  if (streams === undefined) return true
  if (!isUnknown(fence) && fence.kind === 'writer') return String(fence.value) === primaryId
  const own = isUnknown(primary.log.last) ? undefined : primary.log.last.streams?.counts[primaryId]
  return (streams.counts[primaryId] ?? 0n) > (own ?? 0n)
}

/** True if the primary, which is still below the lead, cannot merely be late. */
function isSettled({ group, atMs, afterMs, hasMoved, hasWaiting }: Primary, lead: Lead, isConnected: boolean): boolean {
  const forMs = atMs - lead.atMs
  if (hasWaiting || afterMs < lead.atMs || (!hasMoved && group.waitsFor !== undefined)) return false
  return forMs >= (isConnected ? COMMIT_MS[hasMoved ? 'moving' : 'still'] : PATIENCE_MS.confirmation)
}

const valueOf = ({ log }: GroupObservation): bigint | undefined => knownOr(log.last, knownOr(log.applied, null))?.value

export class AheadWatch {
  /** By member. One that is down stays until another leads. */
  readonly #primaries = new Map<string, Primary>()
  readonly #leads = new Map<string, Lead>()

  forget(memberId: string): void {
    this.#leads.delete(memberId)
  }

  /** Returns the observation of a member that responds, with a mark if it is ahead. */
  judge(
    observation: NodeObservation,
    { waiting = [] }: ProgressFacts,
    sample: Pick<Sample, 'askAgain' | 'suspect'>,
  ): NodeObservation {
    const { nodeId, atMs, groups } = observation
    const group = groups.find(({ rule, kind }) => rule === 'primary' && kind !== 'shard')
    if (group === undefined) return observation
    if (takesWrites(group)) {
      this.#recordPrimary(nodeId, group, atMs, waiting.length > 0)
      return observation
    }
    this.#primaries.delete(nodeId)
    const lead = this.#leadOf(nodeId, group, atMs)
    if (lead === undefined) this.#leads.delete(nodeId)
    else this.#leads.set(nodeId, lead)
    if (lead?.proof) {
      const marked = { ...group, ineligible: [...(group.ineligible ?? []), lead.proof] }
      return { ...observation, groups: groups.map((each) => (each === group ? marked : each)) }
    }
    // Under load, a replica that is polled last is often further for a moment.
    if (lead) sample.askAgain()
    if (lead && lead.atMs < atMs) sample.suspect()
    return observation
  }

  #recordPrimary(nodeId: string, group: GroupObservation, atMs: number, hasWaiting: boolean): void {
    this.#leads.delete(nodeId)
    const before = this.#primaries.get(nodeId)
    const afterMs = before?.atMs ?? -Infinity
    for (const [id, other] of this.#primaries) if (other.atMs < afterMs - REPLACED_MS) this.#primaries.delete(id)
    this.#primaries.set(nodeId, {
      group,
      atMs,
      afterMs,
      hasWaiting,
      hasMoved: valueOf(before?.group ?? group) !== valueOf(group),
    })
  }

  /** A replica that follows nobody belongs to the only primary, unless it is meant to follow another server. */
  #primaryOf({ leaderId, sources, unattachedSource }: GroupObservation): [string, Primary] | undefined {
    if (sources !== undefined || unattachedSource !== undefined) return undefined
    const isOnlyOne = leaderId === null && this.#primaries.size === 1
    return [...this.#primaries].find(([id]) => id === leaderId || isOnlyOne)
  }

  #leadOf(nodeId: string, group: GroupObservation, atMs: number): Lead | undefined {
    const [{ log }, isConnected] = [group, group.leaderId !== null]
    const position = isUnknown(log.applied) ? log.last : log.applied
    const [primaryId, primary] = this.#primaryOf(group) ?? []
    if (primaryId === undefined || primary === undefined || isUnknown(position)) return undefined
    const last = this.#leads.get(nodeId)
    const holds = last?.primaryId === primaryId && areComparable(position, last.position)
    // New writes take the primary past the replica again, on another history.
    const isStuck = holds && position.value === last.position.value
    const isLevel = isConnected && position.value === valueOf(primary.group)
    if (isStuck && last.proof && !isLevel) return last
    if (!isBeyond(position, primary.group)) return undefined
    if (!holds || !isBeyond(last.position, primary.group)) return { primaryId, position, atMs }
    if (!last.proof && !isSettled(primary, last, isConnected)) return last
    const proof: Ineligibility = {
      memberId: nodeId,
      reason: 'diverged',
      setting: 'replica > primary',
      isAhead: true,
      ...(isWrittenBy(primaryId, primary.group, position, group) && { hasSourceGoneBack: true }),
    }
    return { ...last, position, proof }
  }
}
