/**
 * Polls one member's REST API: its own status in every poll, and the DCS (distributed configuration store)
 * periodically.
 */
import { t, TextError } from '#core/base'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { isDialable } from '../../polling/sanitize'
import type { MemberResponse } from '../../engine'
import type { HttpClient } from '../../connection/http-client'
import { ABANDON_AFTER_MS } from '../../limits'
import type { MemberConnection } from '../../connection/member-connection'
import type { KnownMember } from '../../polling/membership'
import { createRefreshSchedule } from '../../polling/side-requests'
import { failureText } from '../../polling/requests'
import { createRates } from '../../polling/rates'
import { timed } from '../../polling/observation-builders'
import type { Session } from '../../polling/session'
import { missingPrivilegeError, versionTooOldError, DriverError } from '../../connection/errors'
import { PATRONI } from './description'
import { buildMemberResponse } from './observation'
import {
  apiEndpointOf,
  lockHolderOf,
  parseMemberStatus,
  acceptsWrites,
  walEndOf,
  type Cluster,
  type History,
  type MemberStatus,
} from './responses'
import { createSwitchoverDetector } from './switchover'
import { identifySelf, dcsUnreachableForMs, type ApiPollResult } from './poll-result'
import { DcsReader, type Sighting } from './dcs-reader'
import { Backoff } from '../../polling/backoff'

/** `/cluster` makes the member read the DCS. */
const DCS_INTERVAL_MS = 2_000
/** How long a poll waits for the DCS, so that a member does not appear hung because its DCS or its leader is. */
const DCS_WAIT_MS = 300
const FIRST_DCS_WAIT_MS = 1_000
const LEADER_TIMEOUT_MS = 500
const TOO_OLD = /^[01]\./

const fetchWalEnd = (http: HttpClient): Promise<bigint | null> =>
  http
    .tryGet('/patroni', LEADER_TIMEOUT_MS)
    .then((response) => (response?.status === 200 ? walEndOf(parseMemberStatus(response.text)) : null))
    .catch(() => null)

/** The latest promotions that a primary reports. */
const PROMOTIONS_MAX = 5

export class ApiSession implements Session {
  readonly #connection: MemberConnection
  readonly #http: HttpClient
  readonly #onResult: (result: ApiPollResult) => void
  readonly #dcs: DcsReader
  readonly #firstWaitMs: number
  readonly #leaderBackoff = new Backoff()
  #cluster: Cluster | null = null
  #history: History = []
  #lag: bigint | undefined
  #dcsDueAtMs = 0
  #needsDcsRead = false
  #hasTriedSettings = false
  #needsSettingsRead = false
  readonly #isDcsDue = createRefreshSchedule()
  readonly #areSettingsDue = createRefreshSchedule('rarely')
  readonly #ratesOf = createRates<'wal'>()
  readonly #isSwitchingOver = createSwitchoverDetector()

