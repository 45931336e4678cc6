/** Who works on a server, and what its writes and its replay wait for. Pure. */
import {
  ACTIVITY_LIMITS,
  WAITS,
  type ActivitySample,
  type ClientSample,
  type Work,
  type WriteInProgress,
} from '#core/observation'
import type { Activity } from './activity-query'
import type { Diagnosis } from './diagnosis'
import { keyOf } from './known-clients'
import type { Downstream } from './peers'
import type { Status } from './queries'
import type { WorkHistory } from './work-history'

type Client = Activity['clients'][number]
type Write = Activity['writes'][number]

const NAME = String.raw`(?:"[^"]+"|[\p{L}_][\p{L}\d_$]*)`
const TARGET = new RegExp(
  String.raw`\b(?:(?:insert|merge)\s+into|delete\s+from|(?<!\b(?:for|key|do)\s+)update|copy)\s+(?:only\s+)?(${NAME}(?:\.${NAME})*)`,
  'iu',
)

const blockerOf = ({ application, user, statement }: NonNullable<Write['blocker']>): NonNullable<Work['blocker']> => ({
  application,
  user,
  ...(statement && { statement }),
})

/** `writes` are of one client. Only the head of its oldest wait for a lock is looked up, and stands for the others. */
function writesOf(writes: readonly Write[]): WriteInProgress[] {
  const head = writes.find(({ blocker }) => blocker)?.blocker
  const found = writes.map(({ wait, ageMs, isTableLock, statement }): WriteInProgress => {
    const table = TARGET.exec(statement ?? '')?.[1]
    const write = { ageMs: Math.max(0, ageMs ?? 0), wait, ...(statement && { statement }), ...(table && { table }) }
    if (wait !== 'lock') return write
    if (head?.awaitsStandby && !isTableLock) return { ...write, isBehindCommit: true }
    return { ...write, ...(isTableLock && { isTableLock }), ...(head && { blocker: blockerOf(head) }) }
  })
  return found.sort((one, other) => other.ageMs - one.ageMs).slice(0, ACTIVITY_LIMITS.writes)
}

const activeOf = (count: (at: number) => number | undefined): NonNullable<ClientSample['active']> =>
  Object.fromEntries(WAITS.flatMap((wait, at) => (count(at) ? [[wait, count(at)]] : [])))

function remainderOf(all: Client, named: readonly Client[]): ClientSample[] {
  const rest = (count: (client: Client) => number): number =>
    named.reduce((left, each) => left - count(each), count(all))
  const connections = rest((each) => each.connections)
  if (connections === 0) return []
  const active = activeOf((at) => rest((each) => each.active[at] ?? 0))
  return [{ application: '', user: '', connections, writers: rest((each) => each.writers), active }]
}

function clientsOf(
  { clients: [all, ...named], writes }: Activity,
  { known, status }: WorkHistory,
  { reads = [] }: Diagnosis,
): ClientSample[] {
  const writesByClient = Map.groupBy(writes, keyOf)
  const samples = named.map((client): ClientSample => {
    const addresses = client.addresses.filter((each) => each !== null)
    const commitsWrites = status.primary !== null && known.active.get(keyOf(client))?.hasWritten
    const read = reads.find((each) => keyOf(each) === keyOf(client))
    return {
      application: client.application ?? '',
      user: client.user ?? '',
      addresses: addresses.length > 0 ? [...new Set(addresses)] : ['localhost'],
      connections: client.connections,
      active: activeOf((at) => client.active[at]),
      writers: client.writers + (commitsWrites ? client.commits : 0),
      sessionIds: client.pids,
      writes: writesOf(writesByClient.get(keyOf(client)) ?? []),
      ...(read && { read: { ageMs: read.ageMs, ...(read.statement && { statement: read.statement }) } }),
    }
  })
  return all ? [...samples, ...remainderOf(all, named)] : []
}

const awaitedIdsOf = (downstreams: readonly Downstream[]): string[] =>
  downstreams
    .filter(({ sender }) => sender.sync === 'sync' || sender.sync === 'quorum')
    .sort(
      ({ sender: one }, { sender: other }) =>
        Number((one.flushed ?? 0n) - (other.flushed ?? 0n)) ||
        Number((one.replayed ?? 0n) - (other.replayed ?? 0n)) ||
        (other.flushLagSeconds ?? 0) - (one.flushLagSeconds ?? 0),
    )
    .map(({ peer }) => peer.id)

function applyingOf({ readers }: Activity, { sessions }: Status, { locks }: Diagnosis): Work | undefined {
  if (readers[0] === undefined) return undefined
  if (sessions?.replayEvent?.endsWith('RecoveryConflictSnapshot')) return { blocker: blockerOf(readers[0]) }
  const queue = locks?.queues.find(({ isReplay }) => isReplay)
  const holder = readers.find(({ pid }) => queue?.blockers.includes(pid))
  return queue && { ...(queue.relation && { table: queue.relation }), ...(holder && { blocker: blockerOf(holder) }) }
}

/** Undefined if the sessions were not read. */
export function activityOf(
  work: WorkHistory,
  diagnosis: Diagnosis,
  downstreams: readonly Downstream[],
): ActivitySample | undefined {
  const { activity } = work.status
  if (activity === undefined) return undefined
  if (!activity.isTracked) return { lacks: ['track_activities=on'] }
  const applying = applyingOf(activity, work.status, diagnosis)
  return {
    clients: clientsOf(activity, work, diagnosis),
    ...(activity.writes.some(({ wait }) => wait === 'standby') && { standbyIds: awaitedIdsOf(downstreams) }),
    ...(applying && { applying }),
  }
}
