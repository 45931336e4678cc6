/**
 * The Docker driver: the managers of a Swarm. It sends GET requests for three paths, and never for `/swarm`, which
 * holds the join tokens. All but `/_ping` go to the leader, and hang for up to 20 s without one.
 */
import { t, type Text } from '#core/base'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import type { MemberResponse } from '../../engine'
import { connectionError, DriverError, wrongEngineError } from '../../connection/errors'
import type { HttpClient, HttpResponse } from '../../connection/http-client'
import type { MemberConnection } from '../../connection/member-connection'
import { ABANDON_AFTER_MS, MEMBERS_MAX } from '../../limits'
import { parseBoundedJson, parseWithSchema } from '../../polling/bounded-json'
import { compactMetricValues } from '../../polling/broker-metrics'
import { findMemberByAddress, type KnownMember } from '../../polling/membership'
import { buildObservation, clockOffsetMs, NOT_REPORTED, timed } from '../../polling/observation-builders'
import { createSessionDriver, type Session } from '../../polling/session'
import { DOCKER } from './description'
import { membersOf, relayedBy, reportOf, type Listing } from './observation'
import { infoSchema, managersSchema, type Info } from './responses'

const MANAGERS_PATH = `/nodes?filters=${encodeURIComponent('{"role":{"manager":true}}')}`
/** How long a poll waits for the leader. A manager must not appear hung for its leader. */
const LEADER_WAIT_MS = 1_000
/** The same for the first poll, which has nothing to show without the leader. */
const FIRST_WAIT_MS = 3_000
/** The daemon's own timeout is 20 s. */
const REQUEST_TIMEOUT_MS = 25_000
/** `/info` runs programs, and lists all nodes to count them. */
const INFO_INTERVAL_MS = { usual: 10_000, inDoubt: 1_000 } as const

const unusableError = (message: Text, hint: Text): DriverError =>
  new DriverError(connectionError('bad-answer', 'unknown', 'status', message, hint))

/** Starts a request unless the last one is in flight. Resolves to null if it fails. */
function oneAtATime(http: HttpClient, path: string): () => Promise<HttpResponse | null> {
  let inFlight: Promise<HttpResponse | null> | null = null
  return () => (inFlight ??= http.tryGet(path, REQUEST_TIMEOUT_MS).finally(() => (inFlight = null)))
}

class ManagerSession implements Session {
  readonly #endpoint: string
  readonly #http: HttpClient
  readonly #requestInfo: ReturnType<typeof oneAtATime>
  readonly #awaitListError: ReturnType<typeof oneAtATime>
  #info: Info | null = null
  #infoAtMs = -Infinity
  /** The last request for the list that ended at all, ended with an error. */
  #isLeaderless = false
  /** Counts the lists received, so that a late error cannot override a newer list. */
  #listings = 0
  #isUnanswered = false

  constructor(connection: MemberConnection) {
    this.#endpoint = connection.endpoint
    this.#http = connection.httpClient()
    this.#requestInfo = oneAtATime(this.#http, '/info')
    // With a backoff of its own: it waits until the daemon gives up.
    this.#awaitListError = oneAtATime(connection.httpClient(), MANAGERS_PATH)
  }

  async probe(fresh: MemberConnection): Promise<void> {
    await fresh.httpClient().get('/_ping', ABANDON_AFTER_MS)
  }

