/**
 * Judges the progress of one cluster from its members' facts, poll by poll. The findings are added to the
 * observations, so that history replays them. It outlives connections, and so does its evidence.
 */
import {
  GroupFinder,
  isDown,
  type ProgressFinding,
  type GroupFacts,
  type GroupObservation,
  type NodeObservation,
  type ProgressFacts,
} from '../observation'
import { AheadWatch } from './ahead'
import { markGroup, takesWrites, withProgress } from './annotate'
import { CommitFlow } from './commit-flow'
import { ContentsWatch } from './contents'
import { ReplicaWatch, StepWatch } from './replicas'
import { RequestsWatch } from './requests'
import { entryOf, PATIENCE_MS, SAME_SAMPLE_MS, type Sample } from './sample'
import { UnobservedWatch } from './unobserved'
import { WritesWatch, type LastCommit, type WritesVerdict } from './writes'
import { LimitsWatch } from './limits'
import { ResumptionWatch, type Stop } from './resumption'

/** The group id of facts that cover a member as a whole. */
const WHOLE = ''
/** A group that nobody reports for this long is forgotten, unless its writes have stopped. */
const FORGET_AFTER_MS = 120_000
/** The longer rests of an overloaded console must not use up a patience. */
const REST_MS_MAX = 1_500

/** Of one member's reports on one group. */
interface Watches {
  readonly writes: WritesWatch
  readonly resumption: ResumptionWatch
  readonly delivery: StepWatch
  readonly replicas: Map<string, ReplicaWatch>
  /** The last sample, if it showed neither a finding nor an obstacle. */
  quiet?: { readonly facts: GroupFacts; readonly atMs: number } | undefined
}

interface Group {
  readonly lastCommit: LastCommit
  readonly contents: ContentsWatch
  /** By reporter. */
  readonly watches: Map<string, Watches>
  /** The member that last reported to take writes. */
  writerId?: string
  logEnd?: { readonly value: bigint; readonly by: string; readonly atMs: number } | undefined
  seenAtMs: number
}

/** With what the member's requests have shown. */
interface Poll extends Sample {
  readonly unreadSinceMs: number
  readonly stop?: Stop | undefined
}

const stopAmong = (findings: readonly ProgressFinding[]): Stop | undefined =>
  findings.find(({ stops }) => stops === 'all')

const holdsData = ({ kind, purpose }: GroupObservation): boolean =>
  purpose === undefined && kind !== 'watchers' && kind !== 'meta' && kind !== 'controllers' && kind !== 'voters'

export class ProgressTracker {
  readonly #groups = new Map<string, Group>()
  /** By member. */
  readonly #requests = new Map<string, RequestsWatch>()
  readonly #limits = new Map<string, LimitsWatch>()
  readonly #commits = new Map<string, CommitFlow>()
  readonly #finders = new Map<string, GroupFinder>()
  readonly #undecided = new Set<string>()
  readonly #unobserved = new UnobservedWatch()
  readonly #ahead = new AheadWatch()
  readonly #onSuspicion: () => void
  #sweptAtMs = -Infinity

  /** `onSuspicion` is called with each poll that shows what may become a finding. */
  constructor(onSuspicion = (): void => undefined) {
    this.#onSuspicion = onSuspicion
  }

  /** True if a first sample showed work that waits, and another may tell whether it moves. */
  get needsSample(): boolean {
    return this.#undecided.size > 0
  }

  /** Forgets the members that have left. */
  retainOnly(ids: ReadonlySet<string>): void {
    for (const id of this.#requests.keys()) if (!ids.has(id)) this.#forget(id)
  }

  /** Call it with the result of every poll, also a failed one. `restMs` is that of a `Sample`. */
  judge(observation: NodeObservation, facts: ProgressFacts = {}, restMs = 0): NodeObservation {
    this.#undecided.delete(observation.nodeId)
    if (observation.reachability !== 'ok') return this.#unreached(observation)
    const sample: Sample = {
      atMs: observation.atMs,
      restMs: Math.min(restMs, REST_MS_MAX),
      askAgain: () => void this.#undecided.add(observation.nodeId),
      suspect: this.#onSuspicion,
    }
    return this.#unobserved.judge(
      this.#responding(this.#ahead.judge(observation, facts, sample), facts, sample),
      (id) => this.#groups.get(id)?.lastCommit.atMs ?? -Infinity,
    )
  }

