/** The controller quorum, as the active controller describes it through any broker. */
import { joinHostPort } from '#core/base'
import type { GroupObservation, Measured, Position, ReportedMember } from '#core/observation'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { buildLag, buildLogObservation, NOT_REPORTED } from '../../polling/observation-builders'
import type { KafkaClient } from './client'
import { API_ERROR, KafkaError } from './codec'
import { QUORUM_GROUP } from './identity'

/** Twice the default of `controller.quorum.fetch.timeout.ms`, which leaves time for an election. */
export const SILENT_AFTER_MS = 4_000
/** Every node fetches at least twice a second. */
const ALIVE_WITHIN_MS = 2_000
const REFUSALS: readonly number[] = [
  API_ERROR.CLUSTER_AUTHORIZATION_FAILED,
  API_ERROR.UNSUPPORTED_VERSION,
  API_ERROR.POLICY_VIOLATION,
  API_ERROR.INVALID_REQUEST,
]

interface Replica {
  readonly end: bigint
  /** Both by the leader's clock. Infinity: never in this epoch. */
  readonly silentMs: number
  readonly behindMs: number
}

interface Description {
  readonly leaderId: string
  readonly epoch: number
  readonly committed: bigint
  /** The voters' addresses by id; empty before Kafka 3.9. */
  readonly voters: ReadonlyMap<string, string>
  /** Voters and brokers. */
  readonly replicas: ReadonlyMap<string, Replica>
}

async function describe(client: KafkaClient): Promise<Description> {
  const { topics, nodes } = await client.send('DESCRIBE_QUORUM', {
    topics: [{ topicName: QUORUM_GROUP, partitions: [{ partitionIndex: 0 }] }],
  })
  const log = topics[0]?.partitions[0]
  if (log?.errorCode !== 0) throw new KafkaError(log?.errorCode ?? -1)
  const leaderNow = log.currentVoters.find(({ replicaId }) => replicaId === log.leaderId)?.lastFetchTimestamp ?? 0n
  const since = (time: bigint): number => (time < 0n ? Infinity : Math.max(0, Number(leaderNow - time)))
  // A node whose disk was replaced is listed twice. Its entry as a voter counts, or else the later one.
  const replicas = [
    ...log.observers.sort((a, b) => Number(a.lastFetchTimestamp - b.lastFetchTimestamp)),
    ...log.currentVoters,
  ]
  return {
    leaderId: String(log.leaderId),
    epoch: log.leaderEpoch,
    committed: log.highWatermark,
    voters: new Map(
      log.currentVoters.map(({ replicaId }) => {
        const listener = nodes.find(({ nodeId }) => nodeId === replicaId)?.listeners[0]
        return [String(replicaId), listener ? joinHostPort(listener.host, listener.port) : '']
      }),
    ),
    replicas: new Map(
      replicas.map((each) => [
        String(each.replicaId),
        {
          end: each.logEndOffset,
          silentMs: since(each.lastFetchTimestamp),
          behindMs: since(each.lastCaughtUpTimestamp),
        },
      ]),
    ),
  }
}

const positionOf = (value = -1n): Measured<Position> =>
  value < 0n ? NOT_REPORTED : { unit: 'entries', lineage: QUORUM_GROUP, value }
const finite = (value: number): Measured<number> => (Number.isFinite(value) ? value : NOT_REPORTED)

export class Quorum {
  /** The latest, however old. */
  described: Description | null = null
  /** When the latest request that got an answer was sent. */
  answeredAtMs = -Infinity
  /** When the brokers' newest metadata offset was last seen to change. */
  advancedAtMs = -Infinity
  isDenied = false
  readonly #reachesBrokers: () => boolean
  #unansweredSinceMs = Infinity
  readonly #waiting = new Set<() => void>()

  constructor(reachesBrokers: () => boolean) {
    this.#reachesBrokers = reachesBrokers
  }

