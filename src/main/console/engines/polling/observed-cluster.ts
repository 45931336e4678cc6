/** An externally run cluster. Each member is polled separately, and each observation is published as it arrives. */
import { setTimeout as sleep } from 'node:timers/promises'
import { takesAddressMap, type Target } from '#contract/engines'
import { diff, joined, localize, t, textOf, type Text } from '#core/base'
import {
  redactObservation,
  unreachableObservation,
  UNTESTED_SUFFIX,
  type ClusterMoment,
  type ExpectedMember,
  type NodeObservation,
  type ProgressFacts,
  type Reading,
} from '#core/observation'
import { DEFAULT_THRESHOLDS } from '#core/observe'
import { JoinWatch, ProgressTracker } from '#core/progress'
import { withPodManager } from '../managers/pod-marks'
import { createOverloadTimeouts, discountingOwnLoad } from './console-load'
import { isDialable, sanitizePollResult } from './sanitize'
import type { ObservationIdentity, ConnectionConfig, MemberResponse, PollResult, Engine, MemberClient } from '../engine'
import { DISCOVERY_ROUNDS_MAX, FIRST_POLL_TIMEOUT_MS, HINT_RETRY_MS, MEMBERS_MAX } from '../limits'
import {
  applyMembershipReport,
  applyBootstrapResponse,
  canonicalEndpoint,
  endpointId,
  expectedMembersOf,
  knownMembersOf,
  memberListKey,
  findMemberByAddress,
  newMembership,
  pollTargetsOf,
  RACK_NOTE,
  withoutMember,
  withOutsider,
  type MembershipReport,
  type Membership,
  type PollTarget,
} from './membership'
import type { TlsMaterial } from '../connection/tls'
import { pathOf, type PodReference, type Tunnels } from '../ports'
import type { ApiClient } from '#main/kubernetes'
import { namesPod, podAtEndpoint } from '../connection/pod-addresses'
import { mappedEndpoint } from '../connection/address-map'
import { connectMember } from '../connection/tunnel'
import { destinationOf } from '../connection/transport'
import { untrustedHostError, notRelayedError, connectionError, type ConnectionError } from '../connection/errors'
import { extendAllowlist, isHostAllowed, tlsAuthenticatesMembers } from './password-allowlist'
import { hasSeceded, mayHaveSeceded, prevailingReports, showsWorkingCluster, type FirstReport } from './other-cluster'
import { locationFromTags } from './observation-builders'
import { PollTimeout } from './poll-timeout'
import { QuickPolls } from './quick-polls'
import { Reach } from './reach'

export interface ObservedClusterOptions {
  readonly clusterId: string
  readonly engine: Engine
  readonly target: Target
  readonly tls: TlsMaterial | null
  /** The tunnels to the members; null for direct connections. */
  readonly tunnels: Tunnels | null
  /** The error that prevents polling; null if there is none. */
  readonly withheld: ConnectionError | null
  readonly membership?: Membership
  readonly nowMs: () => number
  readonly isStarved?: () => boolean
  readonly pace?: ConnectionConfig['pace']
  readonly onSuspicion?: () => void
  /** In place of the learnt timeout. */
  readonly timeoutMs?: number
  /** Called with the result of each poll, before its progress is judged. */
  readonly onPoll?: (observation: NodeObservation, facts: ProgressFacts | undefined) => void
  readonly onObservation?: (observation: NodeObservation) => void
  readonly onMembership?: (membership: Membership) => void
}

/**
 * The pauses of a first look between its samples. Most waits end within milliseconds, so the first is short. The last
 * two are for facts that are fetched in the background, and so are older than their poll.
 */
const SAMPLE_PAUSES_MS = [120, 400, 600, 600, 1_400, 1_000, 2_000]

const buildRoster = (membership: Membership, { forgetsMembers }: Engine) => ({
  expected: expectedMembersOf(membership, forgetsMembers),
  targets: pollTargetsOf(membership),
  known: knownMembersOf(membership),
})
type Roster = ReturnType<typeof buildRoster>

/** A stored member may have replicated, unless it is known not to have, or has never responded. */
function joinWatchOf({ members, newcomers = [], unreached = [] }: Membership): JoinWatch {
  const established = members.map(({ id }) => id).filter((id) => !newcomers.includes(id) && !unreached.includes(id))
  return new JoinWatch({ established, newcomers })
}

