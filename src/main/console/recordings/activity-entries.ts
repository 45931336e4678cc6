/** Reads the activity of a recording's clusters as its entries. */
import type { Span } from '#contract/availability'
import { BUCKET_MS, clientKey, type ActivityBucket, type ClientBucket } from '#core/activity'
import type { ClientName } from '#core/observation'
import type { History } from '../clusters/history'
import type { Contents, Entry } from './format/entries'
import { inStores } from './history-entries'

/** Of one entry, which is read in one step. */
const ENTRY_MS = 300_000

type Pseudonym = (client: ClientName) => ClientName

/** A client keeps its number throughout one file, so that its writes can still be compared. */
function pseudonyms(): Pseudonym {
  const numbers = new Map<string, number>()
  return (client) => {
    const key = clientKey(client)
    if (client.application === '' && client.user === '') return { application: '', user: '' }
    numbers.set(key, numbers.get(key) ?? numbers.size + 1)
    return { application: `client-${numbers.get(key)}`, user: '' }
  }
}

function unnamedClient(client: ClientBucket, pseudonym: Pseudonym): ClientBucket {
  const { connections, active, writing, read, timed } = client
  const caught = Object.entries(client.caught ?? {}).map(
    ([holdup, { polls, count, carried, ageMs, oldestMs, blocker }]) =>
      [
        holdup,
        {
          polls,
          count,
          ageMs,
          ...(carried && { carried }),
          ...(oldestMs && { oldestMs }),
          ...(blocker && { blocker: pseudonym(blocker) }),
        },
      ] as const,
  )
  return {
    ...pseudonym(client),
    addresses: [],
    connections,
    active,
    ...(writing && { writing }),
    ...(caught.length > 0 && { caught: Object.fromEntries(caught) }),
    ...(read && { read: { atMs: read.atMs, ageMs: read.ageMs } }),
    ...(timed && { timed }),
  }
}

/** It lists what may stay, so that a new field is withheld until it is listed here. */
function unnamed(bucket: ActivityBucket, pseudonym: Pseudonym): ActivityBucket {
  const { nodeId, fromMs, takesWrites, polls, writesPerSecond, timed, standbyIds } = bucket
  return {
    nodeId,
    fromMs,
    takesWrites,
    polls,
    ...(writesPerSecond !== undefined && { writesPerSecond }),
    ...(timed && { timed }),
    ...(standbyIds && { standbyIds }),
    clients: bucket.clients.map((client) => unnamedClient(client, pseudonym)),
  }
}

function* partsOf({ fromMs, toMs }: Span): Generator<Span> {
  for (let startMs = fromMs - (fromMs % BUCKET_MS); startMs < toMs; startMs += ENTRY_MS)
    yield { fromMs: startMs, toMs: Math.min(toMs, startMs + ENTRY_MS) }
}

/** Names and statements go only into a recording that may hold sessions. */
export function* activityEntries(history: History, { clusters, spans, hasEvidence }: Contents): Generator<Entry> {
  const pseudonym = pseudonyms()
  for (const { id: clusterId } of clusters)
    for (const part of spans.flatMap((span) => [...partsOf(span)])) {
      const stored = inStores(history, ({ activity }) => activity.buckets(clusterId, part))
      const buckets = hasEvidence ? stored : stored.map((each) => unnamed(each, pseudonym))
      if (buckets.length > 0) yield ['activity', { clusterId, buckets }]
    }
}
