/**
 * Builds the groups of one node: quorum queues, streams, durable classic queues and Khepri. The queue list reports each
 * leader, and the node's gauges each term. They are sampled at different times, and pairing a leader with the wrong
 * term would show two leaders in one term. The value that lags behind the other is therefore reported as unknown.
 */
import { listFirstNames } from '#core/base'
import {
  unknown,
  type GroupFacts,
  type GroupObservation,
  type Ineligibility,
  type Measured,
  type Position,
  type Reading,
} from '#core/observation'
import { GroupCache, type GroupDraft } from '../../polling/group-cache'
import { memberIdFromName } from '../../polling/membership'
import type { Fetched } from '../../polling/background-fetch'
import { buildLogObservation, NOT_REPORTED } from '../../polling/observation-builders'
import { queueKey, KHEPRI, type Node, type Queue, type QueueList, type QueueStatistics } from './responses'
import type { MemberChecks, StoppedVhosts } from './health-checks'
import { queueGauges, type GaugeScrape, type Gauges } from './gauges'
import { isAtLengthLimit } from './length-limits'
import type { LedQueue } from './lost-consumers'
import { awaitsDisk, commitsSlowly, followerFacts, leaderFacts } from './progress'

/** Members update their gauges every 5 s, not in sync with each other. */
const GAUGE_AGE_MS_MAX = 10_000

export interface QueueInputs {
  readonly self: string
  readonly nowMs: number
  readonly list: Fetched<QueueList>
  /**
   * True if the list is too old to identify a leader by itself. It is still valid for a queue whose term has not
   * changed.
   */
  readonly isListOld: boolean
  /** Null if the gauges are unknown or too old. */
  readonly gauges: Fetched<GaugeScrape> | null
  readonly nodes: readonly Node[] | null
  /** Keyed by `queueKey`, for the queues that need them. */
  readonly statistics?: ReadonlyMap<string, QueueStatistics> | undefined
  readonly checks?: MemberChecks | undefined
  readonly vhosts?: StoppedVhosts | undefined
  /** All nodes, if the metadata store is Khepri. */
  readonly khepri?: readonly string[] | undefined
  readonly nodeCount?: number
}

export interface QueueState {
  readonly groups: readonly GroupObservation[]
  readonly readings: readonly Reading[]
  /** Nodes that are members of queues, and online in none. */
  readonly offline: readonly string[]
  /** By group id. */
  readonly facts: ReadonlyMap<string, GroupFacts>
  /** The queues that this node leads, with ready messages and consumers. */
  readonly backlogged: readonly Queue[]
  /** The queues that this node leads and whose gauges it has, except streams. */
  readonly led?: readonly LedQueue[]
  /** How many queues wait for this node's disk. */
  readonly unwrittenCount?: number
}

/** The last consistent pair of leader and term of a queue. */
interface LeaderTerm {
  readonly leader: string | null
  readonly term: bigint | undefined
  /** Since when only one of the two has changed. */
  readonly mismatchSinceMs?: number
  /**
   * When a list arrived that names the same leader in the new term. A list requested while that leader hung does so
   * wrongly, so one more is required.
   */
  readonly reconfirmedAtMs?: number
  /** The term in which, and the time at which, this node started counting messages; null if it counts none. */
  readonly counts: { readonly term: bigint | undefined; readonly sinceMs: number } | null
}

interface MemberStatus extends Pick<GroupObservation, 'role' | 'leaderId' | 'followsUnnamed' | 'rule' | 'ineligible'> {
  readonly writesRefused?: Reading['rule']
  readonly writesInDoubt?: Reading['rule']
  readonly term?: bigint | undefined
}

const hasRunningMajority = (queue: Queue, inputs: QueueInputs): boolean =>
  queue.online.length - (currentCheck(queue, inputs)?.stopped?.length ?? 0) > queue.members.length / 2

/** Rules whose readings are the same on every node. */
const CLUSTER_WIDE_RULES: readonly Reading['rule'][] = [
  'rabbitmq.queue-down',
  'rabbitmq.majority-stopped',
  'rabbitmq.members-missing',
  'rabbitmq.single-member',
  'rabbitmq.unreplicated',
]

const NOT_MEASURED = unknown('not-measured')
const NOT_SUPPORTED = unknown('not-supported')

