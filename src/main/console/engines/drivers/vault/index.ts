/**
 * The Vault driver, for integrated storage. Role and log positions are each member's own report, and need no token. The
 * member list is the active node's, whoever is asked.
 */
import { t } from '#core/base'
import { unknown, type GroupObservation, type ProgressFacts, type Reading } from '#core/observation'
import type { MemberResponse } from '../../engine'
import type { HttpResponse } from '../../connection/http-client'
import type { MemberConnection } from '../../connection/member-connection'
import { compactMetricValues } from '../../polling/broker-metrics'
import { endpointId, findMemberByAddress, LIKELY_ADDRESS, type KnownMember } from '../../polling/membership'
import { buildLogObservation, buildObservation, NOT_REPORTED, timed } from '../../polling/observation-builders'
import { createRates } from '../../polling/rates'
import { createSessionDriver, type Session } from '../../polling/session'
import { Api, parseBody, probeAt, requestName, tryParseBody, unusableError } from '../hashicorp/api'
import { canaryAt } from '../hashicorp/canary'
import { ClientCheck } from '../hashicorp/client-check'
import {
  atSamePort,
  droppedMembers,
  GROUP_ID,
  isLocated,
  knownMember,
  leaderReadings,
  peerStatusOf,
  positionOf,
  progressOf,
  reportedMember,
  vitalsOf,
} from '../hashicorp/raft'
import { Rejections, type Telemetry } from '../hashicorp/rejections'
import { VAULT } from './description'
import { heartbeatsOf } from './heartbeats'
import { API_ADDRESS, CLUSTER_ID, identify, membersAtHost, namedLeader, raftAddressOf } from './identity'
import { createPendingWrites } from './pending-writes'
import { CANARY_PATH } from './product'
import {
  autopilotSchema,
  haStatusSchema,
  healthSchema,
  leaderSchema,
  type Health,
  type Leader,
  type VaultServer,
} from './responses'

const STATE_PATH = 'sys/storage/raft/autopilot/state'
const REQUESTS_FAILING = 'vault.requests-failing'
/** A standby needs the list to notice that it was promoted or removed, and that the active node hangs. */
const STANDBY_LIST_INTERVAL_MS = 15_000

const TELEMETRY: Telemetry = {
  path: 'sys/metrics',
  counters: {
    'quota.rate_limit.violation': ({ name = '' }) => ({ of: 'requests', setting: `sys/quotas/rate-limit/${name}` }),
    'quota.lease_count.violation': ({ name = '' }) => ({
      of: 'requests',
      setting: `sys/quotas/lease-count/${name}`,
      stopsWriters: true,
    }),
  },
}

/** A standby goes on naming a dead leader, but reports that it has lost contact. */
const hasLeader = (health: Health, leader: Leader | null): boolean =>
  leader !== null &&
  (leader.is_self || (leader.leader_cluster_address !== '' && health.ha_connection_healthy !== false))

function groupOf(
  own: KnownMember,
  members: readonly KnownMember[],
  health: Health,
  leader: Leader | null,
  servers: readonly VaultServer[] | null,
): GroupObservation {
  const { raft_committed_index: committed, raft_applied_index: applied } = leader ?? {}
  const named = namedLeader(members, leader)?.id ?? NOT_REPORTED
  const term = servers?.find(({ id }) => id === own.id)?.term ?? 0n
  return {
    groupId: GROUP_ID,
    role: leader === null ? NOT_REPORTED : leader.is_self ? 'leader' : own.voter ? 'follower' : 'learner',
    fence:
      term === 0n ? unknown(leader?.is_self ? 'not-reported' : 'not-supported') : { kind: 'raft-term', value: term },
    // A leader that has stepped down may name itself until another takes the lock.
    leaderId: leader?.is_self ? own.id : hasLeader(health, leader) && named !== own.id ? named : null,
    members: servers?.map(reportedMember) ?? NOT_REPORTED,
    log: buildLogObservation({
      ...(committed !== undefined && { committed: positionOf(committed) }),
      ...(applied !== undefined && { applied: positionOf(applied) }),
    }),
    peers: [],
    ...(health.sealed && {
      writesRefused: 'vault.sealed',
      ineligible: [{ memberId: own.id, reason: 'unhealthy', setting: 'sealed' }],
    }),
  }
}

