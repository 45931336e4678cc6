/**
 * The groups of one node. The list of queues tells each leader, and the node's gauges tell each term. The two are of different times, and a leader
 * beside the wrong term would show two leaders in one term. So a half that has not caught up with the other is unknown.
 */
import { unknown, type GroupObservation, type Measured, type Position } from '../../../../core/observation'
import { KeptGroups, type GroupDraft } from '../kept-groups'
import { idOfName } from '../membership'
import type { Taken } from '../paced'
import { logWith, NOT_REPORTED } from '../said'
import { gaugesOf, type GaugePage, type Gauges, type Node, type Queue, type QueueList } from './answers'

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
}

/** The last leader and term of a queue that belonged together. */
interface Reign {
  readonly leader: string | null
  readonly term: bigint | undefined
  /** Since when only one of the two has changed. */
  readonly apartSinceMs?: number
  /** When a list came that names the same leader in the new term. A list that began while that leader hung does so wrongly, so it takes one more. */
  readonly namedAgainAtMs?: number
  /** In which term and when this node began to count messages; null if it counts none. */
  readonly counts: { readonly term: bigint | undefined; readonly sinceMs: number } | null
}

type Word = Pick<GroupObservation, 'role' | 'leaderId' | 'followsUnnamed'> & { readonly term: bigint | undefined }

const NOT_MEASURED = unknown('not-measured')

function reignAfter(before: Reign | undefined, { leader }: Queue, { term, messages }: Gauges, { list, gauges, nowMs }: QueuePages): Reign {
  const counts = messages === undefined ? null : (before?.counts ?? { term, sinceMs: before === undefined ? -Infinity : nowMs })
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

function wordOf(reign: Reign, { leader, members, online }: Queue, { term }: Gauges, { self, isListOld, nodes, nowMs }: QueuePages): Word {
  const untold = { role: NOT_MEASURED, leaderId: NOT_MEASURED, term }
  // With a majority that is not whole, the list may only lack the news: it records no new leader while a node hangs.
  const hasNoLeader = !online.includes(self) || (leader === null && (online.length <= members.length / 2 || online.length === members.length))
  if (hasNoLeader) return isListOld ? untold : { role: NOT_REPORTED, leaderId: null, term }
  if (term !== undefined && (term !== reign.term || reign.leader === null)) {
    if (reign.counts === null) return { ...untold, role: 'follower', followsUnnamed: true }
    // Until their own gauges are renewed, the others still name the earlier leader.
    return reign.counts.term === term && nowMs - reign.counts.sinceMs >= GAUGE_AGE_MS_MAX ? { role: 'leader', leaderId: idOfName(self), term } : untold
  }
  if (leader === null || (isListOld && term === undefined) || nodes?.some(({ name, running }) => name === leader && !running) === true) return untold
  return { role: leader === self ? 'leader' : 'follower', leaderId: idOfName(leader), term: leader === reign.leader ? term : undefined }
}

export class QueueGroups {
  readonly #kept = new KeptGroups()
  #reigns = new Map<string, Reign>()
  /** Pages of gauges, oldest first. Only the first may be older than what every member has written since. */
  #earlier: Taken<GaugePage>[] = []
  #last: { readonly of: readonly unknown[]; readonly groups: readonly GroupObservation[] } = { of: [], groups: [] }

  /** The queues that this node is a member of. */
  after(pages: QueuePages): readonly GroupObservation[] {
    const { self, list, isListOld, gauges, nodes } = pages
    const of = [list, isListOld, gauges, nodes?.filter(({ running }) => !running).map(({ name }) => name).join()]
    if (of.every((each, at) => each === this.#last.of[at])) return this.#last.groups
    const earlier = this.#earlierThan(gauges)
    const reigns = new Map<string, Reign>()
    const drafts = list.value.quorum.filter(({ members }) => members.includes(self)).map((queue) => {
      const own = (gauges && gaugesOf(gauges.value, queue)) ?? {}
      const reign = reignAfter(this.#reigns.get(queue.groupId), queue, own, pages)
      reigns.set(queue.groupId, reign)
      const word = wordOf(reign, queue, own, pages)
      return this.#draftOf(queue, word, own, word.role === 'leader' && earlier !== undefined ? gaugesOf(earlier, queue)?.committed : undefined)
    })
    this.#reigns = reigns
    this.#last = { of, groups: this.#kept.after(drafts) }
    return this.#last.groups
  }

  /** Stands for a cluster without quorum queues. No node leads, and with `pause_minority` a majority has to be there. */
  ofNodes(names: readonly string[]): readonly GroupObservation[] {
    const majority = Math.floor(names.length / 2) + 1
    return this.#kept.after([{ groupId: 'nodes', key: names.join(), make: () => ({
      groupId: 'nodes', kind: 'meta', rule: { read: majority, write: majority }, role: 'primary', leaderId: null, fence: unknown('not-supported'),
      members: this.#kept.voters(names, idOfName), log: logWith({}), peers: [],
    }) }])
  }

  #earlierThan(page: Taken<GaugePage> | null): GaugePage | undefined {
    if (page === null) this.#earlier = []
    else {
      if (page.askedAtMs - (this.#earlier.at(-1)?.askedAtMs ?? -Infinity) >= GAUGE_AGE_MS_MAX / 2) this.#earlier.push(page)
      while (page.askedAtMs - (this.#earlier[1]?.askedAtMs ?? Infinity) >= GAUGE_AGE_MS_MAX) this.#earlier.shift()
    }
    return this.#earlier[0]?.value
  }

  #draftOf({ groupId, members }: Queue, { term, ...word }: Word, { committed, applied, written }: Gauges, earlier: bigint | undefined): GroupDraft {
    const at = (value: bigint): Position => ({ unit: 'entries', lineage: groupId, value })
    const position = (value: bigint | undefined): Measured<Position> => (value === undefined ? NOT_REPORTED : at(value))
    return {
      groupId, key: [JSON.stringify(word), term, committed, applied, written, earlier, members].join(' '),
      make: () => ({
        groupId, kind: 'queue', ...word, fence: term === undefined ? NOT_REPORTED : { kind: 'raft-term', value: term }, members: this.#kept.voters(members, idOfName), peers: [],
        // What RabbitMQ calls the last written index is the end of the log, which need not be on the disk yet.
        log: logWith({ last: position(written), committed: position(committed), applied: position(applied), ...(earlier !== undefined && earlier < (committed ?? 0n) && { committedEarlier: at(earlier) }) }),
      }),
    }
  }
}
