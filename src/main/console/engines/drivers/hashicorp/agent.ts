/** The driver of Consul and Nomad, whose agents report the statistics of the same Raft library. */
import * as v from 'valibot'
import { t } from '#core/base'
import type { GroupObservation, ProgressFacts, Role } from '#core/observation'
import type { Driver, EngineSpec, MemberResponse } from '../../engine'
import type { HttpResponse } from '../../connection/http-client'
import type { MemberConnection } from '../../connection/member-connection'
import { MEMBERS_MAX } from '../../limits'
import { compactMetricValues } from '../../polling/broker-metrics'
import { findMemberByAddress, LIKELY_ADDRESS, type KnownMember } from '../../polling/membership'
import {
  buildLogObservation,
  buildObservation,
  locationFromTags,
  NOT_REPORTED,
  timed,
  type Timed,
} from '../../polling/observation-builders'
import { createRates } from '../../polling/rates'
import { createSessionDriver, type Session } from '../../polling/session'
import {
  Api,
  durationMs,
  isTokenRejected,
  limitError,
  parseBody,
  probeAt,
  requestName,
  tryParseBody,
  unusableError,
} from './api'
import { ClientCheck, type ClientRequest } from './client-check'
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
  RAFT_ADDRESS,
  reportedMember,
  vitalsOf,
  type RaftServer,
} from './raft'
import { Rejections, type Telemetry } from './rejections'

const index = v.pipe(
  v.string(),
  v.regex(/^\d{1,20}$/),
  v.transform((digits) => BigInt(digits)),
)
const CONFIGURATION_ENTRY = /\{Suffrage:(\w+) ID:(\S{1,64}) Address:([^\s}]{1,300})\}/g

/** The parts of `stats` that both engines have. Every value is a string. */
export const COMMON_STATS = {
  raft: v.optional(
    v.object({
      state: v.string(),
      term: index,
      last_log_index: index,
      last_snapshot_index: index,
      commit_index: index,
      applied_index: index,
      fsm_pending: v.optional(index, '0'),
      last_contact: v.optional(v.string()),
      latest_configuration: v.pipe(
        v.string(),
        v.transform((text) =>
          [...text.matchAll(CONFIGURATION_ENTRY)]
            .slice(0, MEMBERS_MAX)
            .map(([, suffrage, id = '', address = '']) => ({ id, address, voter: suffrage === 'Voter' })),
        ),
      ),
    }),
  ),
  runtime: v.optional(v.object({ goroutines: v.optional(v.string()) })),
}

/** What `/v1/agent/self` reports. The rest of it, which includes the configuration, is dropped. */
export interface AgentSelf {
  readonly id: string
  readonly name: string
  readonly version: string
  /** The datacenter or region, each of which has a Raft group of its own. */
  readonly scope: string
  /** The leader's Raft address; empty if it knows none. */
  readonly leaderAddress: string
  readonly tags: Readonly<Record<string, unknown>>
  /** Without `raft`, the agent is a client. */
  readonly stats: v.InferOutput<v.ObjectSchema<typeof COMMON_STATS, undefined>>
}

export interface AgentEngine {
  readonly spec: EngineSpec
  readonly selfSchema: v.GenericSchema<unknown, AgentSelf>
  /** The policy rule that allows reading the agent. */
  readonly agentGrant: string
  readonly clientRequest?: ClientRequest
  readonly telemetry: Telemetry
}

const PEERS_PATH = 'status/peers?stale'
const HEALTH_PATH = 'operator/autopilot/health'
export const LEADER_PATH = 'status/leader?stale'
const NO_LEADER = /^""\s*$|No cluster leader/
const peersSchema = v.nullable(v.array(v.pipe(v.string(), v.regex(/^\S{1,300}:\d+$/))))
const autopilotSchema = v.object({
  Servers: v.nullish(
    v.array(
      v.object({
        ID: v.string(),
        Name: v.optional(v.string(), ''),
        SerfStatus: v.optional(v.string(), ''),
        Healthy: v.optional(v.boolean()),
      }),
    ),
    [],
  ),
})
type Autopilot = v.InferOutput<typeof autopilotSchema>['Servers']

const ROLES = new Map<string, Role>([
  ['Leader', 'leader'],
  ['Follower', 'follower'],
  ['Candidate', 'candidate'],
])

