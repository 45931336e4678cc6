/**
 * The session with one endpoint. The head of the node's own cluster state is the liveness check. All else is read in
 * the background, since it is large, or waits for other nodes.
 */
import { t, TextError } from '#core/base'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { connectionError, DriverError, notRelayedError } from '../../connection/errors'
import type { MemberConnection } from '../../connection/member-connection'
import type { MemberResponse, PollResult } from '../../engine'
import { BackgroundFetch } from '../../polling/background-fetch'
import { createRefreshSchedule } from '../../polling/side-requests'
import { LIKELY_ADDRESS, type KnownMember } from '../../polling/membership'
import { buildObservation, NOT_REPORTED, timed } from '../../polling/observation-builders'
import type { Session } from '../../polling/session'
import { Api } from './api'
import type { ClusterState } from './cluster-state'
import { addressesOf, identify, type Identity } from './identity'
import { NodeReporter, type Evidence } from './node-report'
import { ALL_STATS, ALLOCATION_SETTINGS, HEAD, OWN_STATS, PEERS, SELF, type Head, type NodeInfo } from './responses'
import { readClusterState } from './state-cache'
import { dataNodeCountOf, withoutSurplus } from './surplus'
import { explainUnassigned, unassignedIn } from './unassigned'

/** How long a poll waits for background requests, so that a small cluster is reported with current data. */
const POLL_WAIT_MS = 500
const FIRST_LOOK_MS = 4_000
/** Every node asks every other, so the pause grows with the cluster. */
const IDLE_MS = { peersPerNode: 150, stats: 400, explanations: 10_000 }
const MAX_AGE_MS = { signOfLife: 5_000, peers: 45_000, stats: 90_000 }

/** By cluster: the sessions that report a node's shards, with its id. They stand in for the other nodes. */
const REPORTING = new WeakMap<object, Map<NodeSession, string>>()