function nextLeaderTerm(
  previous: LeaderTerm | undefined,
  { leader }: Queue,
  { term, messages }: Gauges,
  { list, gauges, nowMs }: QueueInputs,
): LeaderTerm {
  const counts =
    messages === undefined ? null : (previous?.counts ?? { term, sinceMs: previous === undefined ? -Infinity : nowMs })
  const now = { leader, term, counts }
  if (previous?.term === undefined || previous.leader === null || term === undefined) return now
  if (leader === null) return { leader: previous.leader, term: previous.term, counts }
  if ((leader === previous.leader) === (term === previous.term)) return now
  const { mismatchSinceMs: mismatchSinceMs = nowMs, reconfirmedAtMs } = previous
  const mismatched = { ...previous, mismatchSinceMs, counts }
  if (leader !== previous.leader)
    return (gauges?.requestedAtMs ?? 0) > mismatchSinceMs + GAUGE_AGE_MS_MAX ? now : mismatched
  if (reconfirmedAtMs !== undefined) return list.requestedAtMs > reconfirmedAtMs ? now : mismatched
  return list.requestedAtMs > mismatchSinceMs ? { ...mismatched, reconfirmedAtMs: nowMs } : mismatched
}

function raftMemberStatus(
  leaderTerm: LeaderTerm,
  { leader, members, online }: Queue,
  { term }: Gauges,
  { self, isListOld, nodes, nowMs }: QueueInputs,
): MemberStatus {
  const unknownStatus = { role: NOT_MEASURED, leaderId: NOT_MEASURED, term }
  // With a majority but not all members online, the list may just be stale: it records no new leader while a node
  // hangs.
  const hasNoLeader =
    !online.includes(self) ||
    (leader === null && (online.length <= members.length / 2 || online.length === members.length))
  if (hasNoLeader) return isListOld ? unknownStatus : { role: NOT_REPORTED, leaderId: null, term }
  if (term !== undefined && (term !== leaderTerm.term || leaderTerm.leader === null)) {
    if (leaderTerm.counts === null) return { ...unknownStatus, role: 'follower', followsUnnamed: true }
    // Until their own gauges are refreshed, the other nodes still report the previous leader.
    return leaderTerm.counts.term === term && nowMs - leaderTerm.counts.sinceMs >= GAUGE_AGE_MS_MAX
      ? { role: 'leader', leaderId: memberIdFromName(self), term }
      : unknownStatus
  }
  if (
    leader === null ||
    (isListOld && term === undefined) ||
    nodes?.some(({ name, running }) => name === leader && !running) === true
  )
    return unknownStatus
  return {
    role: leader === self ? 'leader' : 'follower',
    leaderId: memberIdFromName(leader),
    term: leader === leaderTerm.leader ? term : undefined,
  }
}

/** Before 3.13 only the statistics have the members of a stream. */
function withStreamMembers(queue: Queue, { statistics }: QueueInputs): Queue {
  const reported = queue.type === 'stream' && queue.members.length === 1 ? statistics?.get(queueKey(queue)) : undefined
  return reported === undefined || reported.members.length < 2
    ? queue
    : { ...queue, members: reported.members, online: reported.online }
}

/** Returns the result of the last check, unless the number of online nodes has changed since. */
function currentCheck(queue: Queue, { checks }: QueueInputs) {
  const check = checks?.get(queueKey(queue))
  return check?.onlineCount === queue.online.length ? check : undefined
}

/**
 * True if this node runs but its member of a quorum queue or stream does not. Since 3.13 `online` only lists the
 * running nodes.
 */
function isStoppedHere(queue: Queue, own: Gauges, inputs: QueueInputs): boolean {
  const { self, nodes, isListOld } = inputs
  if (!queue.online.includes(self)) return !isListOld
  if (queue.type !== 'quorum') return false
  return (
    (own.isStopped === true && queue.leader === self) ||
    currentCheck(queue, inputs)?.stopped?.includes(self) === true ||
    nodes?.some(({ name, being_drained }) => name === self && being_drained) === true
  )
}

const isDown = ({ type, state = '' }: Queue): boolean =>
  type === 'classic' && ['down', 'stopped', 'crashed'].includes(state)

