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

/** A member stores these before it acts on them. Views and configurations start over after a full restart. */
const DURABLE_EPOCHS = ['raft-term', 'zab-epoch', 'pg-timeline']

/** By how much the keys may fall between two polls in ordinary use. The greater applies. */
const CHURN = { keys: 100, share: 0.01 } as const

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

/** The keys that a leader, or the furthest of its replicas, was last seen to hold. */
interface SeenKeys {
  readonly keys: number
  /** It was seen just before the restart. */
  readonly isCurrent: boolean
}

const lostKeys = ({ keys }: SeenKeys, count: number): Comparison => lost(`keys=${keys}`, `keys=${count}`)

/** Clients delete a few keys between two polls, and any number during a gap. Then only an empty start is suspect. */
function lacksKeys({ keys, isCurrent }: SeenKeys, count: number, { loadedKeys }: Persistence): boolean {
  if (isCurrent) return 2 * count < keys || keys - count > Math.max(CHURN.keys, CHURN.share * keys)
  return loadedKeys === undefined ? 2 * count < keys : count === 0 && keys > 0
}

/** Deletions make a log longer. Only a rewrite makes it shorter, and puts the keys into a new base. */
function compareAppended(was: Persistence, now: Persistence, count: number, seen: SeenKeys): Comparison {
  if (was.kind === 'log' && (now.logBytes ?? 0) >= (was.logBytes ?? 0)) return KEPT
  const hasSameBase = was.baseBytes !== undefined && was.baseBytes === now.baseBytes
  if ((hasSameBase && count < seen.keys) || lacksKeys(seen, count, now)) return lostKeys(seen, count)
  return was.kind === 'log' && now.loadedKeys === 0 && seen.keys > 0 ? lostKeys(seen, 0) : UNKNOWN
}

const hasBacklog = ({ group }: Held): boolean => firstKnown(group.log.firstAvailable) !== undefined

/**
 * For a server that holds its data in memory. Heartbeats and messages advance its offset too, and a restart may reset
 * that, so each verdict also needs the keys, the unsaved changes or the size of the log.
 */
function compareInMemory(before: Held, after: Held, replicas: readonly Held[], isCurrent: boolean): Comparison {
  const [was, now, own] = [before.persistence, after.persistence, securedIn(before.group)]
  if (was?.lastingKeys === undefined || now?.lastingKeys === undefined || own === undefined) return UNKNOWN
  const ahead = replicas.flatMap(({ group, persistence }) => {
    const end = securedIn(group)
    return end && beyond(own, end) ? { end, keys: persistence?.lastingKeys ?? 0 } : []
  })
  const [latest = { end: own, keys: was.lastingKeys }] = ahead.sort((one, other) =>
    Number(other.end.value - one.end.value),
  )
  const seen = { keys: latest.keys, isCurrent }
  if (now.kind === 'log') return compareAppended(was, now, now.lastingKeys, seen)
  const fork = forkFrom(own, before.group, after.group)
  const loaded = now.loadedKeys ?? now.lastingKeys
  const hadUnsaved = (was.unsavedChanges ?? 0) > 0
  if (fork === undefined) {
    // It may have deleted keys since the last poll, or have followed another primary since its start.
    const count = after.group.forkedAt ? Math.max(loaded, now.lastingKeys) : loaded
    // A server that counts its loaded keys also notes its offset in each snapshot, from its first replica on.
    const predatesReplicas =
      now.loadedKeys !== undefined && !after.group.forkedAt && hasBacklog(before) && (isCurrent || hasBacklog(after))
    if (predatesReplicas ? count < seen.keys : lacksKeys(seen, count, now)) return lostKeys(seen, count)
    if (predatesReplicas && isCurrent && hadUnsaved && loaded > 0) return lost(`offset=${latest.end.value}`, 'offset=0')
    return was.unsavedChanges === 0 && loaded >= seen.keys ? KEPT : UNKNOWN
  }
  if (latest.end.value <= fork.value) return KEPT
  if (loaded < seen.keys) return lostKeys(seen, loaded)
  if (hadUnsaved && own.value > fork.value && was.keys + loaded > 0)
    return lost(`offset=${latest.end.value}`, `offset=${fork.value}`)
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

/**
 * `replicas` must hold nothing that the leader has written since its restart, unless that is in a new lineage.
 * `isCurrent`: `before` is of the last poll before the restart.
 */
export const compareRestart = (before: Held, after: Held, replicas: readonly Held[], isCurrent: boolean): Comparison =>
  after.persistence ? compareInMemory(before, after, replicas, isCurrent) : compareLogs(before, after, replicas)