export class NodeSession implements Session {
  readonly #connection: MemberConnection
  readonly #api: Api
  readonly #state = new BackgroundFetch(() => readClusterState(this.#api, this.#stateUuid))
  readonly #peers = new BackgroundFetch(
    async () => ({ asked: this.#nodeIds, responding: (await this.#api.get(PEERS)).nodes }),
    () => IDLE_MS.peersPerNode * this.#nodeIds.length,
  )
  readonly #stats = new BackgroundFetch(
    () => timed(() => this.#api.get(this.#identity?.kind === 'relay' ? ALL_STATS : OWN_STATS)),
    () => IDLE_MS.stats,
  )
  readonly #settings = new BackgroundFetch(async () => (await this.#api.get(ALLOCATION_SETTINGS)).effective)
  readonly #explanations = new BackgroundFetch(
    () => explainUnassigned(this.#api, this.#latestState ? unassignedIn(this.#latestState) : []),
    () => IDLE_MS.explanations,
  )
  readonly #areSettingsDue = createRefreshSchedule('rarely')
  /** By node id. */
  readonly #reporters = new Map<string, NodeReporter>()
  readonly #reporting: Map<NodeSession, string>
  #identity: Identity | undefined
  #stateUuid = ''

  constructor(connection: MemberConnection) {
    this.#connection = connection
    this.#api = new Api(connection)
    const { scope = this } = connection.access
    this.#reporting = REPORTING.get(scope) ?? new Map<NodeSession, string>()
    REPORTING.set(scope, this.#reporting)
    this.#state.reportTo(connection.requests, '/_cluster/state')
    this.#peers.reportTo(connection.requests, '/_nodes')
    this.#stats.reportTo(connection.requests, '/_nodes/stats')
  }

  async read(known: readonly KnownMember[]): Promise<MemberResponse> {
    const isFirst = this.#identity === undefined
    const identity = (this.#identity ??= await identify(this.#api, this.#connection, known))
    const evidence = await this.#gather(identity, known)
    const { head, state, stats, peers, rttMs } = evidence
    const { kind, id, info, label } = identity
    // The next session finds out what is there now.
    if (kind === 'node' && Object.keys(stats?.value.value.nodes ?? {}).some((each) => each !== id))
      throw new TextError(t`several nodes respond at this address`)
    const firstReads = [this.#peers, this.#stats, this.#settings, this.#explanations].flatMap(({ isNew, inFlight }) =>
      isFirst && isNew && inFlight ? [inFlight] : [],
    )
    const response: MemberResponse = {
      clusterId: head.cluster_uuid === '_na_' ? null : (head.cluster_uuid ?? null),
      clusterName: head.cluster_name,
      memberId: kind === 'entrance' ? null : id,
      members: this.#members(identity, evidence),
      label,
      report: buildObservation({ rttMs, groups: [], version: NOT_REPORTED }),
      ...(firstReads.length > 0 && {
        pendingUpdate: withTimeoutOr<unknown>(Promise.all(firstReads), FIRST_LOOK_MS, null).then(() => undefined),
      }),
    }
    // A node that has lost its data returns with a new id.
    const reportOn = (nodeId: string, own: NodeInfo): MemberResponse => ({
      ...response,
      memberId: nodeId,
      replaces: known.flatMap((each) =>
        head.managerId !== null && each.name === own.name && !(each.id in state.nodes) ? each.id : [],
      ),
      ...this.#reporterOf(nodeId).report(own, evidence),
    })
    if (kind !== 'relay') return kind === 'node' ? reportOn(id, info) : response
    const relay = ({ id: nodeId, name }: KnownMember): PollResult => {
      const own = peers?.responding[nodeId]
      if (!(nodeId in state.nodes) && head.managerId !== null) return departed(name)
      return own ? { ok: true, response: reportOn(nodeId, own) } : { ok: false, connectionError: notRelayedError(name) }
    }
    return {
      ...response,
      report: { ...response.report, readings: [{ rule: 'opensearch.relayed' }] },
      relayed: new Map(known.map((member) => [member.id, relay(member)])),
    }
  }

  probe(fresh: MemberConnection): Promise<unknown> {
    return new Api(fresh).get(SELF)
  }

  close(): void {
    this.#reporting.delete(this)
  }

  get #latestState(): ClusterState | undefined {
    const state = this.#state.latest?.value
    return state && withoutSurplus(state, dataNodeCountOf(state, this.#peers.latest?.value.responding))
  }

  get #nodeIds(): string[] {
    return Object.keys(this.#state.latest?.value.nodes ?? {})
  }

  #reporterOf(nodeId: string): NodeReporter {
    const reporter = this.#reporters.get(nodeId) ?? new NodeReporter(nodeId)
    this.#reporters.set(nodeId, reporter)
    return reporter
  }

  async #gather(identity: Identity, known: readonly KnownMember[]): Promise<Evidence> {
    const { value: head, rttMs } = await timed(() => this.#api.get(HEAD))
    this.#stateUuid = head.state_uuid
    if (this.#state.isNew) await this.#state.refresh()
    // An entrance is asked only once for the nodes' addresses.
    if (identity.kind === 'entrance') await this.#peers.refresh()
    await withTimeoutOr(this.#refresh(identity, head), POLL_WAIT_MS, null)
    const state = this.#latestState
    if (state === undefined) throw this.#state.failure ?? new TextError(t`no cluster state`)
    for (const { failure, latest } of [this.#peers, this.#stats])
      if (latest === null && failure instanceof DriverError && failure.connectionError.code === 'no-rights')
        throw failure
    if (identity.kind === 'node') this.#reporting.set(this, identity.id)
    const signOfLifeMs = MAX_AGE_MS.signOfLife + IDLE_MS.peersPerNode * this.#nodeIds.length
    return {
      head,
      state,
      rttMs,
      known,
      polled: identity.kind === 'relay' ? this.#nodeIds : [...this.#reporting.values()],
      isStateOutdated: state.uuid !== head.state_uuid && this.#state.failure !== null,
      peers: this.#peers.latestWithin(MAX_AGE_MS.peers)?.value,
      alive: Object.keys(this.#peers.latestWithin(signOfLifeMs)?.value.responding ?? {}),
      stats: this.#stats.latestWithin(MAX_AGE_MS.stats),
      settings: this.#settings.latest?.value ?? {},
      explanations: this.#explanations.latest?.value,
      certificateEndsAtMs: this.#api.certificateEndsAtMs,
    }
  }

  async #refresh({ id, kind }: Identity, { state_uuid, managerId }: Head): Promise<unknown> {
    const nodesBefore = this.#nodeIds.join()
    if (this.#state.latest?.value.uuid !== state_uuid) await this.#state.refresh()
    // A silent node makes the request slow, but not costly.
    const { asked = [], responding = {} } = this.#peers.latest?.value ?? {}
    const isWaiting =
      asked.some((each) => !(each in responding)) && (this.#peers.latestWithin(1_000) ?? this.#peers.failure) === null
    if (isWaiting || this.#nodeIds.join() !== nodesBefore) this.#peers.forceRefresh()
    const peers = this.#peers.refresh()
    const readsSettings =
      managerId !== null &&
      !this.#settings.inFlight &&
      this.#areSettingsDue(this.#connection.access, this.#state.latest)
    if (readsSettings) this.#settings.forceRefresh()
    return Promise.all([
      !isWaiting && peers,
      this.#stats.refresh(),
      readsSettings && this.#settings.refresh(),
      managerId !== null && (managerId === id || kind === 'relay') && this.#explanations.refresh(),
    ])
  }

  #members({ id: ownId, kind, info }: Identity, { state, peers }: Evidence): KnownMember[] {
    const { endpoint, port } = this.#connection
    // A node that does not respond has only a transport address. Its ports are probably as far apart as this one's.
    const offset = port - Number(state.nodes[ownId]?.transport_address?.split(':').at(-1))
    const nodes = Object.entries(state.nodes).map(([id, { name, transport_address }]): KnownMember => {
      const addresses = kind === 'relay' ? [] : addressesOf(id === ownId ? info : peers?.responding[id])
      const likely =
        kind !== 'relay' &&
        addresses.length === 0 &&
        transport_address?.replace(/\d+$/, (own) => String(Number(own) + offset))
      return { id, name, addresses, voter: true, ...(likely && { notes: { [LIKELY_ADDRESS]: likely } }) }
    })
    return kind === 'relay' ? [...nodes, { id: ownId, name: endpoint, addresses: [endpoint], voter: false }] : nodes
  }
}

const departed = (name: string): PollResult => ({
  ok: false,
  connectionError: connectionError(
    'unreachable',
    'refused',
    'status',
    t`${name} has left the cluster.`,
    t`If the node was replaced, remove it from the member list.`,
  ),
})
