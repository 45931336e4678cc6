/**
 * Whether a failover lost writes: compares the last seen position of the former primary with the fork point of the new
 * one. Pure.
 */
import type { LostWrites } from '../../../contract/incidents'
import {
  isUnknown,
  knownOr,
  type GroupObservation,
  type NodeObservation,
  type Position,
} from '../../../core/observation'
import { bytesInWords, takesWrites, type Sentence } from '../../../core/observe'
import { words } from './case'
import { INCIDENT_LIMITS as LIMITS } from './limits'
import { nameIn, type Scene } from './signs'

/** A member as it was last seen while it was primary. */
interface Primary {
  readonly nodeId: string
  position: Position | null
  seenAtMs: number
  /** When it was first found silent or demoted; null while it answers as primary. */
  failedAtMs: number | null
}

export interface Failover {
  readonly groupId: string
  /** Null if the console never saw it. */
  readonly from: Primary | null
  readonly toId: string
  readonly atMs: number
  forkedAt: Position | null
}

interface Group {
  /** The member that became primary last. */
  primary: Primary | null
  readonly standbys: Set<string>
}

/** Null if the two cannot be compared. A stream in which the new primary is ahead makes up for no other. */
export function missingAt(fork: Position, had: Position): bigint | null {
  if (
    fork.unit !== had.unit ||
    fork.lineage !== had.lineage ||
    (fork.streams === undefined) !== (had.streams === undefined)
  )
    return null
  const gaps =
    had.streams === undefined
      ? [had.value - fork.value]
      : Object.entries(had.streams.counts).map(([stream, count]) => count - (fork.streams?.counts[stream] ?? 0n))
  return gaps.reduce((sum, gap) => (gap > 0n ? sum + gap : sum), 0n)
}

const positionIn = ({ log }: GroupObservation): Position | null =>
  isUnknown(log.committed) ? knownOr(log.last, null) : log.committed
const hasPrimary = ({ rule, kind = 'data', route }: GroupObservation): boolean =>
  rule === 'primary' && route === undefined && takesWrites(kind)

export class Failovers {
  /** Those whose fork point may still come, or whose former primary still takes writes. Oldest first. */
  recent: Failover[] = []
  private readonly groups = new Map<string, Group>()

  step({ moment: { observations }, derivation: { atMs, rule } }: Scene): void {
    if (rule !== 'primary' && this.groups.size === 0) return
    this.recent = this.recent.filter(
      ({ from, atMs: promotedAtMs }) =>
        atMs - Math.max(promotedAtMs, from === null ? 0 : (from.failedAtMs ?? atMs)) < LIMITS.forkWaitMs,
    )
    for (const [groupId, { primary }] of this.groups) if (primary !== null) follow(primary, groupId, observations)
    for (const { from, groupId } of this.recent) if (from !== null) follow(from, groupId, observations)
    for (const said of observations) for (const group of said.groups) if (hasPrimary(group)) this.note(said, group)
  }

  private note({ nodeId, atMs }: NodeObservation, group: GroupObservation): void {
    const { groupId, role, forkedAt } = group
    const known = this.groups.get(groupId) ?? { primary: null, standbys: new Set() }
    this.groups.set(groupId, known)
    if (role === 'standby' || role === 'replica') known.standbys.add(nodeId)
    if (role !== 'primary') return
    const from = known.primary
    const isPromoted = known.standbys.delete(nodeId) && from?.nodeId !== nodeId
    if (isPromoted) this.recent.push({ groupId, from, toId: nodeId, atMs, forkedAt: null })
    // A former primary that comes back beside the new one is no promotion.
    if (isPromoted || from === null || (from.failedAtMs !== null && from.failedAtMs <= atMs)) {
      known.primary = { nodeId, position: positionIn(group), seenAtMs: atMs, failedAtMs: null }
    }
    const failover = this.recent.findLast((each) => each.groupId === groupId)
    if (failover?.toId === nodeId && forkedAt !== undefined) failover.forkedAt = forkedAt
  }
}

/**
 * What a member writes after a restart, such as a checkpoint, is no lost write. So its position stays as it was before
 * its first failure.
 */
function follow(primary: Primary, groupId: string, observations: readonly NodeObservation[]): void {
  const said = observations.find(({ nodeId }) => nodeId === primary.nodeId)
  if (said === undefined || primary.failedAtMs !== null) return
  const group = said.groups.find((each) => each.groupId === groupId)
  if (group?.role !== 'primary') return void (primary.failedAtMs = said.atMs)
  const position = positionIn(group)
  if (position !== null) Object.assign(primary, { position, seenAtMs: said.atMs })
}

/**
 * Null while it is too early to say: the fork point is still expected, or the former primary has lost nothing yet and
 * still takes writes.
 */
export function lossOf(
  scene: Scene,
  { groupId, from, toId, atMs, forkedAt }: Failover,
): { finding: LostWrites; sentence: Sentence } | null {
  const had = from?.position ?? null
  const missing = had && forkedAt && missingAt(forkedAt, had)
  if (missing === null && had !== null && scene.derivation.atMs - atMs < LIMITS.forkExpectedMs) return null
  const ids = { groupId, formerPrimaryId: from?.nodeId ?? null, newPrimaryId: toId }
  const leader = nameIn(scene, toId)
  if (from === null || had === null || missing === null) {
    const finding = { ...ids, verdict: 'unknown', atLeast: null, unit: null, seenBeforeMs: null } as const
    return {
      finding,
      sentence: words(had === null ? 'incident.loss.unknown.position' : 'incident.loss.unknown.fork', { leader }),
    }
  }
  // A primary that hangs may be replaced before the console's request times out.
  const beforeMs = Math.round(
    Math.min(from.failedAtMs ?? Math.max(atMs, from.seenAtMs), from.seenAtMs > atMs ? Infinity : atMs) - from.seenAtMs,
  )
  const [count, name] = [Number(missing), nameIn(scene, from.nodeId)]
  const finding = {
    ...ids,
    verdict: count > 0 ? 'lost' : 'none-known',
    atLeast: count,
    unit: had.unit,
    seenBeforeMs: beforeMs,
  } as const
  if (count === 0)
    return from.failedAtMs === null
      ? null
      : { finding, sentence: words('incident.loss.none', { leader, name, beforeMs }) }
  const seenKey = from.seenAtMs > atMs ? 'incident.loss.seen-after' : 'incident.loss.seen-before'
  const amount = had.unit === 'bytes' ? { amount: bytesInWords(count) } : { count }
  return { finding, sentence: words(`incident.loss.${had.unit}`, { ...amount, leader, name, seenKey, beforeMs }) }
}