export class ObservedCluster {
  readonly #options: ObservedClusterOptions
  readonly #clients = new Map<string, MemberClient & { readonly isTrusted: boolean }>()
  readonly #underLoad = createOverloadTimeouts()
  readonly #inFlight = new Map<string, Promise<NodeObservation>>()
  readonly #latest = new Map<string, NodeObservation>()
  /** By member: the fields of its last response other than the observation. */
  readonly #responseMetadata = new Map<
    string,
    Pick<
      MemberResponse,
      | 'members'
      | 'hints'
      | 'pendingUpdate'
      | 'label'
      | 'repeatsMembers'
      | 'membersVersion'
      | 'canaryGroupId'
      | 'relayed'
      | 'sees'
      | 'certainHints'
    >
  >()
  /** By member: its last membership report, if that changed nothing. An identical report can be skipped. */
  readonly #unchangedReports = new Map<string, MembershipReport>()
  readonly #refusedHints = new Map<string, NodeObservation>()
  /** The hints at which a replica certainly runs, but that lead nowhere from here. */
  readonly #unreachedHints = new Set<string>()
  /** The given endpoints that refused their last connection. */
  readonly #closedPorts = new Set<string>()
  /** The given endpoints whose servers have replied that they wait to join a cluster, or are silent as if they did. */
  readonly #unjoined = new Map<string, 'replied' | 'silent'>()
  /** When each hinted endpoint was last tried. */
  readonly #hintTriedAtMs = new Map<string, number>()
  /** The `moreToTell` promises already awaited. An unreachable member still has its last one. */
  readonly #awaited = new WeakSet<Promise<void>>()
  /** By endpoint. */
  readonly #timeouts = new Map<string, PollTimeout>()
  #progress: ProgressTracker
  #joins: JoinWatch
  readonly #quick: QuickPolls
  readonly #reach: Reach
  #membership: Membership
  /** Derived from the membership and cached: every response needs it, and it rarely changes. */
  #roster: Roster
  /** What the endpoints report in one round of a first look; null at other times. */
  #firstReports: FirstReport[] | null = null
  /** A member has turned a poll away, and the others may not have named it as their leader yet. */
  #hasUnconfirmedRejection = false
  #suspectedAtMs: number | null = null
  #isDiscovering = false
  /** The endpoints that have passed the connection test, until their first poll. */
  #tested = new Set<string>()
  #closed = false

