/** Polls one member: its REST API, and its PostgreSQL if there is a login or the API does not respond. */
import { joined, t, TextError, textOf, type Text } from '#core/base'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import type { ConnectionConfig, MemberResponse, PollResult, MemberClient } from '../../engine'
import { findMemberByAddress, type KnownMember } from '../../polling/membership'
import { createSessionDriver } from '../../polling/session'
import { connectMember } from '../../connection/tunnel'
import { connectionError, type ConnectionError } from '../../connection/errors'
import { ApiSession } from './api'
import { DatabaseConnection, checkDatabasePort, type PortState } from './database'
import { PATRONI } from './description'
import { mergeResponses } from './merge-responses'
import { awaitingCopy } from './progress'
import { DEFAULT_SETTINGS } from './responses'
import { currentCluster, storedDatabaseAddress, type ApiPollResult } from './poll-result'
import {
  memberAt,
  roleFromDatabase,
  roleFromDcs,
  roleFromApi,
  buildUnmanagedResponse,
  type KnownRole,
} from './unmanaged'

/** How many peers are queried about a member whose API does not respond. */
const PEERS_MAX = 3
/**
 * A Patroni that is merely unreachable may change roles. Without the DCS, its last reported role is trusted for this
 * long.
 */
const ROLE_TTL_MS = 10_000

export const apiDriver = (onResult: (result: ApiPollResult) => void = () => undefined, firstWaitMs?: number) =>
  createSessionDriver(PATRONI, (line) => new ApiSession(line, onResult, firstWaitMs))

/** Connects to the REST API of another member. `poll` rejects unless that member responds. */
function connectPeer(endpoint: string, access: ConnectionConfig) {
  let latest: ApiPollResult | undefined
  const member = connectMember(
    {
      ...PATRONI,
      driver: async () =>
        apiDriver((result) => {
          latest = result
        }),
    },
    endpoint,
    access,
    access.tunnels ?? null,
  )
  return {
    close: () => {
      member.close()
    },
    poll: async (timeoutMs: number, known: readonly KnownMember[]): Promise<ApiPollResult> => {
      if (!(await member.poll(timeoutMs, known)).ok || latest === undefined)
        throw new TextError(t`${endpoint} is not responding.`)
      return latest
    },
  }
}

interface IndirectEvidence {
  readonly port: PortState
  readonly other: ApiPollResult | null
}

export class PatroniMember implements MemberClient {
  readonly #endpoint: string
  readonly #access: ConnectionConfig
  readonly #api: MemberClient
  #database: DatabaseConnection | null = null
  #peers: ReturnType<typeof connectPeer>[] = []
  #lastResult: ApiPollResult | null = null
  #lastKnownRole: KnownRole | null = null
  #lastSeenAtMs = performance.now()
  #isClosed = false