class AgentSession implements Session {
  readonly #engine: AgentEngine
  readonly #endpoint: string
  readonly #connection: MemberConnection
  readonly #api: Api
  readonly #check: ClientCheck | undefined
  readonly #rejections: Rejections
  readonly #rates = createRates<'commits'>()
  /** The Raft addresses that the endpoint listed without a token; null until it is identified. */
  #peers: readonly string[] | null = null

  constructor(engine: AgentEngine, connection: MemberConnection) {
    this.#engine = engine
    this.#endpoint = connection.endpoint
    this.#api = new Api(engine.spec, connection)
    this.#connection = connection
    this.#rejections = new Rejections(this.#api, engine.telemetry)
    this.#check = engine.clientRequest && new ClientCheck(this.#api, engine.clientRequest)
  }

  probe(fresh: MemberConnection): Promise<void> {
    return probeAt(this.#engine.spec, fresh, LEADER_PATH).catch((error: unknown) => this.#rethrow(error))
  }

  read(known: readonly KnownMember[]): Promise<MemberResponse> {
    return this.#read(known).catch((error: unknown) => this.#rethrow(error))
  }

  /** At the limit, a server often resets the connection without a reply. */
  #rethrow(error: unknown): never {
    throw error instanceof Error && 'code' in error && ['ECONNRESET', 'EPIPE'].includes(String(error.code))
      ? limitError(
          t`${this.#endpoint} is closing new connections, as it does when a client address reaches its connection limit.`,
          'if-followed',
        )
      : error
  }

  async #read(known: readonly KnownMember[]): Promise<MemberResponse> {
    const { spec, selfSchema, agentGrant } = this.#engine
    const isNew = this.#peers === null
    const peers = (this.#peers ??= await this.#identify(known))
    // Tokens are in the Raft log, which a restarted server applies only once it has a leader.
    const isLeaderless = isNew && NO_LEADER.test((await this.#api.getWithoutToken(LEADER_PATH)).text)
    const request = await timed(() => this.#api.get('agent/self'))
    if (isLeaderless && isTokenRejected(request.value))
      throw unusableError(
        t`${this.#endpoint} has no leader, so it cannot verify the token.`,
        t`Wait for an election. If no leader is elected, check that a majority of the servers are running.`,
      )
    const self = parseBody(selfSchema, this.#api.expectOk(request.value, t`the agent:read privilege`, agentGrant))
    const { raft } = self.stats
    if (raft === undefined)
      throw unusableError(
        t`${this.#endpoint} is a ${spec.name} client, not a server.`,
        peers[0] === undefined
          ? t`Specify the address of a server.`
          : t`Specify the address of a server, such as ${atSamePort(peers[0], this.#endpoint)}.`,
      )
    const autopilot = raft.state === 'Leader' ? await this.#readAutopilot() : []
    if (raft.state === 'Leader') await this.#check?.run()
    return this.#respond(self, raft, autopilot, request, known)
  }

  async #readAutopilot(): Promise<Autopilot> {
    const response = await this.#api.tryGet(HEALTH_PATH)
    const servers = tryParseBody(autopilotSchema, response)?.Servers
    // Its body is the same with status 429, which means that a server is unhealthy.
    if (response?.status === 200 || response?.status === 429)
      this.#connection.requests.record({
        name: requestName(HEALTH_PATH),
        error: servers === undefined ? this.#api.describe(response) : null,
      })
    return servers ?? []
  }

  #progressOf(group: GroupObservation, raft: NonNullable<AgentSelf['stats']['raft']>): ProgressFacts {
    const { last_log_index: last, last_snapshot_index: snapshot } = raft
    const facts = progressOf(group, {
      stored: last > snapshot ? last : snapshot,
      committed: raft.commit_index,
      // Raft counts an entry as applied once it is queued for the state machine.
      applied: raft.applied_index - raft.fsm_pending,
    })
    return this.#check?.addTo(facts, group.role === 'leader') ?? facts
  }