  constructor(options: ObservedClusterOptions) {
    this.#options = options
    this.#progress = new ProgressTracker(() => this.#suspect())
    this.#quick = new QuickPolls({
      latest: this.#latest,
      poll: (nodeId) => this.#pollQuickly(nodeId),
      intervalMsMin: options.engine.intervalMsMin ?? 0,
      isDiscovering: () => this.#isDiscovering,
    })
    this.#membership = options.membership ?? newMembership(options.target.endpoints)
    this.#roster = buildRoster(this.#membership, options.engine)
    this.#reach = new Reach(options.target, this.#membership)
    this.#joins = joinWatchOf(this.#membership)
  }

  get tls(): TlsMaterial | null {
    return this.#options.tls
  }

  get membership(): Membership {
    return this.#membership
  }

  get expected(): readonly ExpectedMember[] {
    return this.#roster.expected
  }

  /** True once each member has responded, or its poll has failed. */
  get isPolled(): boolean {
    return this.expected.every(({ id }) => this.#latest.has(id))
  }

  /** True if the last poll of each member has failed. */
  get isUnreachable(): boolean {
    return this.#latest.size > 0 && [...this.#latest.values()].every(({ reachability }) => reachability !== 'ok')
  }

  /** The engine's name, with its version once a member has reported it. */
  get engine(): string {
    const { name } = this.#options.engine
    if (this.#membership.untested) return this.#membership.untested.name + UNTESTED_SUFFIX
    for (const { label } of this.#responseMetadata.values()) if (label !== undefined) return label
    for (const { version } of this.#latest.values()) if (typeof version === 'string') return `${name} ${version}`
    return name
  }

  /** Undefined unless several groups accept writes. */
  get canaryGroupId(): string | undefined {
    return [...this.#responseMetadata].find(
      ([id, { canaryGroupId }]) => canaryGroupId !== undefined && this.#latest.get(id)?.reachability === 'ok',
    )?.[1].canaryGroupId
  }

  /**
   * Returns the settings for a connection outside of polling; the caller closes its tunnel. Returns null if the member
   * may not receive the password.
   */
  connectionConfigFor(endpoint: string, auth = this.#options.target.auth): ConnectionConfig | null {
    const {
      tls,
      tunnels,
      target: { options },
    } = this.#options
    return this.#mayReceivePassword(auth, endpoint)
      ? { tls, auth, options, tunnel: tunnels?.open(destinationOf(endpoint)) ?? null, ...(tunnels && { tunnels }) }
      : null
  }

  /** How its members are reached, with the passwords. */
  get access(): Pick<ObservedClusterOptions, 'tls' | 'tunnels' | 'target'> & Pick<ConnectionConfig, 'trust'> {
    return this.#options
  }

  /** Returns the pod of a member behind port-forward, whether it responds or not. Null if none is known. */
  podOf(nodeId: string): PodReference | null {
    return podAtEndpoint(this.#options.tunnels, this.expected.find(({ id }) => id === nodeId)?.endpoint ?? '')
  }

  /** Of the Kubernetes cluster that its pods are in. */
  get apiClient(): ApiClient | undefined {
    return this.#options.tunnels?.scope?.cluster.client
  }

  /** Where pods are looked up; null without port-forward, or until the kubeconfig is read. */
  get podScope(): { readonly context: string; readonly namespace: string; readonly isListed: boolean } | null {
    const scope = this.#options.tunnels?.scope
    if (!scope) return null
    const { isLoaded, failure } = scope.cluster.namespace(scope.defaultNamespace).pods
    return { context: scope.context, namespace: scope.defaultNamespace, isListed: isLoaded && failure === null }
  }

  moment(): ClusterMoment {
    const expected = this.expected
    const observations = expected.map((member) => this.#latest.get(member.id)).filter((each) => each !== undefined)
    return { clusterId: this.#options.clusterId, atMs: this.#options.nowMs(), expected, observations }
  }

  /** Call it before each regular round. From then on, the cluster is also polled between them during a failover. */
  onRegularRound(): void {
    this.#quick.onRegularRound()
  }

  /** Runs one polling round. A poll that is still in flight is awaited, not repeated. */
  async observeAll(): Promise<readonly NodeObservation[]> {
    if (this.#isReplaced()) this.#startOver()
    return this.#membership.members.length === 0 && this.#firstReports === null
      ? this.#observeFirst()
      : this.#observeRound()
  }

  /** True if a cluster that never worked was set up again: another cluster responds wherever a member did. */
  #isReplaced(): boolean {
    if (!this.#membership.isUnformed) return false
    const ids = Object.values(this.#membership.answeredAt)
    return (
      ids.length > 0 &&
      ids.every((id) => this.#latest.get(id)?.isOtherCluster) &&
      [...this.#latest.values()].every(({ reachability }) => reachability !== 'ok')
    )
  }

  #startOver(): void {
    this.#setMembership(newMembership(this.#membership.given))
  }

  async #observeRound(): Promise<readonly NodeObservation[]> {
    if (this.#closed) return []
    const targets = [...this.#roster.targets, ...this.#dueHints()]
    this.#closeUnusedClients(targets)
    const { known } = this.#roster
    const reported = await Promise.all(targets.map((target) => this.#observe(target)))
    reported.push(...(await Promise.all(this.#targetsWithStaleLists(known).map((target) => this.#observe(target)))))
    const byNode = new Map(reported.map((observation) => [observation.nodeId, observation]))
    return this.expected.map((member) => byNode.get(member.id)).filter((each) => each !== undefined)
  }

  /** For a clock that was set: earlier samples would fake a stall, or hide one. */
  forgetProgress(): void {
    this.#progress = new ProgressTracker(() => this.#suspect())
    this.#joins = joinWatchOf(this.#membership)
  }

  /** When a poll last showed what becomes a finding if it lasts. */
  get suspectedAtMs(): number | null {
    return this.#suspectedAtMs
  }

  #suspect(): void {
    this.#suspectedAtMs = this.#options.nowMs()
    this.#options.onSuspicion?.()
  }

  /** Polls every member that can be found. Takes further samples while work waits that has not been seen to move. */
  async discover(testedEndpoints: readonly string[] = []): Promise<void> {
    this.#tested = new Set(testedEndpoints)
    this.#isDiscovering = true
    await this.#findMembers().finally(() => (this.#isDiscovering = false))
    if (this.#hasUnconfirmedRejection) await this.observeAll()
    for (const pauseMs of SAMPLE_PAUSES_MS) {
      if (this.#closed || !(this.#joins.takeUndecided() || this.#progress.needsSample)) return
      await sleep(pauseMs)
      await this.observeAll()
    }
  }

  /**
   * Runs rounds until every reported member has been polled. Each round polls all members, so that the observations are
   * from the same time.
   */
  async #findMembers(): Promise<void> {
    const isFirstLook = this.#membership.members.length === 0
    for (let round = 0; round < DISCOVERY_ROUNDS_MAX && !this.#closed; round += 1) {
      const before = this.#roster.targets
      const failedBefore = this.#refusedHints.size + this.#unreachedHints.size
      await (isFirstLook ? this.#observeFirst() : this.observeAll())
      const awaited = [...this.#responseMetadata.values()]
        .flatMap(({ pendingUpdate }) => pendingUpdate ?? [])
        .filter((each) => !this.#awaited.has(each))
      for (const each of awaited) this.#awaited.add(each)
      await Promise.all(awaited)
      // Without an agreed member list, a member's report about its peers depends on which members are known.
      const hasChanged =
        awaited.length > 0 ||
        this.#refusedHints.size + this.#unreachedHints.size > failedBefore ||
        (this.#options.engine.forgetsMembers === true && this.#roster.targets !== before)
      if (
        !hasChanged &&
        this.#dueHints().length === 0 &&
        this.expected.every(({ id, endpoint }) => this.#latest.get(id)?.source.endpoint === endpoint)
      )
        return
    }
  }

  /** The first response defines the cluster. If most endpoints serve another, that one takes its place. */
  async #observeFirst(): Promise<readonly NodeObservation[]> {
    const reports = (this.#firstReports ??= [])
    const observations = await this.#observeRound().finally(() => (this.#firstReports = null))
    const { forgetsMembers = false } = this.#options.engine
    const prevailing = prevailingReports(reports, forgetsMembers)
    if (prevailing.length === reports.length) return this.#keepUnjoined() ? this.#observeRound() : observations
    if (!prevailing.some(({ memberId }) => this.#roster.known.some(({ id }) => id === memberId))) {
      this.#startOver()
      const fresh: Membership = { ...this.#membership, isUnformed: true }
      this.#setMembership(prevailing.reduce((all, each) => applyMembershipReport(all, each, forgetsMembers), fresh))
      // A list of one confirms itself, so the members that may confirm the prevailing list are polled first.
      const loyal = this.#roster.targets.filter(
        (target) => !reports.some((each) => each.endpoint === target.endpoint && !prevailing.includes(each)),
      )
      await Promise.all(loyal.map((target) => this.#observe(target)))
    }
    for (const { endpoint, clusterId } of reports)
      if (clusterId !== this.#membership.engineClusterId) this.#setMembership(withOutsider(this.#membership, endpoint))
    this.#keepUnjoined()
    // A member that has seceded shows only against the others, once they have responded.
    return this.#observeRound()
  }

  /**
   * A given endpoint that matches no member may be another name of one, and is not shown. It is no such name if its
   * server says that it waits to join, or if the only member has responded elsewhere. A silent server may be a hung
   * proxy, so it counts only if each member has responded at another given endpoint. Returns true if it has found any.
   */
  #keepUnjoined(): boolean {
    const before = this.#membership
    const [sole, another] = before.members
    if (sole === undefined || this.#options.engine.forgetsMembers) return false
    const haveAllResponded = before.members.every(({ id }) => Object.values(before.answeredAt).includes(id))
    const isOutside = (endpoint: string): boolean =>
      this.#unjoined.get(endpoint) === 'replied' ||
      (haveAllResponded && (another === undefined || this.#unjoined.has(endpoint)))
    const unjoined = this.#roster.targets.filter(({ memberId, endpoint }) => memberId === null && isOutside(endpoint))
    this.#setMembership(unjoined.reduce((all, { endpoint }) => withOutsider(all, endpoint), before))
    return this.#membership !== before
  }

  /**
   * Removes a member and returns null. If a reachable member (itself included) still lists it, removes nothing and
   * returns that member's name.
   */
  forget(nodeId: string): string | null {
    const blockingMember = [...this.#latest.values()].find(
      (each) =>
        each.reachability === 'ok' &&
        (each.nodeId === nodeId || this.#responseMetadata.get(each.nodeId)?.members?.some(({ id }) => id === nodeId)),
    )
    if (blockingMember === undefined) this.#setMembership(withoutMember(this.#membership, nodeId))
    return blockingMember?.name ?? null
  }

  close(): void {
    this.#closed = true
    this.#quick.close()
    for (const member of this.#clients.values()) member.close()
    this.#clients.clear()
  }

  /**
   * Returns the members that reported a cached member list and must read it again. A cached list counts only if it
   * equals a freshly read one. Otherwise a change would be missed, or would look like a disagreement between members.
   */
  #targetsWithStaleLists(knownBefore: Roster['known']): readonly PollTarget[] {
    const responding = this.#roster.targets.filter(
      ({ nodeId }) => this.#latest.get(nodeId)?.reachability === 'ok' && this.#responseMetadata.get(nodeId)?.members,
    )
    const repeating = responding.filter(({ nodeId }) => this.#responseMetadata.get(nodeId)?.repeatsMembers)
    if (this.#closed || repeating.length === 0) return []
    const lists = new Set(
      responding
        .map(({ nodeId }) => this.#responseMetadata.get(nodeId))
        .map((reported) => `${reported?.membersVersion ?? ''} ${memberListKey(reported?.members ?? [])}`),
    )
    if (knownBefore === this.#roster.known && lists.size === 1 && repeating.length < responding.length) return []
    this.#roster = { ...this.#roster, known: [...this.#roster.known] }
    return repeating
  }

  #dueHints(): PollTarget[] {
    const hinted = new Set(
      [...this.#responseMetadata.values()].flatMap(({ hints = [] }) => hints).slice(0, MEMBERS_MAX),
    )
    for (const known of [this.#hintTriedAtMs, this.#refusedHints, this.#unreachedHints])
      for (const endpoint of known.keys()) if (!hinted.has(endpoint)) known.delete(endpoint)
    const isNew = (endpoint: string): boolean =>
      findMemberByAddress(this.#roster.known, endpoint) === undefined &&
      !this.#membership.given.map(canonicalEndpoint).includes(canonicalEndpoint(endpoint))
    const isDue = (endpoint: string): boolean =>
      this.#inFlight.has(endpointId(endpoint)) ||
      Math.abs(this.#options.nowMs() - (this.#hintTriedAtMs.get(endpoint) ?? -Infinity)) >= HINT_RETRY_MS
    return [...hinted]
      .filter((endpoint) => isNew(endpoint) && isDue(endpoint) && isDialable(endpoint))
      .map((endpoint) => ({ nodeId: endpointId(endpoint), name: endpoint, endpoint, memberId: null }))
  }

  #pollQuickly(nodeId: string): boolean {
    const target = this.#roster.targets.find((each) => each.nodeId === nodeId)
    if (this.#inFlight.has(nodeId)) return false
    // A poll that throws does so again in the next regular round, which logs it.
    if (target !== undefined) this.#observe(target).catch(() => undefined)
    return true
  }

  #observe(target: PollTarget): Promise<NodeObservation> {
    this.#quick.requirePublishing(target.nodeId)
    const running = this.#inFlight.get(target.nodeId)
    if (running !== undefined) {
      this.#renewTimeout(target.nodeId)
      return running
    }
    const pending = this.#poll(target).finally(() => this.#inFlight.delete(target.nodeId))
    this.#inFlight.set(target.nodeId, pending)
    return pending
  }

  /** Under load a poll may wait until the last timeout is stale, which would end the member's alerts. */
  #renewTimeout(nodeId: string): void {
    const [last, atMs] = [this.#latest.get(nodeId), this.#options.nowMs()]
    if (
      !this.#closed &&
      (last?.reachability === 'timeout' || last?.isOutOfReach) &&
      atMs - last.atMs > DEFAULT_THRESHOLDS.staleAfterMs
    )
      this.#publish({ ...last, atMs })
  }

  #publish(observation: NodeObservation): void {
    this.#latest.set(observation.nodeId, observation)
    this.#options.onObservation?.(observation)
    if (observation.reachability === 'ok') this.#rememberProduct(observation)
  }

  /** A cluster stays untested until every member responds as the engine itself, as after a migration. */
  #rememberProduct({ untested }: NodeObservation): void {
    if (untested?.name === this.#membership.untested?.name) return
    const { untested: stored, ...membership } = this.#membership
    const mayRunStored = ({ id }: ExpectedMember): boolean => {
      const latest = this.#latest.get(id)
      return latest?.reachability !== 'ok' || latest.untested?.name === stored?.name
    }
    if (!stored || !this.expected.some(mayRunStored))
      this.#setMembership({ ...membership, ...(untested && { untested }) })
  }

  /** Call it as a poll starts, since another member's response may end the quiet. */
  #restBefore({ nodeId }: PollTarget): number {
    const [pace, last] = [this.#options.pace?.(), this.#latest.get(nodeId)]
    if (!pace?.restMs || last === undefined) return 0
    return Math.max(0, Math.min(pace.restMs, this.#options.nowMs() - last.atMs - pace.intervalMs))
  }

  async #poll(target: PollTarget): Promise<NodeObservation> {
    const [learnt, fromMs] = [this.#timeoutOf(target.endpoint), performance.now()]
    const usualMs = this.#tested.delete(target.endpoint) ? FIRST_POLL_TIMEOUT_MS : learnt.ms
    const { withheld, isStarved, timeoutMs = this.#underLoad(usualMs, isStarved?.()) } = this.#options
    const restMs = this.#restBefore(target)
    if (target.memberId === null) this.#hintTriedAtMs.set(target.endpoint, this.#options.nowMs())
    const { outcome, isEvidence } = await discountingOwnLoad(
      timeoutMs,
      async () =>
        withheld === null
          ? this.#quick.time(target.nodeId, () => this.#pollEndpoint(target, timeoutMs))
          : { ok: false, connectionError: withheld },
      isStarved,
    )
    const ending = outcome.ok ? 'ok' : outcome.connectionError.reachability === 'timeout' ? 'timeout' : 'failed'
    const isSuspected = learnt.record(fromMs, performance.now(), ending)
    const own = this.#withReach(
      target,
      outcome,
      this.#observationOf(outcome.ok ? target : this.#resolveTarget(target), outcome),
    )
    this.#storeUnreached()
    const reported = isSuspected ? { ...own, isSuspected } : own
    const pod = podAtEndpoint(this.#options.tunnels, target.endpoint)
    if (pod !== null && reported.reachability === 'ok') this.#preferPodName(target.endpoint, reported.nodeId, pod)
    const polled = withPodManager(
      pod?.location.host ? { ...reported, location: { ...reported.location, ...pod.location } } : reported,
      pod,
    )
    // An unidentified endpoint that does not respond counts as a member only while no member is known.
    const counts = this.expected.some((member) => member.id === polled.nodeId)
    if (!counts && polled.reachability === 'auth-failed') this.#refusedHints.set(target.endpoint, polled)
    else this.#refusedHints.delete(target.endpoint)
    if (outcome.ok || !outcome.connectionError.isUnjoined) this.#unjoined.delete(target.endpoint)
    else if (this.#membership.given.includes(target.endpoint))
      this.#unjoined.set(target.endpoint, polled.reachability === 'timeout' ? 'silent' : 'replied')
    if (polled.reachability !== 'refused') this.#closedPorts.delete(target.endpoint)
    else if (this.#membership.given.includes(target.endpoint)) this.#closedPorts.add(target.endpoint)
    if (this.#closed || !counts || !isEvidence) return polled
    const facts = outcome.ok ? outcome.response.progress : undefined
    this.#options.onPoll?.(polled, facts)
    const observation = redactObservation(this.#joins.judge(this.#progress.judge(polled, facts, restMs), facts))
    this.#storeNewcomers()
    this.#quick.receive(observation, () => this.#publish(observation))
    return observation
  }

  /** Adds what is known about the announced addresses that the console has never reached. */
  #withReach(target: PollTarget, outcome: PollResult, observation: NodeObservation): NodeObservation {
    const { endpoint, nodeId } = target
    if (!takesAddressMap(this.#options.target)) return observation
    this.#unreachedHints.delete(endpoint)
    if (outcome.ok) {
      if (observation.reachability === 'ok') this.#reach.onResponse(endpoint, outcome.response)
      const unreachedPeers = outcome.response.certainHints?.filter((each) => this.#unreachedHints.has(each))
      return unreachedPeers?.length ? { ...observation, unreachedPeers } : observation
    }
    const { code, reachability } = outcome.connectionError
    const isCertain = [...this.#responseMetadata.values()].some(({ certainHints }) => certainHints?.includes(endpoint))
    if (isCertain && code === 'unreachable' && reachability !== 'refused') this.#unreachedHints.add(endpoint)
    const membership = this.#membership
    if (!this.#reach.onFailure(target, membership, observation.atMs)) return observation
    const published = this.#reach.publishedPortOf(nodeId, membership)
    if (published !== undefined)
      this.#setMembership({ ...membership, answeredAt: { ...membership.answeredAt, [published]: nodeId } })
    const peers = [...this.#latest.values()]
      .filter((each) => each.reachability === 'ok')
      .map((each) => ({ observation: each, sees: this.#responseMetadata.get(each.nodeId)?.sees }))
    const isWatcher =
      code === 'unreachable' &&
      membership.members.some((each) => each.id === nodeId && this.#options.engine.isWatcher?.(each))
    return {
      ...observation,
      ...(isWatcher && { isWatcher }),
      ...this.#reach.judge(observation, outcome.connectionError, membership, peers),
    }
  }

  /** The roster stays as it is, since a new one makes every member read its member list again. */
  #storeUnreached(): void {
    const { unreached } = this.#reach
    if (this.#closed || unreached.join() === (this.#membership.unreached ?? []).join()) return
    this.#membership = { ...this.#membership, unreached }
    this.#options.onMembership?.(this.#membership)
  }

  #storeNewcomers(): void {
    const { newcomers } = this.#joins
    if (newcomers.join() === (this.#membership.newcomers ?? []).join()) return
    this.#membership = { ...this.#membership, newcomers }
    this.#options.onMembership?.(this.#membership)
  }

  /**
   * A given service or IP address may lead to another pod later. If the member that responded there has an address of
   * its own, it is polled at that from now on.
   */
  #preferPodName(endpoint: string, memberId: string, pod: PodReference): void {
    const { members, answeredAt } = this.#membership
    if (answeredAt[endpoint] !== memberId || namesPod(endpoint, pod)) return
    const [own = ''] = members.find(({ id }) => id === memberId)?.addresses ?? []
    if (own !== endpoint && podAtEndpoint(this.#options.tunnels, own)?.uid === pod.uid)
      this.#setMembership(applyBootstrapResponse(this.#membership, { endpoint, clusterId: null, members }))
  }

  /** The servers that a member lists, but that cannot become members because they refuse the login. */
  get refusedHints(): readonly NodeObservation[] {
    return [...this.#refusedHints.values()]
  }

  #timeoutOf(endpoint: string): PollTimeout {
    const timeout = this.#timeouts.get(endpoint) ?? new PollTimeout()
    this.#timeouts.set(endpoint, timeout)
    return timeout
  }

  /** While the poll of an unidentified endpoint was failing, another member may have reported whose endpoint it is. */
  #resolveTarget(target: PollTarget): PollTarget {
    if (target.memberId !== null) return target
    return this.#roster.targets.find((each) => each.endpoint === target.endpoint) ?? target
  }

  async #pollEndpoint(target: PollTarget, timeoutMs: number): Promise<PollResult> {
    if (target.endpoint === '') {
      const relayed = await this.#relayedResultFor(target)
      if (relayed !== undefined) return relayed
      const unclaimed: Text[] = this.#roster.targets.flatMap(({ memberId, endpoint }) =>
        memberId === null ? [endpoint] : [],
      )
      return {
        ok: false,
        connectionError: connectionError(
          'unreachable',
          this.#areUnaddressedMembersDown() ? 'refused' : 'unknown',
          'dns',
          t`${target.name} does not advertise a client address.`,
          unclaimed.length > 0
            ? t`This member’s address may be ${unclaimed.reduce((others, each) => t`${others} or ${each}`)}, but no member has responded there.`
            : t`The member may be down, or may not have joined yet. If it has an address, add it to the cluster’s addresses.`,
        ),
      }
    }
    const member = this.#clientFor(target.endpoint)
    const outcome = await member.poll(timeoutMs, this.#roster.known)
    return member.isTrusted || outcome.ok || outcome.connectionError.step !== 'auth'
      ? outcome
      : { ok: false, connectionError: untrustedHostError(target.endpoint) }
  }

  /** Waits for the polls of this round, until one of them reports on the member. Undefined if no member relays. */
  async #relayedResultFor({ nodeId, name }: PollTarget): Promise<PollResult | undefined> {
    const relayedBy = (reporterId: string) => this.#responseMetadata.get(reporterId)?.relayed
    const results = this.#roster.targets
      .filter((each) => relayedBy(each.nodeId) !== undefined && each.endpoint !== '')
      .map(async (reporter) => {
        const { reachability } = await this.#observe(reporter)
        const result = reachability === 'ok' ? relayedBy(reporter.nodeId)?.get(nodeId) : undefined
        if (result === undefined) throw new Error(`${reporter.name} does not report on it`)
        return sanitizePollResult(reporter.endpoint, this.#options.engine, result)
      })
    if (results.length === 0) return undefined
    return Promise.any(results).catch((): PollResult => ({ ok: false, connectionError: notRelayedError(name) }))
  }

  #observationOf(target: PollTarget, outcome: PollResult): NodeObservation {
    const about: ObservationIdentity = {
      clusterId: this.#options.clusterId,
      nodeId: target.nodeId,
      name: target.name,
      atMs: this.#options.nowMs(),
      source: { endpoint: target.endpoint, path: pathOf(this.#options.target) },
    }
    if (!outcome.ok) {
      const { lacksSecret, isUnpolled, unreachedHost, relative, isOwnLimit, rejectsClients } = outcome.connectionError
      const message = textOf(outcome.connectionError, 'message')
      const { reachability, hint } =
        outcome.connectionError.reachability === 'refused' && this.#runsBehindClosedPort(target.nodeId)
          ? {
              reachability: 'unknown' as const,
              hint: t`The other members report this member as running. Open its port, specify its address, or connect through an SSH host.`,
            }
          : { reachability: outcome.connectionError.reachability, hint: textOf(outcome.connectionError, 'hint') }
      const { members, untested } = this.#membership
      const clientAddress = this.#latest.get(target.nodeId)?.clientAddress
      return {
        ...unreachableObservation(about, reachability, joined(message, hint)),
        ...(clientAddress !== undefined && { clientAddress }),
        ...locationFromTags({ rack: this.#roster.known.find(({ id }) => id === target.nodeId)?.notes?.[RACK_NOTE] }),
        ...(lacksSecret && { lacksSecret }),
        ...(outcome.connectionError.isOtherCluster && { isOtherCluster: true }),
        ...(isOwnLimit && !rejectsClients && { isOwnLimit }),
        ...(outcome.connectionError.isUnjoined &&
          outcome.connectionError.reachability === 'unknown' && { isUnjoined: true }),
        ...(isUnpolled && { isUnpolled }),
        ...(untested ? { untested } : relative !== undefined && { relative }),
        ...outcome.connectionError.intent,
        ...(this.#rejectsClients(target.nodeId, outcome.connectionError) && {
          progress: {
            ...localize({ rejectsClients: message }),
            ...(outcome.connectionError.hasInvalidCertificate && { hasInvalidCertificate: true }),
          },
        }),
        ...(unreachedHost !== undefined && { unreachedHost }),
        ...(members.length === 0 && !untested && { isUnidentified: true }),
      }
    }
    const { clusterId, memberId, report, allowedEndpoints, replaces = [], ...reported } = outcome.response
    const own = this.#membership.engineClusterId
    const isWorking = showsWorkingCluster(report)
    if (clusterId !== null && memberId !== null && reported.members !== null && !reported.namesSome)
      this.#firstReports?.push({ endpoint: target.endpoint, clusterId, memberId, members: reported.members, isWorking })
    const hasOtherId = own !== null && clusterId !== null && own !== clusterId
    // The address of a member that was removed may serve another cluster by now, and is not shown again.
    if (hasOtherId && target.memberId === null && (this.#membership.isUnformed || this.#options.engine.forgetsMembers))
      this.#setMembership(withOutsider(this.#membership, target.endpoint))
    // Nothing of its report is passed on, so it adds to no quorum, and no route or plan can choose it.
    const isOtherCluster = hasOtherId || hasSeceded(target.nodeId, outcome.response, this.#latest)
    if (isOtherCluster || mayHaveSeceded(outcome.response, this.expected, this.#latest)) {
      const why = hasOtherId ? t`${clusterId}, not ${own}` : t`it is the leader of a separate group`
      const reason = t`${target.endpoint} belongs to another cluster (${why}). If that is intended, detach the cluster and attach it again.`
      return { ...unreachableObservation(about, 'unknown', reason), ...(isOtherCluster && { isOtherCluster }) }
    }
    if (clusterId !== null) this.#noteFormation(isWorking)
    if (memberId === null) {
      this.#setMembership(
        applyBootstrapResponse(this.#membership, { endpoint: target.endpoint, clusterId, members: reported.members }),
      )
      if (reported.pendingUpdate !== undefined)
        this.#responseMetadata.set(target.nodeId, { members: null, pendingUpdate: reported.pendingUpdate })
      const { members, given } = this.#membership
      const isUnidentified = members.length === 0 && given.length === 1 && !report.untested
      return { ...report, ...about, ...(isUnidentified && { isUnidentified }) }
    }
    if (this.#membership.removed.includes(memberId)) {
      return unreachableObservation(
        about,
        'unknown',
        t`${target.endpoint} identifies itself as ${memberId}, which was removed from the cluster.`,
      )
    }
    this.#responseMetadata.set(memberId, reported)
    if (allowedEndpoints !== undefined)
      this.#setMembership(extendAllowlist(this.#membership, target.endpoint, allowedEndpoints))
    this.#applyReport({
      endpoint: target.endpoint,
      clusterId,
      memberId,
      members: reported.members,
      isListAgreed: reported.isListAgreed,
      dropsNobody: reported.namesSome ?? this.#options.engine.forgetsMembers,
    })
    for (const { id } of this.#membership.members)
      if (id !== memberId && replaces.includes(id) && !this.#respondsElsewhere(id, target.endpoint))
        this.#setMembership(withoutMember(this.#membership, id))
    if (target.memberId !== null && target.memberId !== memberId) {
      return unreachableObservation(
        about,
        'unknown',
        t`${target.endpoint} identifies itself as another member (${memberId}). Its advertised address may be wrong, or a proxy may be in front of it.`,
      )
    }
    const name = this.#membership.members.find((member) => member.id === memberId)?.name ?? ''
    const added = this.#rejectedLogins(outcome.response)
    return {
      ...report,
      ...about,
      nodeId: memberId,
      name: name === '' ? memberId : name,
      ...(added.length > 0 && { readings: [...(report.readings ?? []), ...added] }),
    }
  }

  /** Call it before a response sets the cluster's id. */
  #noteFormation(isWorking: boolean): void {
    if (!isWorking && this.#membership.engineClusterId === null)
      this.#setMembership({ ...this.#membership, isUnformed: true })
    if (!isWorking || !this.#membership.isUnformed) return
    const { isUnformed: _isUnformed, ...formed } = this.#membership
    this.#setMembership(formed)
  }

  /** Servers that advertise the same address, such as loopback, are still different ones. */
  #respondsElsewhere(memberId: string, endpoint: string): boolean {
    const { given, answeredAt } = this.#membership
    return (
      given.some((each) => each !== endpoint && answeredAt[each] === memberId) &&
      (this.#latest.get(memberId)?.reachability ?? 'ok') === 'ok'
    )
  }

  #rejectedLogins({ certainHints = [] }: MemberResponse): Reading[] {
    return certainHints.flatMap((subject): Reading[] => {
      const refused = this.#refusedHints.get(subject)
      const detail = refused && textOf(refused, 'reason')
      return detail === undefined
        ? []
        : [{ rule: `${this.#options.engine.id}.login-rejected`, about: null, subject, ...localize({ detail }) }]
    })
  }

  #rejectsClients(nodeId: string, { rejectsClients }: ConnectionError): boolean {
    if (rejectsClients !== 'if-followed') return rejectsClients === true
    const isFollowed = [...this.#latest.values()].some(
      (each) => each.nodeId !== nodeId && each.groups[0]?.leaderId === nodeId,
    )
    this.#hasUnconfirmedRejection ||= !isFollowed
    return isFollowed
  }

  /** A closed management port is no evidence of failure while the other members report the member as up. */
  #runsBehindClosedPort(nodeId: string): boolean {
    const reports =
      this.#options.engine.isSidePort === true
        ? [...this.#latest.values()].map(({ peerStatus }) => peerStatus?.[nodeId])
        : []
    return reports.includes('up') && !reports.includes('down')
  }

  /**
   * True if the others report each member without an address as down, and as many given endpoints are left over, all of
   * them closed. That takes a complete member list, and does not tell which endpoint is whose.
   */
  #areUnaddressedMembersDown(): boolean {
    const { isSidePort, forgetsMembers } = this.#options.engine
    if (!isSidePort || forgetsMembers) return false
    const unaddressed = this.#roster.targets.filter(({ endpoint }) => endpoint === '')
    const unclaimed = this.#roster.targets.filter(({ memberId }) => memberId === null)
    const observations = [...this.#latest.values()]
    return (
      unclaimed.length === unaddressed.length &&
      unclaimed.every(({ endpoint }) => this.#closedPorts.has(endpoint)) &&
      unaddressed.every(({ nodeId }) => observations.some(({ peerStatus }) => peerStatus?.[nodeId] === 'down'))
    )
  }

  #applyReport(report: MembershipReport & { readonly dropsNobody: boolean | undefined }): void {
    if (diff(this.#unchangedReports.get(report.memberId), report) === undefined) return
    // Cache only reports of known members, since an unknown server can respond with a new id each time.
    if (this.#roster.known.some(({ id }) => id === report.memberId)) this.#unchangedReports.set(report.memberId, report)
    this.#setMembership(applyMembershipReport(this.#membership, report, report.dropsNobody))
  }

  #setMembership(next: Membership): void {
    if (next === this.#membership) return
    this.#unchangedReports.clear()
    this.#membership = next
    this.#roster = buildRoster(next, this.#options.engine)
    const ids = new Set(this.expected.map((member) => member.id))
    for (const known of [this.#latest, this.#responseMetadata])
      for (const id of known.keys()) if (!ids.has(id)) known.delete(id)
    this.#progress.retainOnly(ids)
    this.#joins.retainOnly(ids)
    this.#quick.retainOnly(ids)
    this.#reach.retainOnly(ids)
    if (!this.#closed) this.#options.onMembership?.(next)
  }

  #mayReceivePassword(auth: Target['auth'], endpoint: string): boolean {
    return (
      this.#options.engine.hasUntrustedMembers !== true ||
      auth === null ||
      tlsAuthenticatesMembers(this.#options.tls) ||
      mappedEndpoint(this.#options.target, endpoint) !== undefined ||
      isHostAllowed(this.#membership, endpoint)
    )
  }

  #clientFor(endpoint: string): MemberClient & { readonly isTrusted: boolean } {
    const {
      engine,
      tls,
      tunnels,
      target: { auth, dbAuth, options },
    } = this.#options
    const isTrusted = this.#mayReceivePassword(auth, endpoint)
    const known = this.#clients.get(endpoint)
    if (known?.isTrusted === isTrusted) return known
    known?.close()
    const { pace, onSuspicion } = this.#options
    const onClosed = (): void => {
      // Between polls that are further apart than a rest, servers close idle connections.
      if (pace?.()?.restMs) onSuspicion?.()
      for (const each of this.#roster.targets)
        if (each.endpoint === endpoint) this.#quick.onConnectionClosed(each.nodeId)
    }
    const hasUnclaimedAddress = (): boolean => this.#roster.targets.some(({ memberId }) => memberId === null)
    const member = {
      ...connectMember(
        engine,
        endpoint,
        { tls, auth: isTrusted ? auth : null, dbAuth, options, onClosed, pace, hasUnclaimedAddress, scope: this },
        tunnels,
      ),
      isTrusted,
    }
    this.#clients.set(endpoint, member)
    return member
  }

  #closeUnusedClients(targets: readonly PollTarget[]): void {
    const used = new Set(targets.map((target) => target.endpoint))
    for (const [endpoint, member] of this.#clients) {
      if (used.has(endpoint)) continue
      member.close()
      this.#clients.delete(endpoint)
      this.#timeouts.delete(endpoint)
    }
  }
}
