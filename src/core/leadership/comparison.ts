/** Compares what a leader holds after a restart with what it, or its replicas, were seen to hold before. */
import { knownOr, positionLabel, type GroupObservation, type Persistence, type Position } from '../observation'
import { lostAmount } from '../observe/furthest'
import { IDLE_BYTES_MAX, withinStreamsOf } from './positions'

export interface Held {
  readonly group: GroupObservation
  readonly persistence?: Persistence | undefined
}

/** `kept`: it has all that was seen. `from` and `to` are in the engine's notation. */
export type Comparison =
  | { readonly verdict: 'kept' | 'unknown' }
  | { readonly verdict: 'lost'; readonly from: string; readonly to: string }

const KEPT = { verdict: 'kept' } as const
const UNKNOWN = { verdict: 'unknown' } as const
const lost = (from: string, to: string): Comparison => ({ verdict: 'lost', from, to })

/** A member stores these before it acts on them. Views and configurations are counted anew after a full restart. */
const DURABLE_EPOCHS = ['raft-term', 'zab-epoch', 'pg-timeline']

const firstKnown = (...positions: GroupObservation['log']['last'][]): Position | undefined =>
  positions.map((each) => knownOr(each, undefined)).find(Boolean)

/** A log may end in entries that were never acknowledged, and that a restart may drop. */
const securedIn = ({ log }: GroupObservation): Position | undefined => firstKnown(log.committed, log.applied)

/** Returns how far `held` is beyond `end`; null if they are not comparable. An empty set of streams names none. */
const beyond = (end: Position, held: Position): bigint | null =>
  end.value === 0n && held.streams ? held.value : lostAmount(end, held)

/** Returns the end of the server's history in the lineage of `held`, if it has left that. */
function forkFrom(held: Position, before: GroupObservation, { forkedAt }: GroupObservation): Position | undefined {
  // A restart from the same snapshot as the last one skips a lineage. Offsets run on across lineages.
  const lineages = [held.lineage, before.forkedAt?.lineage]
  return forkedAt && lineages.includes(forkedAt.lineage) ? { ...forkedAt, lineage: held.lineage } : undefined
}

/**
 * For a server that holds its data in memory. Heartbeats and messages advance its offset too, and a restart may reset
 * that, so each verdict also needs the keys, the unsaved changes or the size of the log.
 */
function compareInMemory(before: Held, after: Held, replicas: readonly Held[]): Comparison {
  const [was, now, own] = [before.persistence, after.persistence, securedIn(before.group)]
  if (was?.lastingKeys === undefined || now?.lastingKeys === undefined || own === undefined) return UNKNOWN
  const ahead = replicas.flatMap(({ group, persistence }) => {
    const end = securedIn(group)
    return end && beyond(own, end) ? { end, keys: persistence?.lastingKeys ?? 0 } : []
  })
  const [latest = { end: own, keys: was.lastingKeys }] = ahead.sort((one, other) =>
    Number(other.end.value - one.end.value),
  )
  const fork = forkFrom(own, before.group, after.group)
  const lostKeys = (count: number): Comparison => lost(`keys=${latest.keys}`, `keys=${count}`)
  if (now.kind === 'log') {
    // Deletions make a log longer. Only a rewrite makes it shorter, and puts the keys into its snapshot.
    if (was.kind === 'log' && (now.logBytes ?? 0) >= (was.logBytes ?? 0)) return KEPT
    if (2 * now.lastingKeys < latest.keys) return lostKeys(now.lastingKeys)
    return was.kind === 'log' && now.loadedKeys === 0 && latest.keys > 0 ? lostKeys(0) : UNKNOWN
  }
  const loaded = now.loadedKeys ?? now.lastingKeys
  if (fork === undefined) {
    // It may have deleted keys since the last poll, or have followed another primary since its start.
    const count = after.group.forkedAt ? Math.max(loaded, now.lastingKeys) : loaded
    if (2 * count < latest.keys) return lostKeys(count)
    return was.unsavedChanges === 0 && loaded >= latest.keys ? KEPT : UNKNOWN
  }
  if (latest.end.value <= fork.value) return KEPT
  if (loaded < latest.keys) return lostKeys(loaded)
  const hadUnsaved = own.value > fork.value && (was.unsavedChanges ?? 0) > 0
  if (hadUnsaved && was.keys + loaded > 0) return lost(`offset=${latest.end.value}`, `offset=${fork.value}`)
  return was.unsavedChanges === 0 ? KEPT : UNKNOWN
}

function compareLogs({ group: before }: Held, { group: after }: Held, replicas: readonly Held[]): Comparison {
  const [was, now] = [knownOr(before.fence, null), knownOr(after.fence, null)]
  if (was && now && was.kind === now.kind && DURABLE_EPOCHS.includes(now.kind) && now.value < was.value)
    return lost(`${was.kind} ${was.value}`, `${now.kind} ${now.value}`)
  const own = securedIn(before)
  // A Raft leader learns only with its first entry how much of its log is committed.
  const end = firstKnown(after.log.last, ...(now?.kind === 'raft-term' ? [] : [after.log.committed]))
  if (own === undefined || end === undefined) return UNKNOWN
  // The leader of a standby cluster is in recovery, and gets the rest of its WAL again.
  if (end.notation === 'lsn' && after.writesRefused !== undefined) return UNKNOWN
  const continued = end.lineage === own.lineage ? end : forkFrom(own, before, after)
  // An LSN runs on across timelines.
  const reached = continued ?? (end.notation === 'lsn' ? { ...end, lineage: own.lineage } : undefined)
  if (reached === undefined) return UNKNOWN
  const copies = replicas.flatMap(({ group }) => securedIn(group) ?? []).map((each) => withinStreamsOf(own, each))
  const slack = own.unit === 'bytes' ? IDLE_BYTES_MAX : 0
  const missed = [own, ...copies].find((each) => (beyond(reached, each) ?? 0n) > slack)
  if (missed) return lost(positionLabel(missed), positionLabel(reached))
  return continued && beyond(continued, own) !== null ? KEPT : UNKNOWN
}

/** `replicas` must hold nothing that the leader has written since its restart, unless that is in a new lineage. */
export const compareRestart = (before: Held, after: Held, replicas: readonly Held[]): Comparison =>
  after.persistence ? compareInMemory(before, after, replicas) : compareLogs(before, after, replicas)
