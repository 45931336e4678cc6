/**
 * The groups of one node: quorum queues, streams, durable classic queues and Khepri. The list of queues tells each
 * leader, and the node's gauges tell each term. The two are of different times, and a leader beside the wrong term
 * would show two leaders in one term. So a half that has not caught up with the other is unknown.
 */
import {
  unknown,
  type GroupObservation,
  type Ineligibility,
  type Measured,
  type Position,
  type Reading,
} from '../../../../core/observation'
import { KeptGroups, type GroupDraft } from '../kept-groups'
import { idOfName } from '../membership'
import type { Taken } from '../paced'
import { firstOf } from '../queueing'
import { logWith, NOT_REPORTED } from '../said'
import { keyOf, KHEPRI, type Node, type Queue, type QueueList, type Statistics } from './answers'
import type { MemberChecks, StoppedVhosts } from './checks'
import { gaugesOf, type GaugePage, type Gauges } from './gauges'
import { isFull } from './lengths'

/** Members write their gauges every 5 s, each at its own time. */
const GAUGE_AGE_MS_MAX = 10_000

export interface QueuePages {
  readonly self: string
  readonly nowMs: number
  readonly list: Taken<QueueList>
  /** The list is too old to tell a leader by itself. It still does for a queue whose term has not changed. */
  readonly isListOld: boolean
  /** Null if they are not known, or too old. */
  readonly gauges: Taken<GaugePage> | null
  readonly nodes: readonly Node[] | null
  /** By `keyOf`, of the queues that need them. */
  readonly statistics?: ReadonlyMap<string, Statistics> | undefined
  readonly checks?: MemberChecks | undefined
  readonly vhosts?: StoppedVhosts | undefined
  /** All nodes, if the metadata store is Khepri. */
  readonly khepri?: readonly string[] | undefined
  readonly nodeCount?: number
}

export interface Queueing {
  readonly groups: readonly GroupObservation[]
  readonly readings: readonly Reading[]
  /** Nodes that are members of queues, and online in none. */
  readonly offline: readonly string[]
}

/** The last leader and term of a queue that belonged together. */
interface Reign {
  readonly leader: string | null
  readonly term: bigint | undefined
  /** Since when only one of the two has changed. */
  readonly apartSinceMs?: number
  /**
   * When a list came that names the same leader in the new term. A list that began while that leader hung does so
   * wrongly, so it takes one more.
   */
  readonly namedAgainAtMs?: number
  /** In which term and when this node began to count messages; null if it counts none. */
  readonly counts: { readonly term: bigint | undefined; readonly sinceMs: number } | null
}

type Word = Pick<
  GroupObservation,
  'role' | 'leaderId' | 'followsUnnamed' | 'rule' | 'writesRefused' | 'writesInDoubt' | 'ineligible'
> & { readonly term?: bigint | undefined }

/** Rules whose readings are the same on every node. */
const OF_THE_CLUSTER: readonly Reading['rule'][] = [
  'rabbitmq.queue-down',
  'rabbitmq.majority-stopped',
  'rabbitmq.members-missing',
  'rabbitmq.single-member',
  'rabbitmq.unreplicated',
]

const NOT_MEASURED = unknown('not-measured')
const NOT_SUPPORTED = unknown('not-supported')

function reignAfter(
  before: Reign | undefined,
  { leader }: Queue,
  { term, messages }: Gauges,
  { list, gauges, nowMs }: QueuePages,
): Reign {
  const counts =
    messages === undefined ? null : (before?.counts ?? { term, sinceMs: before === undefined ? -Infinity : nowMs })
  const now = { leader, term, counts }
  if (before?.term === undefined || before.leader === null || term === undefined) return now
  if (leader === null) return { leader: before.leader, term: before.term, counts }
  if ((leader === before.leader) === (term === before.term)) return now
  const { apartSinceMs = nowMs, namedAgainAtMs } = before
  const apart = { ...before, apartSinceMs, counts }
  if (leader !== before.leader) return (gauges?.askedAtMs ?? 0) > apartSinceMs + GAUGE_AGE_MS_MAX ? now : apart
  if (namedAgainAtMs !== undefined) return list.askedAtMs > namedAgainAtMs ? now : apart
  return list.askedAtMs > apartSinceMs ? { ...apart, namedAgainAtMs: nowMs } : apart
}

