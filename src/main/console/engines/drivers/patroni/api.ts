/**
 * Polls one member's REST API: its own status in every poll, and the DCS (distributed configuration store)
 * periodically.
 */
import { withTimeoutOr } from '../../../time/with-timeout'
import { isDialable } from '../../polling/sanitize'
import type { MemberResponse } from '../../engine'
import type { HttpClient } from '../../connection/http-client'
import { ABANDON_AFTER_MS } from '../../limits'
import type { MemberConnection } from '../../connection/member-connection'
import type { KnownMember } from '../../polling/membership'
import { createRefreshSchedule } from '../../polling/background-fetch'
import { createRates } from '../../polling/rates'
import { timed } from '../../polling/observation-builders'
import type { Session } from '../../polling/session'
import { missingPrivilegeError, versionTooOldError, DriverError } from '../../connection/errors'
import { PATRONI } from './description'
import { buildMemberResponse } from './observation'
import {
  apiEndpointOf,
  parseCluster,
  parseHistory,
  lockHolderOf,
  parseMemberStatus,
  parseSettings,
  acceptsWrites,
  walEndOf,
  type Cluster,
  type History,
  type MemberStatus,
  type Settings,
} from './responses'
import { createSwitchoverDetector } from './switchover'
import { identifySelf, dcsUnreachableForMs, type ApiPollResult } from './poll-result'

/** `/cluster` makes the member read the DCS. */
const DCS_INTERVAL_MS = 2_000
const DCS_TIMEOUT_MS = 5_000
/** How long a poll waits for the DCS, so that a member does not appear hung because its DCS or its leader is. */
const DCS_WAIT_MS = 300
const LEADER_TIMEOUT_MS = 500
const TOO_OLD = /^[01]\./

const fetchOrNull = <Value>(
  http: HttpClient,
  path: string,
  parse: (text: string) => Value,
  timeoutMs = DCS_TIMEOUT_MS,
): Promise<Value | null> =>
  http
    .get(path, timeoutMs)
    .then(({ status, text }) => (status === 200 ? parse(text) : null))
    .catch(() => null)

export class ApiSession implements Session {
  readonly #connection: MemberConnection
  readonly #http: HttpClient
  readonly #onResult: (result: ApiPollResult) => void
  #cluster: Cluster | null = null
  #settings: Settings | null = null
  #history: History = []
  #lag: bigint | undefined
  #dcsDueAtMs = 0
  #needsDcsRead = false
  #needsSettingsRead = false
  readonly #isDcsDue = createRefreshSchedule()
  readonly #areSettingsDue = createRefreshSchedule('rarely')
  readonly #ratesOf = createRates<'wal'>()
  readonly #isSwitchingOver = createSwitchoverDetector()

  /** `onResult` receives the raw data behind each report. */
  constructor(connection: MemberConnection, onResult: (result: ApiPollResult) => void) {
    this.#connection = connection
    this.#http = connection.httpClient()
    this.#onResult = onResult
  }