  async read(known: readonly KnownMember[]): Promise<MemberResponse> {
    const ping = await timed(() => this.#http.get('/_ping', ABANDON_AFTER_MS))
    this.#expectOk(ping.value, '/_ping')
    const before = findMemberByAddress(known, this.#endpoint)
    const waitMs = known.length === 0 ? FIRST_WAIT_MS : LEADER_WAIT_MS
    const [info, listing] = await Promise.all([this.#readInfo(waitMs), this.#readListing(waitMs)])
    const managers = typeof listing === 'string' ? [] : listing
    if (info !== null && managers.length === 0) this.#expectManager(info, known)
    // A manager that is locked or has failed reports no ID.
    const [namesake, other] = known.filter(({ name }) => name === info?.Name)
    const isUnclaimed = other === undefined && namesake?.addresses.length === 0
    const memberId = info?.Swarm.NodeID || (before ?? (isUnclaimed ? namesake : undefined))?.id
    if (memberId === undefined || (known.length === 0 && managers.length === 0)) throw this.#unidentifiedError(listing)
    const { dateMs, certificateEndsAtMs } = ping.value
    return {
      clusterId: info?.Swarm.Cluster?.ID || null,
      memberId,
      members: managers.length === 0 ? null : membersOf(managers),
      relayed: relayedBy(managers),
      report: buildObservation({
        rttMs: ping.rttMs,
        version: info?.ServerVersion ?? NOT_REPORTED,
        ...reportOf(memberId, listing, info?.Swarm.LocalNodeState === 'error' ? info.Swarm.Error : undefined),
        vitals: {
          'clock-offset-ms': clockOffsetMs(ping, dateMs, 1_000),
          ...(Number.isFinite(certificateEndsAtMs) && { 'certificate-ends-at': certificateEndsAtMs }),
        },
        metrics: compactMetricValues({
          'docker.reachable-managers': managers.filter(({ isReachable }) => isReachable).length || undefined,
          'docker.nodes': info?.Swarm.Nodes || undefined,
          'docker.containers': info?.ContainersRunning,
          'docker.goroutines': info?.NGoroutines,
          'docker.open-files': info?.NFd,
        }),
      }),
    }
  }

  #expectOk(response: HttpResponse, path: string): HttpResponse {
    const { status } = response
    if (status === 200) return response
    if (status === 401 || status === 403)
      throw new DriverError(
        connectionError(
          'no-rights',
          'auth-failed',
          'auth',
          t`${this.#endpoint} denied GET ${path}.`,
          t`Allow GET for /_ping, /info and /nodes in the proxy or the authorization plug-in.`,
        ),
      )
    throw status === 404
      ? new DriverError(wrongEngineError(this.#endpoint, DOCKER, `an HTTP server (status 404 for ${path})`))
      : new Error(`status ${status} for ${path}`)
  }

  /** Returns the last known values if the request is slow or fails. */
  async #readInfo(waitMs: number): Promise<Info | null> {
    const intervalMs =
      this.#info?.Swarm.Cluster?.ID && !this.#isLeaderless ? INFO_INTERVAL_MS.usual : INFO_INTERVAL_MS.inDoubt
    const isFresh = performance.now() - this.#infoAtMs < intervalMs
    const response = isFresh ? null : await withTimeoutOr(this.#requestInfo(), waitMs, null)
    if (response !== null && (response.status === 200 || this.#info === null)) {
      this.#info = parseWithSchema(infoSchema, parseBoundedJson(this.#expectOk(response, '/info').text))
    }
    if (response !== null) this.#infoAtMs = performance.now()
    return this.#info
  }

  /** A request to a lost leader hangs even after the election, so a later poll sends its own. */
  async #readListing(waitMs: number): Promise<Listing> {
    const endMs = performance.now() + waitMs
    let response = await this.#http.tryGet(MANAGERS_PATH, waitMs)
    const wasUnanswered = this.#isUnanswered
    this.#isUnanswered = response === null
    if (response === null && wasUnanswered) {
      const startedAfter = this.#listings
      const awaited = this.#awaitListError().then((late) => {
        if (late !== null && late.status >= 500 && startedAfter === this.#listings) this.#isLeaderless = true
        return late?.status === 200 ? late : null
      })
      response = await withTimeoutOr(awaited, endMs - performance.now(), null)
    }
    if (response === null) return this.#isLeaderless ? 'leaderless' : 'waiting'
    this.#isLeaderless = response.status >= 500
    if (this.#isLeaderless) return response.text.includes('needs to be unlocked') ? 'locked' : 'leaderless'
    this.#listings += 1
    return parseWithSchema(managersSchema, parseBoundedJson(this.#expectOk(response, '/nodes').text)).slice(
      0,
      MEMBERS_MAX,
    )
  }

  /** Throws for a daemon that is no manager. One that is starting or locked may be a manager. */
  #expectManager({ Swarm: swarm }: Info, known: readonly KnownMember[]): void {
    if (swarm.LocalNodeState === 'inactive')
      throw unusableError(
        t`${this.#endpoint} is not part of a swarm.`,
        t`Specify a manager. To monitor the databases in this host’s containers, attach compose://PROJECT instead.`,
      )
    const isManager =
      swarm.ControlAvailable ||
      swarm.RemoteManagers.some(({ NodeID }) => NodeID === swarm.NodeID) ||
      known.some(({ id }) => id === swarm.NodeID)
    const manager = swarm.RemoteManagers[0]?.Addr.slice(0, 300).replace(/:\d+$/, '')
    if (swarm.LocalNodeState === 'active' && !isManager)
      throw unusableError(
        t`${this.#endpoint} is a worker, not a manager.`,
        manager === undefined ? t`Specify a manager.` : t`Specify a manager, such as the one on ${manager}.`,
      )
  }

  #unidentifiedError(listing: Listing): DriverError {
    if (listing === 'locked')
      return unusableError(
        t`${this.#endpoint} is locked.`,
        t`Run docker swarm unlock on that manager, or specify another manager too.`,
      )
    return typeof listing === 'string'
      ? unusableError(
          t`${this.#endpoint} cannot reach a leader, and only the leader can list the managers.`,
          t`Try again after the election, or start a majority of the managers.`,
        )
      : unusableError(
          t`${this.#endpoint} has not reported which manager it is.`,
          t`The Docker daemon is responding slowly. Try again.`,
        )
  }
}

export const { connect, testConnection } = createSessionDriver(DOCKER, (connection) => new ManagerSession(connection))