function wordOf(
  reign: Reign,
  { leader, members, online }: Queue,
  { term }: Gauges,
  { self, isListOld, nodes, nowMs }: QueuePages,
): Word {
  const untold = { role: NOT_MEASURED, leaderId: NOT_MEASURED, term }
  // With a majority that is not whole, the list may only lack the news: it records no new leader while a node hangs.
  const hasNoLeader =
    !online.includes(self) ||
    (leader === null && (online.length <= members.length / 2 || online.length === members.length))
  if (hasNoLeader) return isListOld ? untold : { role: NOT_REPORTED, leaderId: null, term }
  if (term !== undefined && (term !== reign.term || reign.leader === null)) {
    if (reign.counts === null) return { ...untold, role: 'follower', followsUnnamed: true }
    // Until their own gauges are renewed, the others still name the earlier leader.
    return reign.counts.term === term && nowMs - reign.counts.sinceMs >= GAUGE_AGE_MS_MAX
      ? { role: 'leader', leaderId: idOfName(self), term }
      : untold
  }
  if (
    leader === null ||
    (isListOld && term === undefined) ||
    nodes?.some(({ name, running }) => name === leader && !running) === true
  )
    return untold
  return {
    role: leader === self ? 'leader' : 'follower',
    leaderId: idOfName(leader),
    term: leader === reign.leader ? term : undefined,
  }
}

/** Before 3.13 only the statistics have the members of a stream. */
function withStreamMembers(queue: Queue, { statistics }: QueuePages): Queue {
  const told = queue.type === 'stream' && queue.members.length === 1 ? statistics?.get(keyOf(queue)) : undefined
  return told === undefined || told.members.length < 2
    ? queue
    : { ...queue, members: told.members, online: told.online }
}

/** What the last check found, unless a node has come or gone since. */
function checkOf(queue: Queue, { checks }: QueuePages) {
  const check = checks?.get(keyOf(queue))
  return check?.onlineCount === queue.online.length ? check : undefined
}

/**
 * This node runs, and its member of a quorum queue or stream does not. From 3.13 `online` only tells which nodes run.
 */
function isStoppedHere(queue: Queue, own: Gauges, pages: QueuePages): boolean {
  const { self, nodes, isListOld } = pages
  if (!queue.online.includes(self)) return !isListOld
  if (queue.type !== 'quorum') return false
  return (
    (own.isStopped === true && queue.leader === self) ||
    checkOf(queue, pages)?.stopped?.includes(self) === true ||
    nodes?.some(({ name, being_drained }) => name === self && being_drained) === true
  )
}

const isDown = ({ type, state = '' }: Queue): boolean =>
  type === 'classic' && ['down', 'stopped', 'crashed'].includes(state)

/** A classic queue has no elections: its node serves it, and on 3.x a mirror takes over. */
function classicWordOf(queue: Queue, { self }: QueuePages): Word {
  const [leader, leads] = [queue.leader ?? '', queue.leader === self]
  if (queue.members.length === 1) return { role: 'leader', leaderId: idOfName(leader) }
  const unsynchronised = leads ? queue.slave_nodes.filter((name) => !queue.synchronised_slave_nodes.includes(name)) : []
  const ineligible = unsynchronised.map((name): Ineligibility => ({
    memberId: idOfName(name),
    reason: 'syncing',
    setting: 'unsynchronised mirror',
  }))
  return { rule: 'primary', role: leads ? 'primary' : 'replica', leaderId: idOfName(leader), ineligible }
}

/** Why a queue that this node leads takes no publishes. `earlier` are its gauges of at least 10 s before. */
function refusalOf(queue: Queue, own: Gauges, earlier: Gauges | undefined, pages: QueuePages): Partial<Word> {
  if (isDown(queue)) return { writesRefused: 'rabbitmq.queue-down' }
  if (pages.vhosts?.everywhere.includes(queue.vhost) === true) return { writesRefused: 'rabbitmq.vhost-down' }
  if (isFull(queue, pages.statistics?.get(keyOf(queue)), own)) return { writesRefused: 'rabbitmq.queue-full' }
  const check = checkOf(queue, pages)
  // Missing nodes and stopped members are causes of their own.
  if (queue.online.length <= queue.members.length / 2 || (check?.stopped?.length ?? 0) > 0) return {}
  const isStuck =
    earlier?.committed !== undefined &&
    earlier.term === own.term &&
    earlier.committed === own.committed &&
    (earlier.written ?? 0n) > earlier.committed
  if (isStuck) return { writesRefused: 'rabbitmq.commits-stuck' }
  return check !== undefined && check.stopped === undefined ? { writesInDoubt: 'rabbitmq.members-missing' } : {}
}

