/** Sums up a member's buckets in one, for the totals of a period and for the charts of a long one. */
import { ACTIVITY_LIMITS, WAITS, type TimedWrites } from '../observation'
import { countOf, HOLDUPS, sumOfTimed, type ActivityBucket, type CaughtWrites, type ClientBucket } from './bucket'
import { clientKey } from './names'
import { median, rounded, sumOf } from './numbers'

const CLIENTS_MAX = 2 * ACTIVITY_LIMITS.clients

export interface MergedBucket extends ActivityBucket {
  /** How many buckets it stands for. Default: 1. */
  readonly weight?: number
}

export const weightOf = ({ weight = 1 }: MergedBucket): number => weight

interface Part {
  readonly client: ClientBucket
  /** Of its bucket. */
  readonly polls: number
}

function timedOf(parts: readonly { readonly timed?: TimedWrites }[]): { timed?: TimedWrites } {
  const all = parts.flatMap(({ timed }) => timed ?? [])
  return all.length === 0 ? {} : { timed: all.reduce(sumOfTimed) }
}

function mergedCatches(all: readonly CaughtWrites[]): CaughtWrites {
  const { carried: _own, ...oldest } = all.reduce((one, other) =>
    (other.oldestMs ?? other.ageMs) > (one.oldestMs ?? one.ageMs) ? other : one,
  )
  return {
    ...oldest,
    polls: sumOf(all, ({ polls }) => polls),
    count: countOf(all),
    carried: all[0]?.carried ?? 0,
    ageMs: median(all.map(({ ageMs }) => ageMs)),
  }
}

function mergedClient(parts: readonly Part[], polls: number): ClientBucket {
  const clients = parts.map(({ client }) => client)
  const { application = '', user = '' } = clients[0] ?? {}
  const active = WAITS.flatMap((wait) => {
    const sessions = sumOf(parts, (each) => each.polls * (each.client.active[wait] ?? 0))
    return sessions > 0 ? [[wait, rounded(sessions / polls, 3)] as const] : []
  })
  const caught = HOLDUPS.flatMap((holdup) => {
    const all = clients.flatMap((each) => each.caught?.[holdup] ?? [])
    return all.length > 0 ? [[holdup, mergedCatches(all)] as const] : []
  })
  const writing = clients.flatMap((each) => each.writing ?? [])
  const [read] = clients.flatMap((each) => each.read ?? []).sort((one, other) => other.ageMs - one.ageMs)
  return {
    application,
    user,
    addresses: [...new Set(clients.flatMap(({ addresses }) => addresses))].slice(0, ACTIVITY_LIMITS.addresses),
    connections: clients.reduce((most, { connections }) => Math.max(most, connections), 0),
    active: Object.fromEntries(active),
    ...(writing.length > 0 && {
      writing: writing.reduce((one, other) => ({
        fromMs: Math.min(one.fromMs, other.fromMs),
        toMs: Math.max(one.toMs, other.toMs),
        sessions: Math.max(one.sessions, other.sessions),
      })),
    }),
    ...(caught.length > 0 && { caught: Object.fromEntries(caught) }),
    ...(read && { read }),
    ...timedOf(clients),
  }
}

/** The busiest first. Those beyond the limit join the remainder. */
function mergedClients(buckets: readonly MergedBucket[], polls: number): ClientBucket[] {
  const byName = new Map<string, Part[]>()
  for (const bucket of buckets)
    for (const client of bucket.clients) {
      const parts = byName.get(clientKey(client)) ?? []
      byName.set(clientKey(client), parts)
      parts.push({ client, polls: bucket.polls })
    }
  const loadOf = ({ active }: ClientBucket): number => sumOf(Object.values(active), (sessions) => sessions)
  const all = [...byName.values()]
    .map((parts) => mergedClient(parts, polls))
    .sort((one, other) => loadOf(other) - loadOf(one) || Number('writing' in other) - Number('writing' in one))
  const named = new Set(all.filter(({ application, user }) => application || user).slice(0, CLIENTS_MAX))
  const rest = all.filter((client) => !named.has(client)).map((client) => ({ client, polls }))
  return rest.length === 0 ? [...named] : [...named, { ...mergedClient(rest, polls), application: '', user: '' }]
}

/** The buckets are those of one member in one role, oldest first. */
export function mergedBucket(buckets: readonly MergedBucket[]): MergedBucket {
  const { nodeId = '', fromMs = 0, takesWrites = false } = buckets[0] ?? {}
  const { lacks } = buckets.at(-1) ?? {}
  const polls = sumOf(buckets, (each) => each.polls)
  const counted = buckets.filter(({ writesPerSecond }) => writesPerSecond !== undefined)
  const writes = sumOf(counted, (each) => weightOf(each) * (each.writesPerSecond ?? 0))
  return {
    nodeId,
    fromMs,
    takesWrites,
    weight: sumOf(buckets, weightOf),
    polls,
    ...(counted.length > 0 && { writesPerSecond: rounded(writes / sumOf(counted, weightOf), 3) }),
    ...timedOf(buckets),
    ...(lacks && { lacks }),
    clients: mergedClients(buckets, polls),
  }
}
