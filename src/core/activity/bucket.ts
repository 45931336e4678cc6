/** Sums up a member's samples of activity in buckets of 10 s, which is how they are judged and stored. */
import type {
  ActivitySample,
  ClientName,
  ClientSample,
  LongRead,
  TimedWrites,
  Wait,
  Work,
  WriteInProgress,
} from '../observation'
import { ACTIVITY_LIMITS, WAITS } from '../observation'
import { boundedName, boundedText, boundedWork, clientKey } from './names'
import { median, rounded, sumOf } from './numbers'

export const BUCKET_MS = 10_000
/** Two estimates of when a write began are of the same write if they differ by less. */
const SAME_START_MS = 100
const REMAINDER: ClientName = { application: '', user: '' }

/**
 * What a write waits for: the lock of a commit that waits for a standby (`queue`), a standby, another client's lock, or
 * only its own work and that of its own client.
 */
export const HOLDUPS = ['queue', 'standby', 'lock', 'own'] as const
export type Holdup = (typeof HOLDUPS)[number]

/** A client's writes that polls have caught in progress. The work is that of the oldest. */
export interface CaughtWrites extends Work {
  readonly polls: number
  /** A write that several polls caught counts once. */
  readonly count: number
  /** How many of them began before the bucket. */
  readonly carried?: number
  /** The median, scaled by `ageScaleOf`. */
  readonly ageMs: number
  /** The highest age that the engine gave. Omitted unless that was slow, and by earlier releases. */
  readonly oldestMs?: number
}

export interface ClientBucket extends ClientName {
  readonly addresses: readonly string[]
  /** The most at one time. */
  readonly connections: number
  /** The mean number of sessions. */
  readonly active: Readonly<Partial<Record<Wait, number>>>
  /** Omitted unless it was seen to write, or to try. `sessions` is the most at one time. */
  readonly writing?: { readonly fromMs: number; readonly toMs: number; readonly sessions: number }
  readonly caught?: Readonly<Partial<Record<Holdup, CaughtWrites>>>
  /** The longest, and when it began. */
  readonly read?: LongRead & { readonly atMs: number }
  readonly timed?: TimedWrites
}

export interface ActivityBucket extends Pick<ActivitySample, 'timed' | 'standbyIds' | 'applying' | 'lacks'> {
  readonly nodeId: string
  /** A multiple of `BUCKET_MS`. A member whose role changes within that time has two buckets. */
  readonly fromMs: number
  readonly takesWrites: boolean
  /** Those that listed sessions. With 0, its clients are not known. */
  readonly polls: number
  /** Of clients. Omitted if the engine does not count them. */
  readonly writesPerSecond?: number
  /** A remainder has an empty name. */
  readonly clients: readonly ClientBucket[]
}

interface Catches {
  polls: number
  count: number
  carried: number
  /** The writes that began earlier have been counted. */
  countedUntilMs: number
  oldestMs: number
  readonly agesMs: number[]
  work: Work
}

interface Tally extends ClientName {
  readonly addresses: Set<string>
  connections: number
  readonly active: Partial<Record<Wait, number>>
  writing?: NonNullable<ClientBucket['writing']>
  catches?: Map<Holdup, Catches>
  read?: NonNullable<ClientBucket['read']>
  timed?: TimedWrites
}

export const sumOfTimed = (one: TimedWrites | undefined, other: TimedWrites): TimedWrites => ({
  count: (one?.count ?? 0) + other.count,
  totalMs: rounded((one?.totalMs ?? 0) + other.totalMs, 4),
  ...((one?.standbyMs ?? other.standbyMs) !== undefined && {
    standbyMs: rounded((one?.standbyMs ?? 0) + (other.standbyMs ?? 0), 4),
  }),
})

/** Counts the writes of successive buckets, and one that spans several of them once. */
export const countOf = (caught: readonly CaughtWrites[]): number =>
  sumOf(caught, ({ count }) => count) -
  sumOf(caught.slice(1), ({ ageMs, carried = Number(ageMs >= BUCKET_MS) }) => carried)

