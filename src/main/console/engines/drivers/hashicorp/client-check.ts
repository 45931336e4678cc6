/**
 * A read at the leader that passes through what every write needs. The status endpoints bypass that, so they go on
 * responding when it fails.
 */
import type { ProgressFacts, ProgressReason, RequestOutcome } from '#core/observation'
import { nextBackoff } from '#core/base'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import type { HttpResponse } from '../../connection/http-client'
import { BACKOFF_MS_MAX } from '../../polling/backoff'
import { failureText } from '../../polling/requests'
import { requestName, type Api } from './api'

/** Well below the shortest timeout of a poll. A later response counts in the next poll. */
const WAIT_MS = 250
/** It doubles after each timeout. One request is always pending then, which shows a recovery at once. */
const FIRST_TIMEOUT_MS = 12_000

export interface ClientRequest {
  readonly path: string
  /** The least time between requests while they succeed. */
  readonly everyMs: number
  readonly reason: ProgressReason
}

export class ClientCheck {
  readonly #api: Api
  readonly #request: ClientRequest
  #pending: Promise<void> | null = null
  #last: (Pick<RequestOutcome, 'error' | 'kind'> & { readonly response: HttpResponse | null }) | null = null
  #dueAtMs = -Infinity
  #timeoutMs = FIRST_TIMEOUT_MS

  constructor(api: Api, request: ClientRequest) {
    this.#api = api
    this.#request = request
  }

  /** Sends the request if it is due, and waits briefly. Returns the last response; null if there was none. */
  async run(): Promise<HttpResponse | null> {
    if (this.#pending === null && performance.now() >= this.#dueAtMs) {
      this.#pending = this.#send().finally(() => (this.#pending = null))
      await withTimeoutOr(this.#pending, WAIT_MS, undefined)
    }
    return this.#last?.response ?? null
  }

  /** Adds the last outcome to a poll's facts. A failure ends with the leadership. */
  addTo(facts: ProgressFacts, isLeader: boolean): ProgressFacts {
    const { path, reason } = this.#request
    const name = requestName(path)
    if (!isLeader) {
      this.#last = null
      return { ...facts, requests: [{ name, error: null }] }
    }
    if (this.#last !== null) {
      const { error, kind } = this.#last
      return { ...facts, requests: [{ name, error, ...(kind && { kind, reason }) }] }
    }
    // A single look ends before the timeout, and must not take the silence for good news.
    return this.#pending === null || facts.waiting?.length
      ? facts
      : { ...facts, waiting: [{ on: 'commit', isUncertain: true, reason: { subject: name } }] }
  }

  async #send(): Promise<void> {
    try {
      const response = await this.#api.get(this.#request.path, this.#timeoutMs)
      // The drivers report a refused token themselves.
      const error = response.status === 200 || response.status === 403 ? null : this.#api.describe(response)
      // A rate limit concerns only this client.
      const isCommon = response.status === 500
      this.#last = { response, error, ...(isCommon && { kind: 'client' }) }
      this.#dueAtMs = performance.now() + (isCommon ? 0 : this.#request.everyMs)
      this.#timeoutMs = FIRST_TIMEOUT_MS
    } catch (error) {
      const hasTimedOut = error instanceof Error && error.name === 'AbortError'
      this.#last = { response: null, error: failureText(error), ...(hasTimedOut && { kind: 'client' }) }
      if (hasTimedOut) this.#timeoutMs = nextBackoff(this.#timeoutMs, BACKOFF_MS_MAX)
    }
  }
}