  /** `onResult` receives the raw data behind each report. */
  constructor(
    connection: MemberConnection,
    onResult: (result: ApiPollResult) => void,
    firstWaitMs = FIRST_DCS_WAIT_MS,
  ) {
    this.#connection = connection
    this.#http = connection.httpClient()
    this.#dcs = new DcsReader(connection.endpoint, this.#http)
    this.#firstWaitMs = firstWaitMs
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
          t`permission to GET /patroni`,
          t`let the proxy in front of Patroni pass GET /patroni, /cluster, /config and /history`,
        ),
      )
    if (status !== 200) throw new TextError(t`/patroni returned status ${status}`)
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
    const seemsCutOffFromDcs = dcsUnreachableForMs({ own, dateMs, settings: this.#dcs.settings }) !== null
    if (this.#isDcsDue(this.#connection.access, ...changeKeys) || seemsCutOffFromDcs) this.#needsDcsRead = true
    // The settings determine whether commits wait, so a primary reads them more often.
    if (
      this.#areSettingsDue(this.#connection.access, ...changeKeys) ||
      seemsCutOffFromDcs ||
      this.#exceedsMaximumLag ||
      (acceptsWrites(own) && this.#needsDcsRead)
    )
      this.#needsSettingsRead = true
    let pendingUpdate: Promise<void> | undefined
    if ((this.#needsDcsRead || this.#needsDcsEveryPoll(own)) && performance.now() >= this.#dcsDueAtMs) {
      // The first report should list the members.
      const isFirst = this.#dcsDueAtMs === 0
      const reading = this.#readDcs({ own, dateMs, atMs: performance.now() }, known)
      const isLate = await withTimeoutOr(
        reading.then(() => false),
        isFirst ? this.#firstWaitMs : DCS_WAIT_MS,
        true,
      )
      if (isFirst && isLate) pendingUpdate = reading
    }
    const partialResult = {
      ...timing,
      endpoint,
      known,
      own,
      dateMs,
      certificateEndsAtMs,
      cluster: this.#cluster,
      settings: this.#dcs.settings,
    }
    const result: ApiPollResult = {
      ...partialResult,
      isConfigUnread: this.#hasTriedSettings && this.#dcs.settings === null,
      history: this.#history,
      lag: own.xlog && !acceptsWrites(own) ? this.#lag : undefined,
      isSwitchingOver: this.#isSwitchingOver(partialResult),
      walBytesPerSecond: this.#ratesOf({ wal: Number(walEndOf(own) ?? NaN) }).wal,
    }
    this.#onResult(result)
    return { ...buildMemberResponse(result), ...(pendingUpdate && { pendingUpdate }) }
  }

  get #exceedsMaximumLag(): boolean {
    return (this.#lag ?? 0n) > (this.#dcs.settings?.maximum_lag_on_failover ?? Infinity)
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

  async #readDcs(seen: Sighting, known: readonly KnownMember[]): Promise<void> {
    const { own } = seen
    const withSettings = this.#needsSettingsRead || this.#dcs.settings === null
    this.#dcsDueAtMs = Infinity
    this.#needsDcsRead = this.#needsSettingsRead = false
    const cluster = (this.#cluster = await this.#recorded('/cluster', seen, this.#dcs.readCluster(seen)))
    if (cluster === null) this.#needsSettingsRead ||= withSettings
    else {
      if (withSettings) await this.#recorded('/config', seen, this.#dcs.readSettings(seen))
      this.#hasTriedSettings = true
      await this.#readForkPoint(seen, cluster, withSettings)
    }
    this.#lag =
      cluster === null
        ? undefined
        : await this.#measureLag(
            cluster,
            identifySelf({ endpoint: this.#connection.endpoint, known, own, cluster })?.name,
          )
    this.#dcsDueAtMs = performance.now() + DCS_INTERVAL_MS
  }

  /** Resolves to null if the request fails. A member that misses the DCS is reported as such. */
  async #recorded<Value>(name: string, seen: Sighting, request: Promise<Value>): Promise<Value | null> {
    const { requests } = this.#connection
    try {
      const value = await request
      requests.record({ name, error: null })
      return value
    } catch (error) {
      if (dcsUnreachableForMs({ ...seen, settings: this.#dcs.settings }) === null)
        requests.record({ name, error: failureText(error) })
      return null
    }
  }

  /** A primary needs the end of the timeline before its own, and a standby that of its own, once it has ended. */
  async #readForkPoint(seen: Sighting, cluster: Cluster, withSettings: boolean): Promise<void> {
    const [own, isPrimary] = [seen.own.timeline ?? 0n, acceptsWrites(seen.own)]
    const ended = isPrimary ? own - 1n : own
    const isDue = isPrimary ? withSettings : own < (lockHolderOf(cluster)?.timeline ?? 0n)
    if (!isDue || ended < 1n || this.#history.at(-1)?.[0] === ended) return
    const history = await this.#recorded('/history', seen, this.#dcs.readHistory(seen))
    this.#history = history?.filter(([timeline]) => timeline <= ended).slice(isPrimary ? -PROMOTIONS_MAX : -1) ?? []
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
      this.#leaderBackoff.isWaiting ||
      !api ||
      !isDialable(api) ||
      stored <= (this.#dcs.settings?.maximum_lag_on_failover ?? Infinity)
    )
      return stored
    const leader = this.#connection.openSibling(api)
    const ahead = await fetchWalEnd(leader.httpClient())
    leader.close()
    if (ahead === null) this.#leaderBackoff.recordTimeout(DCS_INTERVAL_MS)
    else this.#leaderBackoff.reset()
    const behind = ahead === null ? null : await fetchWalEnd(this.#http)
    return ahead === null || behind === null ? stored : ahead > behind ? ahead - behind : 0n
  }
}
