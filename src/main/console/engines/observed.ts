/** A cluster that others run: every member is asked on its own, and what each says is passed on as it arrives. */
import type { Target } from '../../../contract/engines'
import { diff } from '../../../core/base'
import {
  silentObservation,
  type ClusterMoment,
  type ExpectedMember,
  type NodeObservation,
} from '../../../core/observation'
import { isDialable } from './admitted'
import type { About, Access, Answer, AskOutcome, Engine, Member } from './engine'
import { DISCOVERY_ROUNDS_MAX, HINT_RETRY_MS, MEMBERS_MAX, OBSERVE_TIMEOUT_MS } from './limits'
import {
  afterAnswer,
  afterEntrance,
  canonical,
  endpointId,
  expectedOf,
  knownIn,
  listKey,
  memberAt,
  newMembership,
  targetsOf,
  without,
  type Heard,
  type Membership,
  type Place,
} from './membership'
import type { TlsMaterial } from './pem'
import type { Tunnels } from './ports'
import { connectMember } from './through'
import { splitEndpoint } from './transport'
import { notVouched, trouble, type Trouble } from './trouble'
import { afterVouching, isVouched, provesMembers } from './vouched'
import { Trails } from './went-back'

export interface ObservedClusterOptions {
  readonly clusterId: string
  readonly engine: Engine
  readonly target: Target
  readonly tls: TlsMaterial | null
  /** The ways to members that are reached through another host; null: they are connected to from here. */
  readonly tunnels: Tunnels | null
  /** Why nothing is asked; null if members are asked. */
  readonly withheld: Trouble | null
  readonly membership?: Membership
  readonly nowMs: () => number
  readonly timeoutMs?: number
  readonly onObservation?: (observation: NodeObservation) => void
  readonly onMembership?: (membership: Membership) => void
}

const rollOf = (membership: Membership, { forgetsMembers }: Engine) => ({
  expected: expectedOf(membership, forgetsMembers),
  targets: targetsOf(membership),
  known: knownIn(membership),
})
type Roll = ReturnType<typeof rollOf>

export class ObservedCluster {
  readonly #options: ObservedClusterOptions
  readonly #members = new Map<string, Member & { readonly isTrusted: boolean }>()
  readonly #asking = new Map<string, Promise<NodeObservation>>()
  readonly #latest = new Map<string, NodeObservation>()
  /** By member: what its last answer told beside the observation. */
  readonly #named = new Map<
    string,
    Pick<Answer, 'members' | 'hints' | 'moreToTell' | 'label' | 'repeatsMembers' | 'membersVersion' | 'canaryGroupId'>
  >()
  /**
   * By member: its last word on who is who, if that left the membership as it is. The same word again needs no work.
   */
  readonly #agreed = new Map<string, Heard>()
  /** When each hint was last followed. */
  readonly #hintTriedAtMs = new Map<string, number>()
  /** A member that has fallen silent still has its last `moreToTell`. */
  readonly #awaited = new WeakSet<Promise<void>>()
  readonly #trails: Trails
  #membership: Membership
  /** What follows from the membership. Each answer needs it, and it rarely changes. */
  #roll: Roll
  #closed = false

  constructor(options: ObservedClusterOptions) {
    this.#options = options
    this.#trails = new Trails(options.engine.id)
    this.#membership = options.membership ?? newMembership(options.target.endpoints)
    this.#roll = rollOf(this.#membership, options.engine)
  }

  get tls(): TlsMaterial | null {
    return this.#options.tls
  }

  get membership(): Membership {
    return this.#membership
  }

  get expected(): readonly ExpectedMember[] {
    return this.#roll.expected
  }