  /** `undescribed`: no broker responds, or they still forward the question to a former leader. */
  get state(): 'described' | 'undescribed' | 'lost' | 'hidden' | 'unasked' {
    if (!this.#reachesBrokers()) return 'undescribed'
    const sinceMs = performance.now() - SILENT_AFTER_MS
    if (this.#unansweredSinceMs <= sinceMs && this.advancedAtMs <= sinceMs) return 'lost'
    if (this.isDenied) return 'hidden'
    return this.#unansweredSinceMs <= sinceMs ? 'undescribed' : this.described === null ? 'unasked' : 'described'
  }

  /** Hangs while the broker reaches no active controller. */
  async refresh(client: KafkaClient): Promise<void> {
    const askedAtMs = performance.now()
    this.#unansweredSinceMs = Math.min(this.#unansweredSinceMs, askedAtMs)
    const described = await describe(client).catch((error: unknown) => {
      if (error instanceof KafkaError && REFUSALS.includes(error.errorCode)) return null
      throw error
    })
    // A deposed leader answers for some seconds more. An epoch that stays lower is that of a formatted cluster.
    if ((described?.epoch ?? Infinity) < (this.described?.epoch ?? 0) && this.state === 'described') return
    this.described = described
    this.isDenied = described === null
    this.answeredAtMs = Math.max(this.answeredAtMs, askedAtMs)
    this.#unansweredSinceMs = Infinity
    for (const resolve of this.#waiting) resolve()
  }

  /** Waits for the answer of this round of polls, which arrives within `withinMs` before or after now, if at all. */
  async untilCurrent(withinMs: number): Promise<void> {
    if (performance.now() - this.answeredAtMs <= withinMs) return
    let onAnswer = (): void => undefined
    await withTimeoutOr(new Promise<void>((resolve) => this.#waiting.add((onAnswer = resolve))), withinMs, undefined)
    this.#waiting.delete(onAnswer)
  }

  /** Call it when the first broker responds again. Questions that were lost with the brokers prove nothing. */
  forgetQuestions(): void {
    this.#unansweredSinceMs = Infinity
  }

  /** True if the active controller has just heard from the node, and did so after `afterMs`. */
  hasHeardFrom(id: string, afterMs = -Infinity): boolean {
    const silentMs = this.described?.replicas.get(id)?.silentMs ?? Infinity
    return this.state === 'described' && silentMs <= ALIVE_WITHIN_MS && this.answeredAtMs - silentMs > afterMs
  }

  isSilent(id: string): boolean {
    return this.state === 'described' && (this.described?.replicas.get(id)?.silentMs ?? Infinity) > SILENT_AFTER_MS
  }

  /** Returns the report of a running voter. `isStale`: its own metadata stands still. */
  groupOf(self: string, members: readonly ReportedMember[], isStale = false): GroupObservation {
    const { state, described } = this
    const blank = {
      groupId: QUORUM_GROUP,
      kind: 'controllers',
      members,
      role: 'follower',
      fence: NOT_REPORTED,
      log: buildLogObservation({}),
      peers: [],
    } as const
    if (state === 'lost' || this.isSilent(self) || (isStale && state !== 'described'))
      return { ...blank, leaderId: null }
    if (state !== 'described' || described === null) return { ...blank, leaderId: NOT_REPORTED, followsUnnamed: true }
    const { leaderId, epoch, committed, replicas, voters } = described
    const end = replicas.get(self)?.end ?? -1n
    const leads = leaderId === self
    return {
      ...blank,
      role: leads ? 'leader' : 'follower',
      leaderId,
      fence: { kind: 'leader-epoch', value: BigInt(epoch) },
      log: buildLogObservation({ last: positionOf(end), ...(leads && { committed: positionOf(committed) }) }),
      peers: [...replicas]
        .filter(([id]) => leads && id !== self && voters.has(id))
        .map(([id, peer]) => ({
          id,
          stage: 'flushed',
          position: positionOf(peer.end),
          flow: NOT_REPORTED,
          lag: buildLag({
            basis: 'leader-progress',
            entries: peer.end < 0n ? NOT_REPORTED : end > peer.end ? end - peer.end : 0n,
            seconds: finite(peer.end >= end ? 0 : peer.behindMs / 1_000),
            silentForMs: finite(peer.silentMs),
          }),
        })),
    }
  }
}
