/** Finds the failovers and crashes of a managed cluster in a period that its hosts have recorded. Pure. */
import type { RecordedEvent } from '#contract/history'
import { textOf } from '#core/base'
import type { Term } from '#core/leadership'
import type { ClusterMoment, NodeObservation } from '#core/observation'
import { findEpisodes, type Episode } from './episodes'
import { groupOf, type PastMember, type Period } from './evidence'

/** Within this time, a deposed leader has stepped down or been found silent. */
const SETTLE_MS = 5_000

export interface Backfilled extends Period {
  readonly clusterId: string
  /** With the claims of the period. */
  readonly terms: readonly Term[]
  /** Of the kinds `node-down` and `node-up`, oldest first. */
  readonly events: readonly Pick<RecordedEvent, 'kind' | 'nodeId' | 'atMs'>[]
  readonly momentAt: (atMs: number) => ClusterMoment | null
}

type Failure = NonNullable<PastMember['failure']> & { readonly nodeId: string; readonly seenAtMs: number }

/** A failover or a crash, from the last moment before it until it has happened. */
interface Turn extends Period {
  /** When the members' reports show its result. */
  readonly settledAtMs: number
  /** The member that failed or was replaced. */
  readonly memberId: string | null
  readonly failure: Failure | undefined
}

const pollOf = (nodeId: string, moment: ClusterMoment | null): NodeObservation | undefined =>
  moment?.observations.find((each) => each.nodeId === nodeId)

/** A member that only times out may still run. */
const failuresIn = ({ events, momentAt }: Backfilled): Failure[] =>
  events.flatMap(({ kind, nodeId, atMs }) => {
    if (kind !== 'node-down' || nodeId === null || pollOf(nodeId, momentAt(atMs))?.reachability === 'timeout') return []
    const back = events.find((each) => each.kind === 'node-up' && each.nodeId === nodeId && each.atMs > atMs)
    return { nodeId, seenAtMs: atMs, downAtMs: atMs, backAtMs: back?.atMs ?? null }
  })

function failoversIn({ terms, fromMs, toMs }: Backfilled, failures: readonly Failure[]): Turn[] {
  const led = terms.flatMap(({ leaderId, seen }) => (seen ? { leaderId, ...seen } : []))
  return led.flatMap((next, at) => {
    const former = led[at - 1]
    if (!former || former.leaderId === next.leaderId || next.fromMs <= fromMs || next.fromMs >= toMs) return []
    const settledAtMs = Math.min(next.fromMs + SETTLE_MS, next.untilMs, toMs)
    const failure = failures.findLast(
      ({ nodeId, downAtMs }) => nodeId === former.leaderId && downAtMs > former.fromMs && downAtMs <= settledAtMs,
    )
    // A leader that is cut off or hangs goes on reporting its term, although it commits nothing.
    const ledAtMs = failure ? failure.downAtMs - 1 : Math.max(former.fromMs, next.fromMs - SETTLE_MS)
    return {
      fromMs: Math.min(ledAtMs, former.untilMs, next.fromMs - 1),
      toMs: next.fromMs,
      settledAtMs,
      memberId: former.leaderId,
      failure: failure && { ...failure, downAtMs: Math.min(failure.downAtMs, next.fromMs) },
    }
  })
}

function episodesOf(turn: Turn, { clusterId, momentAt }: Backfilled): Episode[] {
  const { fromMs, toMs, settledAtMs, memberId, failure } = turn
  const before = momentAt(fromMs)
  const settled = momentAt(settledAtMs)
  const members = (before?.expected ?? []).map(({ id: nodeId, name }): PastMember => {
    const member = { nodeId, name, entries: [], before: pollOf(nodeId, before) }
    const after = pollOf(nodeId, settled)
    // The failure of another member is a turn of its own.
    if (nodeId !== memberId) return after?.reachability === 'ok' ? { ...member, after } : member
    return groupOf(after)?.leaderId === nodeId ? { ...member, failure } : { ...member, after, failure }
  })
  const ended = failure && pollOf(failure.nodeId, momentAt(failure.seenAtMs))
  const exit = ended?.reachability === 'ended' && textOf(ended, 'reason')
  // Like a console's polls, those of the hosts show when writes were accepted again.
  const evidence = { clusterId, engine: '', table: undefined, fromMs, toMs, members, reconnectMs: 0 }
  return findEpisodes(evidence).map((each) => ({ ...each, sinceMs: each.sinceMs ?? toMs, ...(exit && { exit }) }))
}

/** Oldest first. */
export function findBackfilledEpisodes(backfilled: Backfilled): Episode[] {
  const failures = failuresIn(backfilled)
  const failovers = failoversIn(backfilled, failures)
  const isFailover = ({ nodeId, backAtMs }: Failure): boolean =>
    failovers.some(({ failure }) => failure?.nodeId === nodeId && failure.backAtMs === backAtMs)
  const crashes = failures
    .filter((failure) => !isFailover(failure))
    .map((failure) => ({
      fromMs: failure.downAtMs - 1,
      toMs: failure.downAtMs,
      settledAtMs: failure.downAtMs,
      memberId: failure.nodeId,
      failure,
    }))
  return [...failovers, ...crashes]
    .sort((one, other) => one.fromMs - other.fromMs)
    .flatMap((turn) => episodesOf(turn, backfilled))
}