  /** With its version once a member has told it. */
  get engine(): string {
    const { name } = this.#options.engine
    for (const { label } of this.#named.values()) if (label !== undefined) return label
    for (const { version } of this.#latest.values()) if (typeof version === 'string') return `${name} ${version}`
    return name
  }

  /** Undefined unless several groups take writes. */
  get canaryGroupId(): string | undefined {
    return [...this.#named].find(
      ([id, { canaryGroupId }]) => canaryGroupId !== undefined && this.#latest.get(id)?.reachability === 'ok',
    )?.[1].canaryGroupId
  }

  /** For a connection beside the polls; the caller closes its tunnel. Null if the member may not get the password. */
  accessTo(endpoint: string, auth = this.#options.target.auth): Access | null {
    const {
      tls,
      tunnels,
      target: { options },
    } = this.#options
    return this.#mayGet(auth, endpoint)
      ? { tls, auth, options, tunnel: tunnels?.open(splitEndpoint(endpoint)) ?? null, ...(tunnels && { tunnels }) }
      : null
  }

  moment(): ClusterMoment {
    const expected = this.expected
    const observations = expected.map((member) => this.#latest.get(member.id)).filter((each) => each !== undefined)
    return { clusterId: this.#options.clusterId, atMs: this.#options.nowMs(), expected, observations }
  }

  /** One round. A member that is still being asked is waited for, not asked again. */
  async observeAll(): Promise<readonly NodeObservation[]> {
    if (this.#closed) return []
    const targets = [...this.#roll.targets, ...this.#dueHints()]
    this.#forgetUnused(targets)
    const { known } = this.#roll
    const told = await Promise.all(targets.map((target) => this.#observe(target)))
    told.push(...(await Promise.all(this.#doubted(known).map((target) => this.#observe(target)))))
    const byNode = new Map(told.map((observation) => [observation.nodeId, observation]))
    const observations = this.expected.map((member) => byNode.get(member.id)).filter((each) => each !== undefined)
    const answering = observations.filter(({ reachability }) => reachability === 'ok')
    this.#trails.judge(
      answering.map(({ nodeId: id, name, groups }) => ({
        id,
        name,
        leads: groups.some(({ leaderId }) => leaderId === id),
      })),
      this.#options.nowMs(),
    )
    return observations
  }

  /**
   * Rounds until all members were asked that others tell of. Who was asked already is asked again, so that all words
   * are of one time.
   */
  async discover(): Promise<void> {
    for (let round = 0; round < DISCOVERY_ROUNDS_MAX && !this.#closed; round += 1) {
      const before = this.#membership
      await this.observeAll()
      const awaited = [...this.#named.values()]
        .flatMap(({ moreToTell }) => moreToTell ?? [])
        .filter((each) => !this.#awaited.has(each))
      for (const each of awaited) this.#awaited.add(each)
      await Promise.all(awaited)
      // Without an agreed list, a member's words for the others depend on who is known.
      const hasNews =
        awaited.length > 0 || (this.#options.engine.forgetsMembers === true && this.#membership !== before)
      if (
        !hasNews &&
        this.#dueHints().length === 0 &&
        this.expected.every(({ id, endpoint }) => this.#latest.get(id)?.source.endpoint === endpoint)
      )
        return
    }
  }

  /**
   * Takes a member off the list. Returns the name of a member that still has it, itself included; null if it was taken
   * off.
   */
  forget(nodeId: string): string | null {
    const keeper = [...this.#latest.values()].find(
      (each) =>
        each.reachability === 'ok' &&
        (each.nodeId === nodeId || this.#named.get(each.nodeId)?.members?.some(({ id }) => id === nodeId)),
    )
    if (keeper === undefined) this.#keep(without(this.#membership, nodeId))
    return keeper?.name ?? null
  }

  close(): void {
    this.#closed = true
    for (const member of this.#members.values()) member.close()
    this.#members.clear()
  }

  /**
   * Returns the members that have repeated an old list and must read it again. A repeated list counts only beside an
   * equal one that was just read: else a change would go unseen, or look like members that disagree.
   */
  #doubted(knownBefore: Roll['known']): readonly Place[] {
    const answering = this.#roll.targets.filter(
      ({ nodeId }) => this.#latest.get(nodeId)?.reachability === 'ok' && this.#named.get(nodeId)?.members,
    )
    const repeating = answering.filter(({ nodeId }) => this.#named.get(nodeId)?.repeatsMembers)
    if (this.#closed || repeating.length === 0) return []
    const lists = new Set(
      answering
        .map(({ nodeId }) => this.#named.get(nodeId))
        .map((told) => `${told?.membersVersion ?? ''} ${listKey(told?.members ?? [])}`),
    )
    if (knownBefore === this.#roll.known && lists.size === 1 && repeating.length < answering.length) return []
    this.#roll = { ...this.#roll, known: [...this.#roll.known] }
    return repeating
  }

  #dueHints(): Place[] {
    const hinted = new Set([...this.#named.values()].flatMap(({ hints = [] }) => hints).slice(0, MEMBERS_MAX))
    for (const endpoint of this.#hintTriedAtMs.keys()) if (!hinted.has(endpoint)) this.#hintTriedAtMs.delete(endpoint)
    const isNew = (endpoint: string): boolean =>
      memberAt(this.#roll.known, endpoint) === undefined &&
      !this.#membership.given.map(canonical).includes(canonical(endpoint))
    const isDue = (endpoint: string): boolean =>
      this.#asking.has(endpointId(endpoint)) ||
      Math.abs(this.#options.nowMs() - (this.#hintTriedAtMs.get(endpoint) ?? -Infinity)) >= HINT_RETRY_MS
    return [...hinted]
      .filter((endpoint) => isNew(endpoint) && isDue(endpoint) && isDialable(endpoint))
      .map((endpoint) => ({ nodeId: endpointId(endpoint), name: endpoint, endpoint, memberId: null }))
  }

  #observe(target: Place): Promise<NodeObservation> {
    const running = this.#asking.get(target.nodeId)
    if (running !== undefined) return running
    const asked = this.#ask(target).finally(() => this.#asking.delete(target.nodeId))
    this.#asking.set(target.nodeId, asked)
    return asked
  }

  async #ask(target: Place): Promise<NodeObservation> {
    const { withheld, timeoutMs = OBSERVE_TIMEOUT_MS } = this.#options
    if (target.memberId === null) this.#hintTriedAtMs.set(target.endpoint, this.#options.nowMs())
    const outcome: AskOutcome =
      withheld === null ? await this.#askAt(target, timeoutMs) : { ok: false, trouble: withheld }
    const observation = this.#observationOf(outcome.ok ? target : this.#whose(target), outcome)
    // A stranger that does not answer stands for a member only as long as no member is known.
    const counts = this.expected.some((member) => member.id === observation.nodeId)
    if (!this.#closed && counts) {
      this.#latest.set(observation.nodeId, observation)
      this.#options.onObservation?.(observation)
    }
    return observation
  }

  /** While a stranger was asked in vain, another member may have told whose endpoint it is. */
  #whose(target: Place): Place {
    if (target.memberId !== null) return target
    return this.#roll.targets.find((each) => each.endpoint === target.endpoint) ?? target
  }

  async #askAt(target: Place, timeoutMs: number): Promise<AskOutcome> {
    if (target.endpoint === '') {
      const unclaimed = this.#roll.targets.flatMap(({ memberId, endpoint }) => (memberId === null ? [endpoint] : []))
      return {
        ok: false,
        trouble: trouble(
          'unreachable',
          'unknown',
          'dns',
          `${target.name} announces no address for clients.`,
          unclaimed.length > 0
            ? `It may be the one at ${unclaimed.join(' or ')}, where no member has answered.`
            : 'It may be down, or may not have joined yet. If it has an address, give that beside the others.',
        ),
      }
    }
    const member = this.#memberAt(target.endpoint)
    const outcome = await member.ask(timeoutMs, this.#roll.known)
    return member.isTrusted || outcome.ok || outcome.trouble.step !== 'auth'
      ? outcome
      : { ok: false, trouble: notVouched(target.endpoint) }
  }

  #observationOf(target: Place, outcome: AskOutcome): NodeObservation {
    const about: About = {
      clusterId: this.#options.clusterId,
      nodeId: target.nodeId,
      name: target.name,
      atMs: this.#options.nowMs(),
      source: { endpoint: target.endpoint, path: this.#options.tunnels === null ? 'direct' : 'ssh' },
    }
    if (!outcome.ok) {
      const { message, hint, lacksSecret, unreachedHost } = outcome.trouble
      const reachability =
        outcome.trouble.reachability === 'refused' && this.#runsBehindClosedPort(target.nodeId)
          ? 'unknown'
          : outcome.trouble.reachability
      const clientAddress = this.#latest.get(target.nodeId)?.clientAddress
      return {
        ...silentObservation(about, reachability, `${message} ${hint}`),
        ...(clientAddress !== undefined && { clientAddress }),
        ...(lacksSecret && { lacksSecret }),
        ...(unreachedHost !== undefined && { unreachedHost }),
        ...(this.#membership.members.length === 0 && { isUnidentified: true }),
      }
    }
    const { clusterId, memberId, said, vouchesFor, trail, replaces = [], ...told } = outcome.answer
    const own = this.#membership.engineClusterId
    if (own !== null && clusterId !== null && own !== clusterId) {
      return silentObservation(
        about,
        'unknown',
        `${target.endpoint} belongs to another cluster (${clusterId}, not ${own}). Detach the cluster and attach it again if that is meant.`,
      )
    }
    if (memberId === null) {
      this.#keep(afterEntrance(this.#membership, { endpoint: target.endpoint, clusterId, members: told.members }))
      if (told.moreToTell !== undefined) this.#named.set(target.nodeId, { members: null, moreToTell: told.moreToTell })
      const { members, given } = this.#membership
      return { ...said, ...about, ...(members.length === 0 && given.length === 1 && { isUnidentified: true }) }
    }
    if (this.#membership.removed.includes(memberId)) {
      return silentObservation(
        about,
        'unknown',
        `${target.endpoint} answers as ${memberId}, which was removed from the cluster.`,
      )
    }
    this.#named.set(memberId, told)
    if (vouchesFor !== undefined) this.#keep(afterVouching(this.#membership, target.endpoint, vouchesFor))
    this.#hear({
      endpoint: target.endpoint,
      clusterId,
      memberId,
      members: told.members,
      dropsNobody: told.namesSome ?? this.#options.engine.forgetsMembers,
    })
    for (const { id } of this.#membership.members)
      if (id !== memberId && replaces.includes(id)) this.#keep(without(this.#membership, id))
    if (target.memberId !== null && target.memberId !== memberId) {
      return silentObservation(
        about,
        'unknown',
        `${target.endpoint} answers as another member (${memberId}). Its advertised address may be wrong, or a proxy stands before it.`,
      )
    }
    const name = this.#membership.members.find((member) => member.id === memberId)?.name ?? ''
    if (trail !== undefined) this.#trails.heard(memberId, trail, about.atMs)
    const wentBack = this.#trails.readingAt(about.atMs)
    return {
      ...said,
      ...about,
      nodeId: memberId,
      name: name === '' ? memberId : name,
      ...(wentBack && { readings: [...(said.readings ?? []), wentBack] }),
    }
  }

  /** A closed management port proves no failure while the others report the member up. */
  #runsBehindClosedPort(nodeId: string): boolean {
    const reports =
      this.#options.engine.isSidePort === true
        ? [...this.#latest.values()].map(({ peerStatus }) => peerStatus?.[nodeId])
        : []
    return reports.includes('up') && !reports.includes('down')
  }

  #hear(heard: Heard & { readonly dropsNobody: boolean | undefined }): void {
    if (diff(this.#agreed.get(heard.memberId), heard) === undefined) return
    // Only members are remembered, since a stranger can answer under ever new ids.
    if (this.#roll.known.some(({ id }) => id === heard.memberId)) this.#agreed.set(heard.memberId, heard)
    this.#keep(afterAnswer(this.#membership, heard, heard.dropsNobody))
  }

  #keep(next: Membership): void {
    if (next === this.#membership) return
    this.#agreed.clear()
    this.#membership = next
    this.#roll = rollOf(next, this.#options.engine)
    const ids = new Set(this.expected.map((member) => member.id))
    for (const known of [this.#latest, this.#named]) for (const id of known.keys()) if (!ids.has(id)) known.delete(id)
    this.#trails.keepOnly(ids)
    if (!this.#closed) this.#options.onMembership?.(next)
  }

  #mayGet(auth: Target['auth'], endpoint: string): boolean {
    return (
      this.#options.engine.hasHearsay !== true ||
      auth === null ||
      provesMembers(this.#options.tls) ||
      isVouched(this.#membership, endpoint)
    )
  }

  #memberAt(endpoint: string): Member & { readonly isTrusted: boolean } {
    const {
      engine,
      tls,
      tunnels,
      target: { auth, dbAuth, options },
    } = this.#options
    const isTrusted = this.#mayGet(auth, endpoint)
    const known = this.#members.get(endpoint)
    if (known?.isTrusted === isTrusted) return known
    known?.close()
    const member = {
      ...connectMember(engine, endpoint, { tls, auth: isTrusted ? auth : null, dbAuth, options }, tunnels),
      isTrusted,
    }
    this.#members.set(endpoint, member)
    return member
  }

  #forgetUnused(targets: readonly Place[]): void {
    const used = new Set(targets.map((target) => target.endpoint))
    for (const [endpoint, member] of this.#members) {
      if (used.has(endpoint)) continue
      member.close()
      this.#members.delete(endpoint)
    }
  }
}