/** A classic queue has no elections: its node serves it, and on 3.x a mirror takes over. */
function classicMemberStatus(queue: Queue, { self }: QueueInputs): MemberStatus {
  const [leader, leads] = [queue.leader ?? '', queue.leader === self]
  if (queue.members.length === 1) return { role: 'leader', leaderId: memberIdFromName(leader) }
  const unsynchronised = leads ? queue.slave_nodes.filter((name) => !queue.synchronised_slave_nodes.includes(name)) : []
  const ineligible = unsynchronised.map((name): Ineligibility => ({
    memberId: memberIdFromName(name),
    reason: 'syncing',
    setting: 'unsynchronised mirror',
  }))
  return { rule: 'primary', role: leads ? 'primary' : 'replica', leaderId: memberIdFromName(leader), ineligible }
}

/** Returns why a queue that this node leads accepts no publishes. `previous` are its gauges of some 10 s before. */
function publishRejectionOf(
  queue: Queue,
  own: Gauges,
  previous: Gauges | undefined,
  inputs: QueueInputs,
): Partial<MemberStatus> {
  if (isDown(queue)) return { writesRefused: 'rabbitmq.queue-down' }
  if (inputs.vhosts?.everywhere.includes(queue.vhost) === true) return { writesRefused: 'rabbitmq.vhost-down' }
  if (isAtLengthLimit(queue, inputs.statistics?.get(queueKey(queue)), own))
    return { writesRefused: 'rabbitmq.queue-full' }
  const check = currentCheck(queue, inputs)
  // Missing nodes and stopped members are reported as separate causes.
  if (!hasRunningMajority(queue, inputs)) return {}
  if (commitsSlowly(own) && commitsSlowly(previous)) return { writesInDoubt: 'rabbitmq.commits-slow' }
  return check !== undefined && check.stopped === undefined ? { writesInDoubt: 'rabbitmq.members-missing' } : {}
}

function offlineNodes(queues: readonly Queue[]): string[] {
  const online = new Set(queues.flatMap((queue) => queue.online))
  return [...new Set(queues.flatMap(({ members }) => members))].filter((name) => !online.has(name))
}

/**
 * A node cannot tell whether the queues of another are down, or only out of its own reach. It reports both, and the
 * poll of their node decides.
 */
function lostReadings(lost: readonly Queue[], { self, nodes }: QueueInputs): Reading[] {
  if (lost.length === 0) return []
  const byNode = Map.groupBy(lost, ({ members: [node = ''] }) => node)
  const listing = (queues: readonly Queue[]) => ({
    value: queues.length,
    detail: listFirstNames(queues.map(({ groupId }) => groupId)),
  })
  const partitions = nodes?.find(({ name }) => name === self)?.partitions ?? []
  const isCutOff = (node: string): boolean =>
    !partitions.includes(node) && nodes?.find(({ name }) => name === node)?.running === false
  return [
    {
      rule: 'rabbitmq.queue-down',
      about: null,
      presumesDown: [...byNode.keys()].map((node) => memberIdFromName(node)),
      ...listing(lost),
    },
    ...[...byNode]
      .filter(([node]) => isCutOff(node))
      .map(([node, queues]): Reading => ({
        rule: 'rabbitmq.queues-unreachable',
        about: memberIdFromName(node),
        ...listing(queues),
      })),
  ]
}

export class QueueGroups {
  readonly #cache = new GroupCache()
  #leaderTerms = new Map<string, LeaderTerm>()
  /**
   * Gauge scrapes, oldest first. Only the first may be old enough for every member to have updated its gauges since.
   */
  #scrapeHistory: Fetched<GaugeScrape>[] = []
  #last: { readonly of: readonly unknown[]; readonly queueing: QueueState } | null = null