  async read(known: readonly KnownMember[]): Promise<MemberResponse> {
    const { endpoint } = this.#connection
    const {
      value: { status, text, dateMs, certificateEndsAtMs },
      ...timing
    } = await timed(() => this.#http.get('/patroni', ABANDON_AFTER_MS))
    if (status === 401 || status === 403)
      throw new DriverError(
        missingPrivilegeError(
          endpoint,
          'permission to GET /patroni',
          'let the proxy in front of Patroni pass GET /patroni, /cluster, /config and /history',
        ),
      )
    if (status !== 200) throw new Error(`/patroni has the status ${status}`)
    const own = parseMemberStatus(text)
    if (TOO_OLD.test(own.patroni.version))
      throw new DriverError(versionTooOldError(endpoint, PATRONI, own.patroni.version, '2.0'))
    const changeKeys = [
      known,
      own.role,
      own.state,
      own.timeline,
      own.cluster_unlocked,
      own.pause,
      own.replication.map(({ sync_state }) => sync_state).join(),
    ]
    // A member also appears cut off from the DCS if loop_wait was raised since the settings were read.
    const seemsCutOffFromDcs = dcsUnreachableForMs({ own, dateMs, settings: this.#settings }) !== null
    if (this.#isDcsDue(...changeKeys) || seemsCutOffFromDcs) this.#needsDcsRead = true
    // The settings determine whether commits wait, so a primary reads them more often.
    if (
      this.#areSettingsDue(...changeKeys) ||
      seemsCutOffFromDcs ||
      this.#exceedsMaximumLag ||
      (acceptsWrites(own) && this.#needsDcsRead)
    )
      this.#needsSettingsRead = true
    if ((this.#needsDcsRead || this.#needsDcsEveryPoll(own)) && performance.now() >= this.#dcsDueAtMs) {
      // The first report must list the members if this member has recently seen the DCS.
      const hasSeenDcs = !own.cluster_unlocked || (own.pause && !seemsCutOffFromDcs)
      const waitMs = this.#dcsDueAtMs === 0 && hasSeenDcs ? DCS_TIMEOUT_MS : DCS_WAIT_MS
      await withTimeoutOr(this.#readDcs(own, known), waitMs, undefined)
    }
    const partialResult = {
      ...timing,
      endpoint,
      known,
      own,
      dateMs,
      certificateEndsAtMs,
      cluster: this.#cluster,
      settings: this.#settings,
    }
    const result: ApiPollResult = {
      ...partialResult,
      history: this.#history,
      lag: own.xlog && !acceptsWrites(own) ? this.#lag : undefined,
      isSwitchingOver: this.#isSwitchingOver(partialResult),
      walBytesPerSecond: this.#ratesOf({ wal: Number(walEndOf(own) ?? NaN) }).wal,
    }
    this.#onResult(result)
    return buildMemberResponse(result)
  }

  get #exceedsMaximumLag(): boolean {
    return (this.#lag ?? 0n) > (this.#settings?.maximum_lag_on_failover ?? Infinity)
  }

  /**
   * All members read the same DCS, and each request costs a connection. A standby therefore reads it less often while
   * nothing is unusual.
   */
  #needsDcsEveryPoll(own: MemberStatus): boolean {
    return (
      acceptsWrites(own) ||
      own.role === 'standby_leader' ||
      own.cluster_unlocked ||
      this.#cluster === null ||
      Boolean(this.#cluster.scheduled_switchover) ||
      this.#exceedsMaximumLag
    )
  }

  async #readDcs(own: MemberStatus, known: readonly KnownMember[]): Promise<void> {
    const withSettings = this.#needsSettingsRead || this.#settings === null
    const lacksForkPoint =
      acceptsWrites(own) && own.timeline !== 1n && !this.#history.some(([timeline]) => timeline + 1n === own.timeline)
    this.#dcsDueAtMs = Infinity
    this.#needsDcsRead = this.#needsSettingsRead = false
    const [cluster, settings, history] = await Promise.all([
      fetchOrNull(this.#http, '/cluster', parseCluster),
      withSettings ? fetchOrNull(this.#http, '/config', parseSettings) : null,
      lacksForkPoint && withSettings ? fetchOrNull(this.#http, '/history', parseHistory) : null,
    ])
    this.#cluster = cluster
    this.#settings = settings ?? this.#settings
    this.#history = history?.slice(-1) ?? this.#history
    this.#lag =
      cluster === null
        ? undefined
        : await this.#measureLag(
            cluster,
            identifySelf({ endpoint: this.#connection.endpoint, known, own, cluster })?.name,
          )
    this.#dcsDueAtMs = performance.now() + DCS_INTERVAL_MS
  }

  /**
   * Members write their positions to the DCS up to one loop apart, so on a busy cluster the lag there is far too high.
   * A leader race uses the standby's current position. A lag beyond the limit is therefore measured again, first at the
   * leader and then here.
   */
  async #measureLag(cluster: Cluster, name: string | undefined): Promise<bigint | undefined> {
    const [stored, lockHolder] = [
      cluster.members.find((each) => each.name === name)?.lag ?? undefined,
      lockHolderOf(cluster),
    ]
    const api = lockHolder && apiEndpointOf(lockHolder)
    if (
      stored === undefined ||
      !api ||
      !isDialable(api) ||
      stored <= (this.#settings?.maximum_lag_on_failover ?? Infinity)
    )
      return stored
    const fetchWalEnd = (http: HttpClient): Promise<bigint | null> =>
      fetchOrNull(http, '/patroni', (text) => walEndOf(parseMemberStatus(text)), LEADER_TIMEOUT_MS)
    const leader = this.#connection.openSibling(api)
    const ahead = await fetchWalEnd(leader.httpClient())
    leader.close()
    const behind = ahead === null ? null : await fetchWalEnd(this.#http)
    return ahead === null || behind === null ? stored : ahead > behind ? ahead - behind : 0n
  }
}