class VaultSession implements Session {
  readonly #endpoint: string
  readonly #connection: MemberConnection
  readonly #api: Api
  readonly #check: ClientCheck
  readonly #pendingWrites: ReturnType<typeof createPendingWrites>
  readonly #rejections: Rejections
  readonly #rates = createRates<'commits'>()
  #listedAtMs = -Infinity
  /** A standby's last forwarded request failed. That counts only while the active node cannot be polled. */
  #isForwardingFailing = false

  constructor(connection: MemberConnection) {
    this.#endpoint = connection.endpoint
    this.#api = new Api(VAULT, connection)
    this.#connection = connection
    this.#check = new ClientCheck(this.#api, { path: STATE_PATH, everyMs: 0, reason: { rule: REQUESTS_FAILING } })
    this.#rejections = new Rejections(this.#api, TELEMETRY)
    this.#pendingWrites = createPendingWrites(this.#api)
  }

  probe(fresh: MemberConnection): Promise<void> {
    return probeAt(VAULT, fresh, 'sys/health')
  }

  async read(known: readonly KnownMember[]): Promise<MemberResponse> {
    const heartbeats = heartbeatsOf(this.#connection.access)
    heartbeats.onPoll(this.#endpoint)
    const request = await timed(() => this.#api.getWithoutToken('sys/health'))
    if (request.value.status === 404) throw this.#api.wrongEngine(request.value, 'sys/health')
    const health = parseBody(healthSchema, request.value)
    if (!health.initialized && health.version === '') throw new Error(this.#api.describe(request.value))
    this.#expectMember(health, known)
    const leader = health.sealed ? null : await this.#readLeader(known)
    heartbeats.onResponse(this.#endpoint, leader)
    if (heartbeats.isPending(leader)) delete health.ha_connection_healthy
    const report = buildObservation({
      rttMs: request.rttMs,
      version: health.version || NOT_REPORTED,
      groups: [],
      clientAddress: this.#endpoint,
      vitals: vitalsOf(request, this.#connection),
      metrics: this.#metricsOf(health, leader),
    })
    const cluster = {
      clusterId: health.cluster_id ?? null,
      ...(health.enterprise === undefined &&
        Number.parseInt(health.version) >= 2 && { label: `OpenBao ${health.version}` }),
      ...(health.cluster_name && { clusterName: health.cluster_name }),
    }
    const first = known.length === 0 ? await this.#requestFirstList(health, leader) : null
    if (leader !== null && first?.status === 500 && first.text.includes('internal error'))
      return { ...cluster, memberId: null, members: null, report: { ...report, ...this.#unlisted(leader, first) } }
    const listed = await (first ? this.#parseFirstList(first) : this.#readServers(health, leader, known))
    const servers = listed === 'refused' ? null : listed
    const members = servers
      ? this.#membersOf(servers, health, leader)
      : known.map((each) => ({ ...each, addresses: [] }))
    const own = identify(this.#endpoint, members, known, leader)
    if (own === undefined) return { ...cluster, memberId: null, members: this.#guessAddresses(members), report }

    const led = leader?.is_self ? servers : null
    const readings: Reading[] = [
      ...(health.sealed ? [{ rule: 'vault.sealed' } as const] : []),
      ...(listed === 'refused' && leader?.is_self ? [{ rule: 'vault.token-refused', about: null } as const] : []),
      ...(led ? leaderReadings(VAULT.id, led, known) : []),
    ]
    const group = groupOf(own, members, health, leader, led)
    const others = servers === null ? [] : members.filter(({ id }) => id !== own.id)
    return {
      ...cluster,
      memberId: own.id,
      members: [own, ...others],
      hints: members.flatMap((each) =>
        each.id === own.id || isLocated(known, each.id) ? [] : this.#addressesOf(each, members, leader),
      ),
      progress: await this.#progressOf(group, leader),
      report: {
        ...report,
        groups: [
          {
            ...group,
            ...(this.#isForwardingFailing && { writesInDoubt: 'writes-waiting' }),
            ...(droppedMembers(led ?? [], known).length > 0 && { expelsMembers: true }),
          },
        ],
        readings,
        peerStatus: peerStatusOf(led ?? []),
      },
    }
  }

  #membersOf(servers: readonly VaultServer[], health: Health, leader: Leader | null): KnownMember[] {
    return servers
      .map((server) =>
        knownMember(server, {
          [CLUSTER_ID]: health.cluster_id ?? '',
          ...(server.api && { [API_ADDRESS]: server.api }),
        }),
      )
      .map((member, _at, all) => ({
        ...member,
        notes: { ...member.notes, [LIKELY_ADDRESS]: this.#addressesOf(member, all, leader)[0] ?? '' },
      }))
  }

  async #progressOf(group: GroupObservation, leader: Leader | null): Promise<ProgressFacts> {
    const { raft_committed_index: stored, raft_applied_index: applied, is_self = false } = leader ?? {}
    const hasIndexes = stored !== undefined && applied !== undefined
    const facts = this.#check.addTo(hasIndexes ? progressOf(group, { stored, applied }) : {}, is_self)
    const isUnhindered = hasIndexes && facts.waiting?.length === 0 && !facts.requests?.[0]?.error
    return {
      ...facts,
      ...(isUnhindered && { waiting: await this.#pendingWrites(applied) }),
      // A standby does not serve its metrics to a token.
      ...this.#rejections.takeActivity(),
      limits: is_self ? this.#rejections.limits() : [],
    }
  }

  /** The member list fails like every other request, so addresses stand in for the members' names. */
  #unlisted(leader: Leader, failure: HttpResponse): Pick<MemberResponse['report'], 'groups' | 'readings'> {
    const group: GroupObservation = {
      groupId: GROUP_ID,
      role: leader.is_self ? 'leader' : 'follower',
      fence: NOT_REPORTED,
      leaderId: leader.is_self ? endpointId(this.#endpoint) : NOT_REPORTED,
      members: NOT_REPORTED,
      log: buildLogObservation({}),
      peers: [],
      writesRefused: REQUESTS_FAILING,
    }
    return { groups: [group], readings: [{ rule: REQUESTS_FAILING, about: null, detail: this.#api.describe(failure) }] }
  }

  /** Throws unless the endpoint can be observed as a member. No request before it carries the token. */
  #expectMember({ initialized, sealed, cluster_id: clusterId }: Health, known: readonly KnownMember[]): void {
    const expected = known.find(({ notes }) => notes?.[CLUSTER_ID])?.notes?.[CLUSTER_ID]
    if (!initialized)
      throw unusableError(
        t`${this.#endpoint} is not initialized.`,
        t`Initialize the server, or join it to the cluster.`,
      )
    if (sealed && known.length === 0)
      throw unusableError(
        t`${this.#endpoint} is sealed, and cannot list the members.`,
        t`Unseal the server with vault operator unseal, or specify the address of an unsealed member too.`,
      )
    if (!sealed && expected !== undefined && clusterId !== expected)
      throw unusableError(
        t`${this.#endpoint} belongs to another cluster, so Quorate did not send it the token.`,
        t`If this change is intended, detach the cluster and attach it again.`,
        { isOtherCluster: true },
      )
  }

  async #readLeader(known: readonly KnownMember[]): Promise<Leader> {
    const response = await this.#api.getWithoutToken('sys/leader')
    const error = response.status === 200 ? null : this.#api.describe(response)
    this.#connection.requests.record({ name: requestName('sys/leader'), error })
    // It fails while it cannot read the leader's entry from its storage.
    if (response.status >= 500) return { is_self: false, leader_address: '', leader_cluster_address: '' }
    if (error !== null) throw new Error(error)
    const leader = parseBody(leaderSchema, response)
    // A member that has just joined has no index yet.
    if (leader.raft_applied_index !== undefined || known.length > 0) return leader
    throw unusableError(
      t`${this.#endpoint} does not use integrated storage.`,
      t`Attach the cluster that provides Vault’s storage instead.`,
    )
  }

  /** Null if the list was not read. The first list is required; afterwards the members can be observed without one. */
  async #readServers(
    health: Health,
    leader: Leader | null,
    known: readonly KnownMember[],
  ): Promise<readonly VaultServer[] | 'refused' | null> {
    const isDue = leader?.is_self || performance.now() - this.#listedAtMs >= STANDBY_LIST_INTERVAL_MS
    if (!isDue || !hasLeader(health, leader)) return null
    const response = await (leader?.is_self ? this.#check.run() : this.#api.tryGet(STATE_PATH))
    this.#listedAtMs = performance.now()
    this.#isForwardingFailing = !leader?.is_self && (response === null || response.status === 500)
    if (response?.status === 403) return 'refused'
    const servers = tryParseBody(autopilotSchema, response)
    if (!servers?.length) return null
    const isComplete = findMemberByAddress(known, this.#endpoint) && servers.every(({ id }) => isLocated(known, id))
    return isComplete ? servers : this.#withApiAddresses(servers)
  }

  async #requestFirstList(health: Health, leader: Leader | null): Promise<HttpResponse> {
    const response = hasLeader(health, leader) ? await this.#api.get(STATE_PATH) : null
    if (response === null || response.status === 307)
      throw unusableError(
        t`${this.#endpoint} cannot reach an active node, and only the active node can list the members.`,
        t`Unseal or start a majority of the members, then try again.`,
      )
    return response
  }

  #parseFirstList(response: HttpResponse): Promise<readonly VaultServer[]> {
    const grant = `path "${STATE_PATH}" { capabilities = ["read"] }`
    return this.#withApiAddresses(
      parseBody(autopilotSchema, this.#api.expectOk(response, t`read on ${STATE_PATH}`, grant)),
    )
  }

  async #withApiAddresses(servers: readonly VaultServer[]): Promise<readonly VaultServer[]> {
    const nodes = tryParseBody(haStatusSchema, await this.#api.tryGet('sys/ha-status'))?.nodes ?? []
    return servers.map((server) => {
      const api = nodes.find((node) => node.cluster_address === server.address.toLowerCase())?.api_address
      // An address that several members share is that of a load balancer.
      return api && nodes.filter((node) => node.api_address === api).length === 1 ? { ...server, api } : server
    })
  }

  /** Where a member may respond, likeliest first. */
  #addressesOf(member: KnownMember, members: readonly KnownMember[], leader: Leader | null): string[] {
    const samePort = atSamePort(raftAddressOf(member), this.#endpoint)
    const sharesHost = membersAtHost(members, samePort).length > 1
    const advertised =
      member.notes?.[API_ADDRESS] ??
      (sharesHost && member === namedLeader(members, leader) ? leader?.leader_address : '')
    return [...new Set([advertised || samePort, samePort])]
  }

  /** For an endpoint that matches no member, such as an alias: it only leads to the members. */
  #guessAddresses(members: readonly KnownMember[]): KnownMember[] {
    if (membersAtHost(members, this.#endpoint).length > 1)
      throw unusableError(
        t`Several members run on the same host as ${this.#endpoint}, and a standby does not report which member it is.`,
        t`Grant the token read access to sys/ha-status, and use each member’s api_addr as its address.`,
      )
    return members.map((each) => ({ ...each, addresses: this.#addressesOf(each, members, null) }))
  }

  #metricsOf(health: Health, leader: Leader | null): Record<`${string}.${string}`, number> {
    const [committed, applied] = [Number(leader?.raft_committed_index), Number(leader?.raft_applied_index)]
    const isConnected = leader?.is_self === false && hasLeader(health, leader)
    return compactMetricValues({
      'vault.commits': this.#rates({ commits: committed }).commits,
      'vault.apply-backlog': Math.max(0, committed - applied),
      'vault.heartbeat-age': health.last_request_forwarding_heartbeat_ms,
      'vault.echo': isConnected ? health.echo_duration_ms : undefined,
      'vault.sealed': Number(health.sealed),
    })
  }
}

export const { connect, testConnection } = createSessionDriver(VAULT, (connection) => new VaultSession(connection))
export const openCanary = canaryAt(VAULT, CANARY_PATH, 'sys/health')