function offlineIn(queues: readonly Queue[]): string[] {
  const online = new Set(queues.flatMap((queue) => queue.online))
  return [...new Set(queues.flatMap(({ members }) => members))].filter((name) => !online.has(name))
}

export class QueueGroups {
  readonly #kept = new KeptGroups()
  #reigns = new Map<string, Reign>()
  /** Pages of gauges, oldest first. Only the first may be older than what every member has written since. */
  #earlier: Taken<GaugePage>[] = []
  #last: { readonly of: readonly unknown[]; readonly queueing: Queueing } | null = null

  /** The queues that this node is a member of, and classic queues whose node is down. */
  after(pages: QueuePages): Queueing {
    const { list, isListOld, gauges, nodes, statistics, checks, vhosts, khepri, nodeCount } = pages
    const absent = nodes?.map(({ name, running, being_drained }) => [name, running, being_drained]).join()
    const of = [
      list,
      isListOld,
      gauges,
      absent,
      statistics,
      checks,
      vhosts?.everywhere.join(),
      khepri?.join(),
      nodeCount,
    ]
    if (this.#last === null || of.some((each, at) => each !== this.#last?.of[at]))
      this.#last = { of, queueing: this.#derived(pages) }
    return this.#last.queueing
  }

  /** Stands for a cluster that has neither Khepri nor queues to watch. */
  ofNodes(names: readonly string[]): readonly GroupObservation[] {
    return this.#kept.after([this.#metaOf('nodes', names, { role: 'primary', leaderId: null }, {})])
  }

  #derived(pages: QueuePages): Queueing {
    const { self, list, gauges, khepri, nodeCount = 1 } = pages
    const earlier = this.#earlierThan(gauges)
    const isLongAgo = (gauges?.askedAtMs ?? 0) - (earlier?.askedAtMs ?? Infinity) >= GAUGE_AGE_MS_MAX
    const [reigns, named] = [new Map<string, Reign>(), new Map<Reading['rule'], string[]>()]
    const note = (rule: Reading['rule'], { groupId }: Queue): void => {
      if (named.get(rule)?.push(groupId) === undefined) named.set(rule, [groupId])
    }
    const drafts = list.value.watched.flatMap((listed): GroupDraft[] => {
      const queue = withStreamMembers(listed, pages)
      if (queue.members.length === 1 && nodeCount > 1) {
        note('rabbitmq.unreplicated', queue)
        if (queue.type === 'quorum') note('rabbitmq.single-member', queue)
      }
      const isLost = queue.members.length === 1 && queue.online.length === 0
      if (isDown(queue) || (isLost && !queue.members.includes(self))) note('rabbitmq.queue-down', queue)
      // Else nobody would speak of it to a console that never saw its node.
      if (!queue.members.includes(self))
        return isLost
          ? [this.#draftOf(queue, { role: 'observer', leaderId: null, writesRefused: 'rabbitmq.queue-down' }, {})]
          : []
      const own = (gauges && gaugesOf(gauges.value, queue)) ?? {}
      const before = earlier && gaugesOf(earlier.value, queue)
      const word =
        queue.type === 'classic' ? classicWordOf(queue, pages) : this.#replicatedWordOf(queue, own, pages, reigns)
      if (queue.type !== 'classic' && isStoppedHere(queue, own, pages) && word.writesRefused === undefined)
        note('rabbitmq.member-stopped', queue)
      const leads = word.role === 'leader' || word.role === 'primary'
      const full = leads ? { ...word, ...refusalOf(queue, own, isLongAgo ? before : undefined, pages) } : word
      const rule = full.writesRefused ?? full.writesInDoubt
      if (rule !== undefined && rule !== 'rabbitmq.queue-down' && rule !== 'rabbitmq.vhost-down') note(rule, queue)
      return [this.#draftOf(queue, full, own, leads ? before?.committed : undefined)]
    })
    this.#reigns = reigns
    // RabbitMQ does not reveal over HTTP which node leads Khepri.
    if (khepri !== undefined)
      drafts.unshift(
        this.#metaOf(KHEPRI, khepri, { role: NOT_REPORTED, leaderId: NOT_REPORTED }, gauges?.value.khepri ?? {}),
      )
    return {
      groups: this.#kept.after(drafts),
      offline: offlineIn(list.value.watched.filter(({ type }) => type === 'quorum')),
      readings: [...named].map(([rule, names]) => ({
        rule,
        value: names.length,
        detail: firstOf(names),
        ...(OF_THE_CLUSTER.includes(rule) && { about: null }),
      })),
    }
  }

  #replicatedWordOf(queue: Queue, own: Gauges, pages: QueuePages, reigns: Map<string, Reign>): Word {
    const reign = reignAfter(this.#reigns.get(queue.groupId), queue, own, pages)
    reigns.set(queue.groupId, reign)
    const { stopped = [], nonVoters = [] } = checkOf(queue, pages) ?? {}
    if (isStoppedHere(queue, own, pages)) {
      const running = queue.online.filter((name) => name !== pages.self && !stopped.includes(name))
      if (running.length <= queue.members.length / 2)
        return { role: NOT_REPORTED, leaderId: null, writesRefused: 'rabbitmq.majority-stopped' }
      // The node still routes publishes to the leader.
      const leaderId = queue.leader !== null && running.includes(queue.leader) ? idOfName(queue.leader) : NOT_REPORTED
      return {
        role: NOT_REPORTED,
        leaderId,
        ineligible: [{ memberId: idOfName(pages.self), reason: 'unhealthy', setting: 'noproc' }],
      }
    }
    const ineligible = nonVoters.map(([name, setting]): Ineligibility => ({
      memberId: idOfName(name),
      reason: 'syncing',
      setting,
    }))
    return { ...wordOf(reign, queue, own, pages), ineligible }
  }

  #earlierThan(page: Taken<GaugePage> | null): Taken<GaugePage> | undefined {
    if (page === null) this.#earlier = []
    else {
      if (page.askedAtMs - (this.#earlier.at(-1)?.askedAtMs ?? -Infinity) >= GAUGE_AGE_MS_MAX / 2)
        this.#earlier.push(page)
      while (page.askedAtMs - (this.#earlier[1]?.askedAtMs ?? Infinity) >= GAUGE_AGE_MS_MAX) this.#earlier.shift()
    }
    return this.#earlier[0]
  }

  /** A group of all nodes that works while a majority of them does, whoever leads it. */
  #metaOf(groupId: string, members: readonly string[], word: Word, gauges: Gauges): GroupDraft {
    const majority = Math.floor(members.length / 2) + 1
    return this.#draftOf(
      { groupId, members, type: 'meta' },
      { ...word, rule: { read: majority, write: majority }, term: gauges.term },
      gauges,
    )
  }

  #draftOf(
    queue: Pick<Queue, 'groupId' | 'type'> & { readonly members: readonly string[] },
    { term, ineligible = [], ...word }: Word,
    gauges: Gauges,
    earlier?: bigint,
  ): GroupDraft {
    const [{ groupId, members, type }, { committed, applied, written }] = [queue, gauges]
    const kind = type === 'stream' || type === 'meta' ? type : 'queue'
    const missing = type === 'classic' || type === 'stream' ? NOT_SUPPORTED : NOT_REPORTED
    const at = (value: bigint): Position => ({ unit: 'entries', lineage: groupId, value })
    const position = (value: bigint | undefined): Measured<Position> => (value === undefined ? missing : at(value))
    return {
      groupId,
      key: [type, JSON.stringify([word, ineligible]), term, committed, applied, written, earlier, members].join(' '),
      make: () => ({
        groupId,
        kind,
        ...word,
        ...this.#kept.ineligible(ineligible),
        members: this.#kept.voters(members, idOfName),
        peers: [],
        fence: term === undefined ? missing : { kind: 'raft-term', value: term },
        // What RabbitMQ calls the last written index is the end of the log, which need not be on the disk yet.
        log: logWith({
          last: position(written),
          committed: position(committed),
          applied: position(applied),
          ...(earlier !== undefined && earlier < (committed ?? 0n) && { committedEarlier: at(earlier) }),
        }),
      }),
    }
  }
}
