/** The linearizable reads at one member. Unlike Status, they pass through Raft. */
import { status as Code } from '@grpc/grpc-js'
import { t } from '#core/base'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import type { Requests } from '../../polling/requests'
import { isLeader } from './availability'
import type { EtcdEndpoint } from './endpoint'
import type { MemberHttpEndpoints } from './http-endpoints'
import { CHECK_TIMEOUT_MS, HEALTH_INTERVAL_MS } from './limits'
import type { EtcdResponse } from './response'
import { healthFailureOf } from './status-fallback'
import type { TokenHolder } from './token'

/** Before 3.5, each request for /health is a Raft proposal. */
const PROPOSES_FOR_HEALTH = /^3\.[0-4]\./

export class HealthChecks {
  readonly #channel: EtcdEndpoint
  readonly #token: TokenHolder
  readonly #http: MemberHttpEndpoints
  readonly #requests: Requests
  #pageDueAtMs = 0
  /** The count of failed proposals before the last read that completed. */
  #clearedFailures = 0
  #isReading = false

  constructor(channel: EtcdEndpoint, token: TokenHolder, http: MemberHttpEndpoints, requests: Requests) {
    this.#channel = channel
    this.#token = token
    this.#http = http
    this.#requests = requests
  }

  /** Reads /health if it is due. The member logs each failure, so it is not asked while Status has a reason. */
  async readPage({ status: { version, errors, isLearner }, health }: EtcdResponse): Promise<void> {
    if (PROPOSES_FOR_HEALTH.test(version) || isLearner || errors.length > 0 || !health?.metrics) return
    if (performance.now() < this.#pageDueAtMs) return
    this.#pageDueAtMs = performance.now() + HEALTH_INTERVAL_MS
    const page = await this.#http.tryGet('/health', CHECK_TIMEOUT_MS)
    this.#requests.record({
      name: '/health',
      kind: 'health',
      error: page === null ? t`no response` : healthFailureOf(page),
    })
  }

  /**
   * Once its client has given up, an entry that hangs in the leader's flush shows in no index or gauge. A read after
   * each failed proposal tells whether Raft still runs.
   */
  async isRaftBlocked(response: EtcdResponse, waitMs: number): Promise<boolean> {
    const failures = response.health?.metrics?.failed ?? this.#clearedFailures
    if (!isLeader(response) || failures === this.#clearedFailures) return false
    if (!this.#isReading) await withTimeoutOr(this.#read(failures), waitMs, undefined)
    return failures !== this.#clearedFailures
  }

  async #read(failures: number): Promise<void> {
    const { state } = this.#token
    this.#isReading = true
    const read = await this.#channel.memberList(
      state.kind === 'held' ? state.token : null,
      Date.now() + CHECK_TIMEOUT_MS,
      true,
    )
    this.#isReading = false
    if (
      read.ok ||
      (read.error.code !== Code.DEADLINE_EXCEEDED && !/timed out|deadline exceeded/.test(read.error.details))
    )
      this.#clearedFailures = failures
  }
}