  constructor(endpoint: string, access: ConnectionConfig) {
    this.#endpoint = endpoint
    this.#access = access
    this.#api = apiDriver((result) => {
      this.#lastResult = result
    }).connect(endpoint, access)
  }

  async poll(timeoutMs: number, known: readonly KnownMember[]): Promise<PollResult> {
    const deadlineMs = performance.now() + timeoutMs
    const remainingMs = (): number => deadlineMs - performance.now()
    const self = memberAt(known, this.#endpoint)
    const address = storedDatabaseAddress(self)
    const [apiPoll, databasePoll] = [this.#api.poll(timeoutMs, known), this.#pollDatabase(address, timeoutMs, known)]
    const early = await withTimeoutOr(apiPoll, timeoutMs / 2, null)
    const isUnresponsive =
      early === null || (!early.ok && ['unreachable', 'bad-answer'].includes(early.connectionError.code))
    const indirectCheck =
      isUnresponsive && address !== undefined
        ? this.#checkIndirectly(address, remainingMs, known, early === null)
        : null
    const outcome = await apiPoll
    if (outcome.ok) {
      this.#lastKnownRole = this.#lastResult && roleFromApi(this.#lastResult)
      this.#lastSeenAtMs = performance.now()
      this.#closePeers()
      return { ok: true, response: this.#mergeDatabase(outcome.response, await databasePoll) }
    }
    return self === undefined || indirectCheck === null
      ? outcome
      : this.#outcomeWithoutApi(outcome.connectionError, self, known, await indirectCheck, await databasePoll)
  }

  close(): void {
    this.#isClosed = true
    this.#api.close()
    this.#database?.close()
    this.#closePeers()
  }

  #outcomeWithoutApi(
    failure: ConnectionError,
    self: KnownMember,
    known: readonly KnownMember[],
    { port, other }: IndirectEvidence,
    database: PollResult | null,
  ): PollResult {
    const [last, cluster] = [this.#lastResult, other && currentCluster(other)]
    const unresponsiveMs = performance.now() - this.#lastSeenAtMs
    const isPaused = (other ?? last)?.own.pause === true
    // A server that is shutting down still responds to the port check.
    const isShuttingDown = database?.ok === false && database.connectionError.reachability === 'refused'
    if (database?.ok || (port === 'answers' && !isShuttingDown)) {
      const isOutdated =
        cluster === null && !isPaused && failure.reachability !== 'refused' && unresponsiveMs > ROLE_TTL_MS
      const inferred = roleFromDcs(cluster, self.name) ?? (isOutdated ? null : this.#lastKnownRole)
      this.#lastKnownRole =
        database?.ok && inferred?.role !== 'standby-leader' ? roleFromDatabase(database.response) : inferred
      return {
        ok: true,
        response: this.#mergeDatabase(
          buildUnmanagedResponse({ self, known, knownRole: this.#lastKnownRole, last, other }),
          database,
        ),
      }
    }
    if (port === 'refused') this.#lastKnownRole = null
    const unreachableOutcome = (reachability: 'unknown' | 'timeout', detail: Text): PollResult => ({
      ok: false,
      connectionError: connectionError(
        'unreachable',
        reachability,
        failure.step,
        joined(textOf(failure, 'message'), detail),
        t`Check the network route from the console to the member.`,
      ),
    })
    // Only the database's own port proves that the database is down.
    if (failure.reachability === 'refused' && port === 'silent')
      return unreachableOutcome(
        isPaused ? 'unknown' : 'timeout',
        t`PostgreSQL on this member cannot be reached, but may still be running.`,
      )
    const { ttl, loop_wait } = other?.settings ?? DEFAULT_SETTINGS
    const renewsKey =
      unresponsiveMs > 1_000 * (ttl + 2 * loop_wait) + ROLE_TTL_MS &&
      cluster?.members.some(({ name }) => name === self.name)
    return renewsKey
      ? unreachableOutcome('unknown', t`The member is still renewing its key in the store.`)
      : { ok: false, connectionError: failure }
  }

  /**
   * Checks the database port and polls peers. A member that refuses connections on both ports is down, so no peer is
   * polled.
   */
  async #checkIndirectly(
    address: string,
    remainingMs: () => number,
    known: readonly KnownMember[],
    isLate: boolean,
  ): Promise<IndirectEvidence> {
    const portCheck = checkDatabasePort(address, this.#access, remainingMs())
    const other =
      isLate || (await withTimeoutOr(portCheck, remainingMs() / 2, null)) !== 'refused'
        ? await this.#pollPeers(remainingMs(), known)
        : null
    return { port: await portCheck, other }
  }

  /** Returns the first result that includes the DCS state, or else any result. */
  async #pollPeers(timeoutMs: number, known: readonly KnownMember[]): Promise<ApiPollResult | null> {
    if (this.#peers.length === 0 && !this.#isClosed) {
      const others = known
        .filter((member) => member !== findMemberByAddress(known, this.#endpoint))
        .flatMap(({ addresses }) => addresses.slice(0, 1))
      this.#peers = others.slice(0, PEERS_MAX).map((endpoint) => connectPeer(endpoint, this.#access))
    }
    const results = this.#peers.map((other) => other.poll(timeoutMs, known))
    const withDcs = results.map(async (response) =>
      currentCluster(await response) === null ? Promise.reject(new Error('no store')) : response,
    )
    return Promise.any(withDcs)
      .catch(() => Promise.any(results))
      .catch(() => null)
  }

  #closePeers(): void {
    for (const other of this.#peers.splice(0)) other.close()
  }

  /** Returns null without a login, and until the address is known. */
  async #pollDatabase(
    address: string | undefined,
    timeoutMs: number,
    known: readonly KnownMember[],
  ): Promise<PollResult | null> {
    if (address === undefined || this.#access.dbAuth === undefined || this.#isClosed) return null
    if (this.#database?.address !== address) {
      this.#database?.close()
      this.#database = new DatabaseConnection(address, this.#access)
    }
    const outcome = await this.#database.poll(timeoutMs, known, this.#lastResult ? awaitingCopy(this.#lastResult) : [])
    const system = this.#lastResult?.own.database_system_identifier
    return outcome.ok && system && outcome.response.clusterId !== system
      ? {
          ok: false,
          connectionError: connectionError(
            'different-clusters',
            'unknown',
            'status',
            t`${address} belongs to another cluster.`,
            t`Check postgresql.connect_address.`,
          ),
        }
      : outcome
  }

  #mergeDatabase(response: MemberResponse, database: PollResult | null): MemberResponse {
    if (this.#access.dbAuth === undefined)
      return { ...response, progress: { ...response.progress, activity: { lacks: ['pg_monitor'] } } }
    return database === null
      ? response
      : mergeResponses(response, database, this.#access.dbAuth?.password !== '', this.#lastResult)
  }
}