  #responding(observation: NodeObservation, facts: ProgressFacts, sample: Sample): NodeObservation {
    const { nodeId, atMs, groups } = observation
    if (Object.keys(facts).length === 0 && !this.#requests.has(nodeId)) return observation
    this.#sweep(atMs)
    const data = groups.filter(holdsData)
    const ownId = facts.groups === undefined && data.length === 1 ? (data[0]?.groupId ?? WHOLE) : WHOLE
    const [requests, isWriter] = [entryOf(this.#requests, nodeId, () => new RequestsWatch()), data.some(takesWrites)]
    const commits = entryOf(this.#commits, nodeId, () => new CommitFlow())
    const failures = requests.judge(facts, sample, isWriter, commits)
    const poll = { ...sample, unreadSinceMs: requests.unreadSinceMs }
    const whole = this.#judgeGroup(ownId, data, nodeId, facts, { ...poll, stop: stopAmong(failures) })
    const ofMember = [...whole.findings, ...failures]
    const limits = entryOf(this.#limits, nodeId, () => new LimitsWatch(this.#onSuspicion)).judge(
      facts.limits,
      atMs,
      isWriter,
      commits,
    )
    const byGroup = facts.groups ?? (ownId === WHOLE ? this.#stoppedGroups(nodeId) : undefined)

    for (const [id, { watches }] of facts.groups ? this.#groups : [])
      if (id !== WHOLE && watches.has(nodeId) && !facts.groups?.has(id)) watches.delete(nodeId)
    const findings = [...ofMember]
    let { committedAtMs, hasObstacle } = whole
    const withFacts = new Uint8Array(groups.length)
    for (const [at] of byGroup ? entryOf(this.#finders, nodeId, () => new GroupFinder()).find(groups, byGroup) : [])
      withFacts[at] = 1
    const marked = groups.map((group, at) => {
      if (!withFacts[at] && ofMember.length === 0 && !whole.isInDoubt) return group
      const [{ groupId }, own] = [group, byGroup?.get(group.groupId)]
      const shared = holdsData(group) ? ofMember : []
      if (own === undefined) {
        return shared.length > 0 || whole.isInDoubt ? markGroup(group, nodeId, shared, whole.isInDoubt) : group
      }
      const verdict = this.#judgeGroup(groupId, [group], nodeId, own, poll, own.ageMs ?? facts.ageMs)
      findings.push(...verdict.findings.map((each) => ({ ...each, groupId })))
      hasObstacle ||= verdict.hasObstacle
      if (holdsData(group) && verdict.committedAtMs !== undefined)
        committedAtMs = Math.max(committedAtMs ?? -Infinity, verdict.committedAtMs)
      const isInDoubt = verdict.isInDoubt || whole.isInDoubt
      return verdict.findings.length + shared.length > 0 || isInDoubt
        ? markGroup(group, nodeId, [...verdict.findings, ...shared], isInDoubt)
        : group
    })
    commits.record(committedAtMs, atMs)
    return withProgress(
      marked.every((group, at) => group === groups[at]) ? observation : { ...observation, groups: marked },
      {
        findings,
        ...(limits.length > 0 && { limits }),
        ...(hasObstacle && { hasObstacle }),
        ...(committedAtMs !== undefined && {
          committedAtMs: committedAtMs === -Infinity ? null : 1_000 * Math.floor(committedAtMs / 1_000),
        }),
      },
    )
  }

  /** While a member's facts about its groups are unread, those whose writes have stopped are judged without any. */
  #stoppedGroups(nodeId: string): ProgressFacts['groups'] {
    const stopped = new Map<string, GroupFacts>()
    for (const [id, { watches }] of this.#groups) if (watches.get(nodeId)?.resumption.isOpen) stopped.set(id, {})
    return stopped.size === 0 ? undefined : stopped
  }

  /** `reports` are the member's reports on the groups that the facts cover. */
  #judgeGroup(
    groupId: string,
    reports: readonly GroupObservation[],
    nodeId: string,
    facts: GroupFacts,
    polled: Poll,
    ageMs = facts.ageMs ?? 0,
  ): WritesVerdict & { readonly committedAtMs: number | undefined } {
    const { askAgain, suspect, restMs } = polled
    const sample = { askAgain, suspect, restMs, atMs: polled.atMs - ageMs }
    const group = entryOf(this.#groups, groupId, (): Group => ({
      lastCommit: { afterMs: -Infinity, atMs: -Infinity },
      contents: new ContentsWatch(),
      watches: new Map<string, Watches>(),
      seenAtMs: polled.atMs,
    }))
    const watches = entryOf(group.watches, nodeId, (): Watches => ({
      writes: new WritesWatch(group.lastCommit),
      resumption: new ResumptionWatch(group.lastCommit),
      delivery: new StepWatch('delivered'),
      replicas: new Map<string, ReplicaWatch>(),
    }))
    const isWriter = reports.some(takesWrites)
    group.seenAtMs = polled.atMs
    if (isWriter) group.writerId = nodeId
    if (facts.logEnd !== undefined) group.logEnd = { value: facts.logEnd, by: nodeId, atMs: polled.atMs }
    else if ((group.logEnd?.by === nodeId && !isWriter) || polled.atMs - (group.logEnd?.atMs ?? 0) > PATIENCE_MS.writes)
      group.logEnd = undefined

    const { writes, resumption, delivery, replicas, quiet } = watches
    const committedAtMs = (): number | undefined =>
      (facts.commits ?? facts.committedAgoMs) === undefined ? undefined : writes.committedAtMs
    // Thousands of groups are fetched less often than their member is polled.
    if (
      quiet?.facts === facts &&
      Math.abs(sample.atMs - quiet.atMs) < SAME_SAMPLE_MS &&
      ageMs > PATIENCE_MS.confirmation
    )
      return { findings: [], hasObstacle: false, isInDoubt: false, committedAtMs: committedAtMs() }

    const verdict = writes.judge(facts, sample, isWriter, ageMs)
    // The driver's own reason to refuse writes explains any that wait or fail.
    const isExplained = reports.length > 0 && reports.every(({ writesRefused }) => writesRefused !== undefined)
    const stop: Stop | undefined = isExplained
      ? { kind: 'refused', sinceMs: polled.atMs }
      : (stopAmong(verdict.findings) ?? polled.stop)
    if (!isWriter && reports.length > 0) resumption.close()
    const stalled = (facts.replicas ?? []).map((replica): ProgressFinding | null => {
      const { memberId = nodeId } = replica
      const finding = entryOf(replicas, memberId, () => new ReplicaWatch()).judge(replica, group.logEnd?.value, sample)
      return finding && memberId !== nodeId ? { ...finding, memberId } : finding
    })
    const findings = [
      ...(isExplained ? [] : verdict.findings),
      isWriter ? resumption.judge(stop, facts, polled.unreadSinceMs) : null,
      writes.judgeStranded(facts, polled.atMs),
      ...stalled,
      group.contents.judge(nodeId, isWriter, facts.contents, sample),
      delivery.judge(facts.delivered, undefined, sample),
    ].filter((each) => each !== null)
    const { hasObstacle, isInDoubt } = verdict
    if (facts.stranded) sample.suspect()
    watches.quiet = findings.length > 0 || hasObstacle || facts.stranded ? undefined : { facts, atMs: sample.atMs }
    return { findings, hasObstacle, isInDoubt, committedAtMs: committedAtMs() }
  }

  /** What stalls a member's writes may also make it miss a poll. The stall stands until another member leads. */
  #unreached(observation: NodeObservation): NodeObservation {
    const { nodeId, atMs, reachability } = observation
    if (isDown(reachability)) this.#forget(nodeId)
    else if (this.#requests.has(nodeId)) this.#unobserved.recordFailure(observation)
    const [group, other] = [...this.#groups.values()].filter(({ writerId }) => writerId !== undefined)
    const held = group?.writerId === nodeId && other === undefined ? group.watches.get(nodeId)?.writes.held(atMs) : []
    const findings = held?.filter(({ stops }) => stops === 'all') ?? []
    return findings.length === 0 ? observation : withProgress(observation, { findings })
  }

  #forget(nodeId: string): void {
    this.#requests.delete(nodeId)
    this.#ahead.forget(nodeId)
    this.#limits.delete(nodeId)
    this.#commits.delete(nodeId)
    this.#finders.delete(nodeId)
    this.#unobserved.forget(nodeId)
    this.#undecided.delete(nodeId)
    for (const group of this.#groups.values()) {
      group.contents.forget(nodeId)
      group.watches.delete(nodeId)
      for (const { replicas } of group.watches.values()) replicas.delete(nodeId)
      if (group.logEnd?.by === nodeId) group.logEnd = undefined
    }
  }

  #sweep(atMs: number): void {
    if (Math.abs(atMs - this.#sweptAtMs) < FORGET_AFTER_MS) return
    this.#sweptAtMs = atMs
    for (const [id, { seenAtMs, watches }] of this.#groups)
      if (Math.abs(atMs - seenAtMs) > FORGET_AFTER_MS && ![...watches.values()].some((each) => each.resumption.isOpen))
        this.#groups.delete(id)
  }
}
