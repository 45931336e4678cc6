/** The linearizable reads at one member. Unlike Status, they pass through Raft. */
import { Code, type GrpcError } from '#main/outgoing/grpc'
import { t } from '#core/base'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import type { Requests } from '../../polling/requests'
import { sideIntervalMs, type Paced } from '../../polling/side-requests'
import { isLeader, settledIndexOf } from './availability'
import type { EtcdEndpoint } from './endpoint'
import type { MemberHttpEndpoints } from './http-endpoints'
import { CHECK_TIMEOUT_MS, HEALTH_INTERVAL_MS } from './limits'
import type { EtcdResponse } from './response'
import { healthFailureOf } from './status-fallback'
import type { TokenHolder } from './token'

/** Before 3.5, each request for /health is a Raft proposal, and MemberList bypasses Raft. */
const BEFORE_3_5 = /^3\.[0-4]\./

/** Any other error, such as a denial, comes before Raft is asked. */
const isUnanswered = ({ code, details }: GrpcError): boolean =>
  [Code.DEADLINE_EXCEEDED, Code.UNAVAILABLE, Code.CANCELLED].includes(code) ||
  /timed out|deadline exceeded/.test(details)

export class HealthChecks {
  readonly #channel: EtcdEndpoint
  readonly #token: TokenHolder
  readonly #http: MemberHttpEndpoints
  readonly #requests: Requests
  #pageReadAtMs = -Infinity
  /** The count of failed proposals before the last read that completed. */
  #clearedFailures = 0
  /** The last count that could be read. */
  #failures = 0
  /** The applied index at the last read, if that did not pass through Raft. */
  #unprovenAt: bigint | null = null
  #isReading = false

  constructor(channel: EtcdEndpoint, token: TokenHolder, http: MemberHttpEndpoints, requests: Requests) {
    this.#channel = channel
    this.#token = token
    this.#http = http
    this.#requests = requests
  }

  /** Reads /health if it is due. The member logs each failure, so it is not asked while Status has a reason. */
  async readPage({ status: { version, errors, isLearner }, health }: EtcdResponse, access: Paced): Promise<void> {
    if (BEFORE_3_5.test(version) || isLearner || errors.length > 0 || !health?.metrics) return
    if (performance.now() - this.#pageReadAtMs < sideIntervalMs(access, HEALTH_INTERVAL_MS)) return
    this.#pageReadAtMs = performance.now()
    const page = await this.#http.tryGet('/health', CHECK_TIMEOUT_MS)
    this.#requests.record({
      name: '/health',
      kind: 'health',
      error: page === null ? t`no response` : healthFailureOf(page),
    })
  }

  /**
   * Once its client has given up, an entry that hangs in the leader's flush shows in no index or gauge. A read after
   * each failed proposal tells whether Raft still runs. Undefined if no read can tell, until the log moves.
   */
  async isRaftBlocked(response: EtcdResponse, waitMs: number): Promise<boolean | undefined> {
    const failures = (this.#failures = response.health?.metrics?.failed ?? this.#failures)
    if (!isLeader(response)) return false
    if (failures !== this.#clearedFailures && !this.#isReading)
      await withTimeoutOr(this.#read(failures, response), waitMs, undefined)
    if (failures !== this.#clearedFailures) return true
    return settledIndexOf(response.status) === this.#unprovenAt ? undefined : false
  }

  async #read(failures: number, { status }: EtcdResponse): Promise<void> {
    const { state } = this.#token
    this.#isReading = true
    const read = await this.#channel.memberList(
      state.kind === 'held' ? state.token : null,
      Date.now() + CHECK_TIMEOUT_MS,
      true,
    )
    this.#isReading = false
    if (!read.ok && isUnanswered(read.error)) return
    this.#clearedFailures = failures
    this.#unprovenAt = read.ok && !BEFORE_3_5.test(status.version) ? null : settledIndexOf(status)
  }
}
