/**
 * A session that stays open does not notice that new clients are turned away, by a limit or an expired certificate. So
 * a second connection is opened now and then, in the background.
 */
import { backoff, textOf } from '#core/base'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import { timeoutError, type ConnectionError } from '../connection/errors'
import { MemberConnection } from '../connection/member-connection'
import type { EngineSpec } from '../engine'
import { LOGIN_BACKOFF_MS, rejectionWaitMsMax } from './login-backoff'
import { nextPhase } from './phase'
import { sideIntervalMs } from './side-requests'

const PROBE_MS = { interval: 15_000, afterFailure: 3_000, timeout: 5_000 } as const
/** So many failures in a row are repeated sooner, to confirm them. */
const QUICK_RETRIES = 5

/** Whether the failure concerns only the monitoring user, or the way from the console to the member's host. */
const isOwnFailure = (
  { access }: MemberConnection,
  { reachability, code, step, isOwnLimit }: ConnectionError,
): boolean =>
  reachability === 'auth-failed' ||
  code === 'auth-failed' ||
  step === 'dns' ||
  isOwnLimit === true ||
  // Each port-forward waits for the API server and the kubelet, and each exec for Docker. No application does.
  (reachability === 'timeout' && (access.tunnels?.podAt !== undefined || access.tunnels?.containers !== undefined)) ||
  access.tunnel?.failure?.isBehindHost === false

export class ConnectionProbe {
  readonly #spec: EngineSpec
  #dueAtMs = performance.now() + PROBE_MS.interval
  #failures = 0
  #fresh: MemberConnection | null = null

  constructor(spec: EngineSpec) {
    this.#spec = spec
  }

  /** Call it when a new session has responded, which proves as much as a probe. */
  onConnected(standing: MemberConnection): void {
    if (this.#failures > 0) this.#record(standing, null)
    this.#dueAtMs = performance.now() + (1 + nextPhase()) * PROBE_MS.interval
  }

  /** `connect` resolves to null if it succeeds, and never rejects. */
  async runIfDue(
    standing: MemberConnection,
    connect: (fresh: MemberConnection) => Promise<ConnectionError | null>,
  ): Promise<void> {
    const shiftMs = this.#failures > 0 ? 0 : sideIntervalMs(standing.access, PROBE_MS.interval) - PROBE_MS.interval
    if (this.#fresh !== null || performance.now() < this.#dueAtMs + shiftMs) return
    const fresh = (this.#fresh = new MemberConnection(standing.endpoint, standing.access))
    const failure = await withTimeoutOr(
      connect(fresh),
      PROBE_MS.timeout,
      timeoutError(fresh.endpoint, 'tcp', PROBE_MS.timeout),
    )
    if (this.#fresh !== fresh) return
    this.cancel()
    // Only a new handshake shows a renewed certificate.
    if (Number.isFinite(fresh.certificateExpiresAtMs)) standing.certificateExpiresAtMs = fresh.certificateExpiresAtMs
    this.#record(standing, failure)
  }

  cancel(): void {
    this.#fresh?.close()
    this.#fresh = null
  }

  #record(standing: MemberConnection, failure: ConnectionError | null): void {
    const error = failure === null || isOwnFailure(standing, failure) ? null : textOf(failure, 'message')
    standing.requests.record({ name: 'new connection', kind: 'connect', error })
    this.#failures = failure === null ? 0 : this.#failures + 1
    this.#dueAtMs = performance.now() + this.#waitMs(failure, error === null)
  }

  #waitMs(failure: ConnectionError | null, isOwn: boolean): number {
    if (failure === null) return PROBE_MS.interval
    const waitMsMax = rejectionWaitMsMax(this.#spec, failure)
    // Only a probe shows that the trusted certificate is back.
    if (failure.isUntrusted) return backoff(PROBE_MS.interval, this.#failures - 1, waitMsMax)
    // Each attempt is a line in the server's log, and tells nothing about applications.
    if (isOwn) return waitMsMax > 0 ? LOGIN_BACKOFF_MS.blocking : PROBE_MS.interval
    const retries = Math.max(0, this.#failures - QUICK_RETRIES)
    return backoff(
      PROBE_MS.afterFailure,
      retries,
      waitMsMax === LOGIN_BACKOFF_MS.blocking ? waitMsMax : PROBE_MS.interval,
    )
  }
}