  /** A new endpoint gets the token only if it runs this engine, and lists a server that is known already. */
  async #identify(known: readonly KnownMember[]): Promise<readonly string[]> {
    const response = await this.#api.getWithoutToken(PEERS_PATH)
    if (response.status === 404) throw this.#api.wrongEngine(response, PEERS_PATH)
    if (response.status !== 200) throw new Error(this.#api.describe(response))
    const peers = parseBody(peersSchema, response) ?? []
    const isMember =
      known.length === 0 ||
      findMemberByAddress(known, this.#endpoint) !== undefined ||
      known.some(({ notes }) => peers.includes(notes?.[RAFT_ADDRESS] ?? ''))
    if (isMember) return peers
    throw unusableError(
      t`${this.#endpoint} does not list any of this cluster’s servers, so Quorate did not send it the token.`,
      t`Join the server to the cluster, or attach it separately.`,
    )
  }

  #respond(
    self: AgentSelf,
    raft: NonNullable<AgentSelf['stats']['raft']>,
    autopilot: Autopilot,
    request: Timed<HttpResponse>,
    known: readonly KnownMember[],
  ): MemberResponse {
    const engine = this.#engine.spec.id
    const servers = raft.latest_configuration.map((entry): RaftServer => {
      const health = autopilot.find(({ ID }) => ID === entry.id)
      const name =
        entry.id === self.id
          ? self.name
          : (known.find(({ id }) => id === entry.id)?.name ??
            health?.Name.replace(`.${self.scope}`, '') ??
            entry.address)
      const isGone = health?.SerfStatus === 'failed' || health?.SerfStatus === 'left'
      return {
        ...entry,
        name,
        isUnhealthy: health?.Healthy === false,
        ...(isGone ? { status: 'down' } : health?.Healthy && { status: 'up' }),
      }
    })
    const own = servers.find(({ id }) => id === self.id)
    const role = ROLES.get(raft.state) ?? NOT_REPORTED
    const group: GroupObservation = {
      groupId: GROUP_ID,
      role: role === 'follower' && own?.voter !== true ? 'learner' : role,
      fence: { kind: 'raft-term', value: raft.term },
      leaderId:
        self.leaderAddress === ''
          ? null
          : (servers.find(({ address }) => address === self.leaderAddress)?.id ?? NOT_REPORTED),
      members: servers.length === 0 ? NOT_REPORTED : servers.map(reportedMember),
      ...(role === 'leader' && droppedMembers(servers, known).length > 0 && { expelsMembers: true }),
      log: buildLogObservation({
        last: positionOf(raft.last_log_index),
        committed: positionOf(raft.commit_index),
        applied: positionOf(raft.applied_index),
      }),
      peers: [],
    }
    const lastContactMs = role === 'follower' && group.leaderId !== null ? durationMs(raft.last_contact) : NaN
    return {
      clusterId: self.scope,
      clusterName: `${engine} ${self.scope}`,
      memberId: self.id,
      members: [
        ...servers.map((server) =>
          knownMember(server, { [LIKELY_ADDRESS]: atSamePort(server.address, this.#endpoint) }),
        ),
        ...(own ? [] : [{ id: self.id, name: self.name, voter: false, addresses: [] }]),
      ],
      // A server that lost its data returns under its name with a new id.
      replaces: known.flatMap(({ id, name }) =>
        own && name === self.name && !servers.some((each) => each.id === id) ? id : [],
      ),
      hints: servers.flatMap(({ id, address }) =>
        id === self.id || isLocated(known, id) ? [] : atSamePort(address, this.#endpoint),
      ),
      progress: {
        ...this.#progressOf(group, raft),
        ...this.#rejections.takeActivity(),
        limits: this.#rejections.limits(),
      },
      report: buildObservation({
        rttMs: request.rttMs,
        version: self.version,
        groups: [group],
        clientAddress: this.#endpoint,
        ...locationFromTags(self.tags),
        peerStatus: peerStatusOf(servers),
        readings: [
          ...(role === 'leader' ? leaderReadings(engine, servers, known) : []),
          ...(Number.isNaN(lastContactMs) ? [] : [{ rule: `${engine}.last-contact` as const, value: lastContactMs }]),
        ],
        vitals: vitalsOf(request, this.#connection),
        metrics: compactMetricValues({
          [`${engine}.commits`]: this.#rates({ commits: Number(raft.commit_index) }).commits,
          [`${engine}.apply-backlog`]: Math.max(0, Number(raft.commit_index - raft.applied_index)),
          [`${engine}.last-contact`]: lastContactMs,
          [`${engine}.since-snapshot`]: Number(raft.last_log_index - raft.last_snapshot_index),
          [`${engine}.goroutines`]: Number(self.stats.runtime?.goroutines),
        }),
      }),
    }
  }
}

export const createAgentDriver = (engine: AgentEngine): Driver =>
  createSessionDriver(engine.spec, (connection) => new AgentSession(engine, connection))