/**
 * A sample lists only a client's oldest writes, which are near their end. Returns the factor that turns their median
 * age into that of all its writes in progress, if those began at even intervals.
 */
export function ageScaleOf({ writes = [], writers, active = {} }: ClientSample): number {
  const listed = ACTIVITY_LIMITS.writes
  const working = sumOf(WAITS, (wait) => active[wait] ?? 0)
  const all = Math.min(writers, working)
  return writes.length < listed || all <= listed ? 1 : (all + 1) / (2 * all + 1 - listed)
}

function holdupOf({ wait, blocker, isTableLock, isBehindCommit }: WriteInProgress, client: ClientName): Holdup {
  if (wait === 'standby') return 'standby'
  if (isBehindCommit) return 'queue'
  const isOfAnother = isTableLock === true || (blocker && clientKey(boundedName(blocker)) !== clientKey(client))
  return wait === 'lock' && isOfAnother ? 'lock' : 'own'
}

const noCatches = (): Catches => ({
  polls: 0,
  count: 0,
  carried: 0,
  countedUntilMs: -Infinity,
  oldestMs: 0,
  agesMs: [],
  work: {},
})

function addAge(own: Catches, write: WriteInProgress, ageScale: number): void {
  const { ageMs } = write
  if (ageMs >= ACTIVITY_LIMITS.slowWriteMs)
    own.work = ageMs >= own.oldestMs ? { ...own.work, ...boundedWork(write) } : { ...boundedWork(write), ...own.work }
  own.oldestMs = Math.max(own.oldestMs, ageMs)
  own.agesMs.push(Math.max(0, ageScale * ageMs))
}

function bucketOfTally({ catches, addresses, active, ...client }: Tally, polls: number): ClientBucket {
  const caught = [...(catches ?? [])].map(([holdup, own]): [Holdup, CaughtWrites] => [
    holdup,
    {
      polls: own.polls,
      count: own.count,
      ...(own.carried > 0 && { carried: own.carried }),
      ageMs: rounded(median(own.agesMs)),
      ...(own.oldestMs >= ACTIVITY_LIMITS.slowWriteMs && { oldestMs: Math.round(own.oldestMs) }),
      ...own.work,
    },
  ])
  return {
    ...client,
    addresses: [...addresses],
    active: Object.fromEntries(WAITS.flatMap((wait) => (active[wait] ? [[wait, rounded(active[wait] / polls)]] : []))),
    ...(caught.length > 0 && { caught: Object.fromEntries(caught) }),
  }
}

export class OpenBucket {
  readonly #about: Pick<ActivityBucket, 'nodeId' | 'fromMs' | 'takesWrites'>
  readonly #clients = new Map<string, Tally>()
  /** By the name as polls repeat it, which is costly to bound. */
  readonly #reported = new Map<string, Tally>()
  readonly #ofMember: { -readonly [Part in 'timed' | 'standbyIds' | 'applying' | 'lacks']?: ActivityBucket[Part] } = {}
  readonly #writes = { count: 0, ms: 0 }
  #polls = 0

  constructor(nodeId: string, atMs: number, takesWrites: boolean) {
    this.#about = { nodeId, fromMs: BUCKET_MS * Math.floor(atMs / BUCKET_MS), takesWrites }
  }

  isOver(atMs: number): boolean {
    return atMs < this.#about.fromMs || atMs >= this.#about.fromMs + BUCKET_MS
  }

  covers(atMs: number, takesWrites: boolean): boolean {
    return !this.isOver(atMs) && takesWrites === this.#about.takesWrites
  }

  addWrites(count: number, ms: number): void {
    this.#writes.count += count
    this.#writes.ms += ms
  }

