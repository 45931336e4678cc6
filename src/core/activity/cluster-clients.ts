/** Follows the clients of one cluster from member to member, so that what is usual outlasts a change of leader. */
import type { ActivitySample, ClientCounters, ClientFailure, ClientName, ClientWrites } from '../observation'
import type { ActivityBucket } from './bucket'
import type { OwnRequests } from './client-periods'
import { ClientWatch } from './client-watch'
import { rateOf, writesIn } from './error-surges'
import { boundedName } from './names'
import { rounded } from './numbers'
import { RecentActivity } from './recent'
import { SlowWatch } from './slow-watch'
import type { Slowness } from './slowness'

/** A verdict stands this long while a responding member reports no counters. */
const UNREAD_MS_MAX = 10_000
/** After a longer gap between two polls, earlier rates say nothing of the present. */
const GAP_MS_MAX = 300_000
const SESSIONS_MAX = 512

export interface ClientPoll {
  readonly nodeId: string
  readonly atMs: number
  readonly state: 'responding' | 'silent' | 'down'
  /** What it takes writes for: the id of the group that it leads, or else its own. Null on a follower. */
  readonly seat: string | null
  readonly counters?: ClientCounters | undefined
  readonly activity?: ActivitySample | undefined
  readonly own: OwnRequests
}

export interface WatchedMember {
  readonly nodeId: string
  readonly watch: ClientWatch
  readonly chart: string | undefined
  writesPerSecond?: number
  countedAtMs: number
}

interface Ports {
  readonly onBucket: (bucket: ActivityBucket) => void
  /** The failure that an earlier console has found. */
  readonly inheritedFailure: (poll: ClientPoll) => ClientFailure | undefined
  /** The last buckets that were stored before this time. */
  readonly storedActivity?: (toMs: number) => readonly ActivityBucket[]
}

export class ClusterClients {
  readonly members = new Map<string, WatchedMember>()
  readonly activity: RecentActivity
  readonly #ports: Ports
  readonly #slow: SlowWatch
  /** The member that last took writes for each seat. It stays when that member goes down. */
  readonly #seats = new Map<string, WatchedMember>()
  /** The sessions that wrote last, by member and id. */
  readonly #sessions = new Map<string, ClientName>()

  constructor(ports: Ports) {
    this.#ports = ports
    this.#slow = new SlowWatch(ports.storedActivity)
    this.activity = new RecentActivity((bucket) => {
      if (bucket.takesWrites) this.#slow.judge(this.activity.closed)
      ports.onBucket(bucket)
    })
  }

  /** Call it with every poll. Returns the member if one of its periods has ended. */
  record(poll: ClientPoll): WatchedMember | undefined {
    const { nodeId, atMs, state, seat, counters, activity } = poll
    const gapMs = atMs - (this.members.get(nodeId)?.countedAtMs ?? atMs)
    const gapMsMax = counters === undefined && state === 'responding' ? UNREAD_MS_MAX : GAP_MS_MAX
    if (state === 'down' || gapMs < 0 || gapMs > gapMsMax) this.members.delete(nodeId)
    if (counters === undefined && activity === undefined) return void this.activity.closeIfOver(nodeId, atMs)
    const bucket = this.activity.add(nodeId, atMs, seat !== null, activity ?? {})
    this.#noteSessions(poll)
    if (seat === null) this.#slow.forget(nodeId)
    else this.#slow.note(nodeId, activity)
    if (counters === undefined) return undefined
    const member = this.#memberFor(poll, counters)
    member.countedAtMs = atMs
    const period = member.watch.record(counters, atMs, poll.own)
    if (period === null) return undefined
    if (seat !== null) {
      member.writesPerSecond = rounded(rateOf([period], writesIn))
      bucket.addWrites(period.writes, period.toMs - period.fromMs)
    }
    return member
  }

  /** Forgets the members that have not been counted for long. */
  expire(atMs: number): void {
    for (const members of [this.members, this.#seats])
      for (const [key, { countedAtMs }] of members) if (atMs - countedAtMs > GAP_MS_MAX) members.delete(key)
  }

  /** Undefined while there is nothing to say. */
  verdictOn(nodeId: string): ClientWrites | undefined {
    const { verdict, isTooEarly, isFollower } = this.members.get(nodeId)?.watch ?? {}
    // Some clients find the leader by trying each member, so a few rejected writes cast no doubt on the cluster.
    const ofErrors =
      isFollower && verdict?.isInDoubt ? undefined : (verdict ?? (isTooEarly ? { isTooEarly } : undefined))
    const ofSpeed = this.#slow.verdictOn(nodeId)
    return ofSpeed ? { ...ofErrors, ...ofSpeed } : ofErrors
  }

  slownessOn(nodeId: string): Slowness | undefined {
    return this.#slow.slownessOn(nodeId)
  }

  get isIdle(): boolean {
    const writable = [...this.members.values()].filter(({ watch }) => !watch.isFollower)
    return writable.length > 0 && writable.every(({ watch }) => watch.isIdle)
  }

  get isInDoubt(): boolean {
    return [...this.members.values()].some(({ watch }) => watch.verdict?.isInDoubt)
  }

  clientOf(nodeId: string, sessionId: number): ClientName | undefined {
    return this.#sessions.get(`${nodeId} ${sessionId}`)
  }

  #noteSessions({ nodeId, activity }: ClientPoll): void {
    if (this.#sessions.size > SESSIONS_MAX) this.#sessions.clear()
    for (const client of activity?.clients ?? [])
      for (const id of client.sessionIds ?? []) {
        const key = `${nodeId} ${id}`
        if (!this.#sessions.has(key)) this.#sessions.set(key, boundedName(client))
      }
  }

  #memberFor(poll: ClientPoll, { chart }: ClientCounters): WatchedMember {
    const { nodeId, atMs, seat } = poll
    const known = this.members.get(nodeId)
    if (known?.watch.isFollower === (seat === null)) return known
    // A former leader keeps its past too: writes that it rejects from now on are those that it took before.
    const former = seat === null ? known : this.#seats.get(seat)
    const watch = new ClientWatch({
      isFollower: seat === null,
      predecessor: former?.watch,
      inherited: this.#ports.inheritedFailure(poll),
      activity: () => this.activity.all,
      storedActivity: () => this.#ports.storedActivity?.(atMs) ?? [],
    })
    const member = { nodeId, watch, chart, countedAtMs: atMs }
    this.members.set(nodeId, member)
    if (seat !== null) this.#seats.set(seat, member)
    return member
  }
}