  /** Returns the queues that this node is a member of, and classic queues whose node is down. */
  update(inputs: QueueInputs): QueueState {
    const { list, isListOld, gauges, nodes, statistics, checks, vhosts, khepri, nodeCount } = inputs
    const nodeStates = nodes
      ?.map(({ name, running, being_drained, partitions }) => [name, running, being_drained, partitions])
      .join()
    const cacheKey = [
      list,
      isListOld,
      gauges,
      nodeStates,
      statistics,
      checks,
      vhosts?.everywhere.join(),
      khepri?.join(),
      nodeCount,
    ]
    if (this.#last === null || cacheKey.some((each, at) => each !== this.#last?.of[at]))
      this.#last = { of: cacheKey, queueing: this.#derive(inputs) }
    return this.#last.queueing
  }

  /** Returns a placeholder group for a cluster that has neither Khepri nor queues to watch. */
  nodeGroup(names: readonly string[]): readonly GroupObservation[] {
    return this.#cache.update([this.#metaGroupDraft('nodes', names, { role: 'primary', leaderId: null }, {})])
  }

  #derive(inputs: QueueInputs): QueueState {
    const { self, list, gauges, khepri, nodeCount = 1 } = inputs
    const earlier = this.#baselineScrape(gauges)
    const isBaselineOld = Number(gauges?.requestedAtMs) - Number(earlier?.requestedAtMs) >= GAUGE_AGE_MS_MAX
    const facts = new Map<string, GroupFacts>()
    const led: LedQueue[] = []
    let unwrittenCount = 0
    const [backlogged, lost]: [Queue[], Queue[]] = [[], []]
    const [leaderTerms, queuesByRule] = [new Map<string, LeaderTerm>(), new Map<Reading['rule'], string[]>()]
    const record = (rule: Reading['rule'], { groupId }: Queue): void => {
      if (queuesByRule.get(rule)?.push(groupId) === undefined) queuesByRule.set(rule, [groupId])
    }
    const drafts = list.value.watched.flatMap((listed): GroupDraft[] => {
      const queue = withStreamMembers(listed, inputs)
      if (queue.members.length === 1 && nodeCount > 1) {
        record('rabbitmq.unreplicated', queue)
        if (queue.type === 'quorum') record('rabbitmq.single-member', queue)
      }
      const isLost = queue.members.length === 1 && queue.online.length === 0
      if (isLost && !queue.members.includes(self)) lost.push(queue)
      else if (isDown(queue)) record('rabbitmq.queue-down', queue)
      // Otherwise a console that never saw the queue's node would get no report of it.
      if (!queue.members.includes(self))
        return isLost
          ? [this.#draftOf(queue, { role: 'observer', leaderId: null, writesRefused: 'rabbitmq.queue-down' }, {})]
          : []
      const own = (gauges && queueGauges(gauges.value, queue)) ?? {}
      const previous = earlier && queueGauges(earlier.value, queue)
      const status =
        queue.type === 'classic'
          ? classicMemberStatus(queue, inputs)
          : this.#replicatedMemberStatus(queue, own, inputs, leaderTerms)
      if (queue.type !== 'classic' && isStoppedHere(queue, own, inputs) && status.writesRefused === undefined)
        record('rabbitmq.member-stopped', queue)
      const leads = status.role === 'leader' || status.role === 'primary'
      const withRejection = leads ? { ...status, ...publishRejectionOf(queue, own, previous, inputs) } : status
      const rule = withRejection.writesRefused ?? withRejection.writesInDoubt
      if (rule !== undefined && rule !== 'rabbitmq.queue-down' && rule !== 'rabbitmq.vhost-down') record(rule, queue)
      const progress = leads
        ? leaderFacts(queue, own, hasRunningMajority(queue, inputs))
        : status.role === 'follower' && followerFacts(own)
      if (progress) facts.set(queue.groupId, progress)
      if (progress && isBaselineOld && awaitsDisk(own, previous)) unwrittenCount += 1
      // A stream retains the messages that it has delivered.
      if (leads && queue.type !== 'stream' && own.ready !== undefined && own.consumers !== undefined) {
        if (own.ready && own.consumers) backlogged.push(queue)
        led.push({ id: queue.groupId, queue, hasConsumers: own.consumers > 0n, ready: Number(own.ready) })
      }
      return [this.#draftOf(queue, withRejection, own, leads ? previous?.committed : undefined)]
    })
    this.#leaderTerms = leaderTerms
    // RabbitMQ does not expose over HTTP which node leads Khepri.
    if (khepri !== undefined)
      drafts.unshift(
        this.#metaGroupDraft(
          KHEPRI,
          khepri,
          { role: NOT_REPORTED, leaderId: NOT_REPORTED },
          gauges?.value.khepri ?? {},
        ),
      )
    return {
      groups: this.#cache.update(drafts),
      facts,
      backlogged,
      led,
      unwrittenCount,
      offline: offlineNodes(list.value.watched.filter(({ type }) => type === 'quorum')),
      readings: [
        ...lostReadings(lost, inputs),
        ...[...queuesByRule].map(([rule, names]) => ({
          rule,
          value: names.length,
          detail: listFirstNames(names),
          ...(CLUSTER_WIDE_RULES.includes(rule) && { about: null }),
        })),
      ],
    }
  }

  #replicatedMemberStatus(
    queue: Queue,
    own: Gauges,
    inputs: QueueInputs,
    leaderTerms: Map<string, LeaderTerm>,
  ): MemberStatus {
    const leaderTerm = nextLeaderTerm(this.#leaderTerms.get(queue.groupId), queue, own, inputs)
    leaderTerms.set(queue.groupId, leaderTerm)
    const { stopped = [], nonVoters = [] } = currentCheck(queue, inputs) ?? {}
    if (isStoppedHere(queue, own, inputs)) {
      const running = queue.online.filter((name) => name !== inputs.self && !stopped.includes(name))
      if (running.length <= queue.members.length / 2)
        return { role: NOT_REPORTED, leaderId: null, writesRefused: 'rabbitmq.majority-stopped' }
      // The node still routes publishes to the leader.
      const leaderId =
        queue.leader !== null && running.includes(queue.leader) ? memberIdFromName(queue.leader) : NOT_REPORTED
      return {
        role: NOT_REPORTED,
        leaderId,
        ineligible: [{ memberId: memberIdFromName(inputs.self), reason: 'unhealthy', setting: 'noproc' }],
      }
    }
    const ineligible = nonVoters.map(([name, setting]): Ineligibility => ({
      memberId: memberIdFromName(name),
      reason: 'syncing',
      setting,
    }))
    return { ...raftMemberStatus(leaderTerm, queue, own, inputs), ineligible }
  }

  #baselineScrape(scrape: Fetched<GaugeScrape> | null): Fetched<GaugeScrape> | undefined {
    if (scrape === null) this.#scrapeHistory = []
    else {
      if (scrape.requestedAtMs - (this.#scrapeHistory.at(-1)?.requestedAtMs ?? -Infinity) >= GAUGE_AGE_MS_MAX / 2)
        this.#scrapeHistory.push(scrape)
      while (scrape.requestedAtMs - (this.#scrapeHistory[1]?.requestedAtMs ?? Infinity) >= GAUGE_AGE_MS_MAX)
        this.#scrapeHistory.shift()
    }
    return this.#scrapeHistory[0]
  }

  /** Returns a group of all nodes that is available while a majority of them is, regardless of its leader. */
  #metaGroupDraft(groupId: string, members: readonly string[], status: MemberStatus, gauges: Gauges): GroupDraft {
    const majority = Math.floor(members.length / 2) + 1
    return this.#draftOf(
      { groupId, members, type: 'meta' },
      { ...status, rule: { read: majority, write: majority }, term: gauges.term },
      gauges,
    )
  }

  #draftOf(
    queue: Pick<Queue, 'groupId' | 'type'> & { readonly members: readonly string[] },
    { term, ineligible = [], ...status }: MemberStatus,
    gauges: Gauges,
    previous?: bigint,
  ): GroupDraft {
    const [{ groupId, members, type }, { committed, applied, written }] = [queue, gauges]
    const kind = type === 'stream' || type === 'meta' ? type : 'queue'
    const missing = type === 'classic' || type === 'stream' ? NOT_SUPPORTED : NOT_REPORTED
    const at = (value: bigint): Position => ({ unit: 'entries', lineage: groupId, value })
    const position = (value: bigint | undefined): Measured<Position> => (value === undefined ? missing : at(value))
    return {
      groupId,
      key: [type, JSON.stringify([status, ineligible]), term, committed, applied, written, previous, members].join(' '),
      make: () => ({
        groupId,
        kind,
        ...status,
        ...this.#cache.ineligible(ineligible),
        members: this.#cache.voters(members, memberIdFromName),
        peers: [],
        fence: term === undefined ? missing : { kind: 'raft-term', value: term },
        // RabbitMQ's "last written index" is the end of the log, which may not be on disk yet.
        log: buildLogObservation({
          last: position(written),
          committed: position(committed),
          applied: position(applied),
          ...(previous !== undefined && previous < (committed ?? 0n) && { committedEarlier: at(previous) }),
        }),
      }),
    }
  }
}