  add({ clients, timed, standbyIds, applying, lacks }: ActivitySample, atMs: number): void {
    const own = this.#ofMember
    if (timed && timed.count > 0) own.timed = sumOfTimed(own.timed, timed)
    if (standbyIds?.length) own.standbyIds = standbyIds
    if (applying) own.applying = { ...own.applying, ...boundedWork(applying) }
    if (lacks?.length) own.lacks = lacks
    if (clients === undefined) return
    this.#polls += 1
    for (const client of clients) this.#addClient(client, Math.round(atMs))
  }

  /** The bucket so far. */
  close(): ActivityBucket {
    const { count, ms } = this.#writes
    return {
      ...this.#about,
      ...(this.#ofMember as Partial<ActivityBucket>),
      polls: this.#polls,
      ...(ms > 0 && { writesPerSecond: rounded((1_000 * count) / ms, 3) }),
      clients: [...this.#clients.values()].map((tally) => bucketOfTally(tally, this.#polls)),
    }
  }

  /** Writers have more room, so that one that comes late in a crowded bucket still gets its name. */
  #tallyOf(client: ClientSample): Tally {
    const own = boundedName(client)
    const room = ACTIVITY_LIMITS.clients * (client.writers > 0 ? 1.5 : 1)
    const name = this.#clients.size < room || this.#clients.has(clientKey(own)) ? own : REMAINDER
    const tally = this.#clients.get(clientKey(name)) ?? { ...name, addresses: new Set(), connections: 0, active: {} }
    this.#clients.set(clientKey(name), tally)
    return tally
  }

  #addClient(client: ClientSample, atMs: number): void {
    const key = clientKey(client)
    const tally = this.#reported.get(key) ?? this.#tallyOf(client)
    if (tally.application !== '' || tally.user !== '') this.#reported.set(key, tally)
    const { addresses = [], connections, active, writers, writes = [], read, timed } = client
    for (const address of addresses)
      if (tally.addresses.size < ACTIVITY_LIMITS.addresses && !tally.addresses.has(address))
        tally.addresses.add(boundedText(address))
    tally.connections = Math.max(tally.connections, connections)
    for (const wait of WAITS) if (active?.[wait]) tally.active[wait] = (tally.active[wait] ?? 0) + active[wait]
    if (timed && timed.count > 0) tally.timed = sumOfTimed(tally.timed, timed)
    if (read && read.ageMs > (tally.read?.ageMs ?? 0))
      tally.read = { ...boundedWork(read), ageMs: Math.round(read.ageMs), atMs: Math.round(atMs - read.ageMs) }
    if (writers > 0) {
      const { fromMs = atMs, sessions = 0 } = tally.writing ?? {}
      tally.writing = { fromMs, toMs: atMs, sessions: Math.max(sessions, writers) }
    }
    const ageScale = ageScaleOf(client)
    if (writes.length === 0) return
    const holdups = writes.slice(0, ACTIVITY_LIMITS.writes).map((write) => holdupOf(write, tally))
    for (const holdup of new Set(holdups)) {
      const listed = writes.filter((_write, at) => holdups[at] === holdup)
      const own = (tally.catches ??= new Map<Holdup, Catches>()).get(holdup) ?? noCatches()
      tally.catches.set(holdup, own)
      this.#count(own, listed, atMs, writes.length < ACTIVITY_LIMITS.writes)
      for (const write of listed) addAge(own, write, ageScale)
    }
  }

  /** `isComplete`: the poll has listed all writes in progress, so later ones need not tell them apart by their age. */
  #count(own: Catches, listed: readonly WriteInProgress[], atMs: number, isComplete: boolean): void {
    const startsMs = listed.map(({ ageMs }) => atMs - ageMs)
    const fresh = startsMs.filter((startMs) => startMs > own.countedUntilMs)
    own.polls += 1
    own.count = Math.max(own.count + fresh.length, listed.length)
    own.carried += fresh.filter((startMs) => startMs < this.#about.fromMs).length
    own.countedUntilMs = isComplete ? atMs : Math.max(own.countedUntilMs, Math.max(...startsMs) + SAME_START_MS)
  }
}
