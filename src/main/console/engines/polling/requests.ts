/** The optional requests to one member. A failure makes only that value unknown, and is kept as evidence. */
import { errorText, mapText, t, TextError, truncate, type Text } from '#core/base'
import type { RequestOutcome } from '#core/observation'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import type { ConnectionConfig } from '../engine'
import { Backoff } from './backoff'

const ERROR_CHARACTERS_MAX = 200
const SLOW_MS = 350
const RETRY_MS = 5_000

interface OptionalRequest extends Pick<RequestOutcome, 'kind' | 'reason'> {
  /** A failure after this long counts as a timeout. */
  readonly slowMs?: number
  /** The shortest wait after a timeout. It doubles twice if further ones follow. */
  readonly retryMs?: number
  /** Stops waiting, without cancelling the request. Not for a connection that serves one request at a time. */
  readonly timeoutMs?: number
  /** True for an error that must fail the poll, such as a broken connection. */
  readonly isFatal?: (error: unknown) => boolean
}

export const failureText = (error: unknown): Text =>
  error instanceof Error && error.name === 'AbortError' ? t`timed out` : errorText(error)

async function within<Value>(request: Promise<Value>, timeoutMs: number | undefined): Promise<Value> {
  if (timeoutMs === undefined) return request
  const response = await withTimeoutOr(Promise.all([request]), timeoutMs, null)
  if (response === null) throw new TextError(t`timed out`)
  return response[0]
}

export class Requests {
  readonly #secrets: readonly string[]
  readonly #outcomes = new Map<string, RequestOutcome>()
  readonly #backoffs = new Map<string, Backoff>()

  constructor(auth: ConnectionConfig['auth'] = null) {
    this.#secrets = [auth?.password ?? '', auth?.secondPassword ?? ''].filter((each) => each !== '')
  }

  /** Resolves to undefined if the request fails, and without sending it for a while after a timeout. */
  async optional<Value>(
    name: string,
    request: () => Promise<Value>,
    { slowMs = SLOW_MS, retryMs = RETRY_MS, timeoutMs, isFatal, ...about }: OptionalRequest = {},
  ): Promise<Value | undefined> {
    const backoff = this.#backoffs.get(name) ?? new Backoff(retryMs)
    this.#backoffs.set(name, backoff)
    if (backoff.isWaiting) return undefined
    try {
      const value = await backoff.track(
        () => within(request(), timeoutMs),
        Math.min(slowMs, (timeoutMs ?? Infinity) / 2),
      )
      this.record({ name, error: null, ...about })
      return value
    } catch (error) {
      if (isFatal?.(error)) throw error
      this.record({ name, error: failureText(error), ...about })
      return undefined
    }
  }

  /** Replaces an earlier outcome of that name. */
  record({ error, ...outcome }: RequestOutcome): void {
    this.#outcomes.set(outcome.name, {
      ...outcome,
      error: error === null ? null : mapText(error, (each) => this.#printable(each)),
    })
  }

  /** Returns the outcomes since the last call. */
  drain(): RequestOutcome[] {
    const outcomes = [...this.#outcomes.values()]
    this.#outcomes.clear()
    return outcomes
  }

  #printable(error: string): string {
    const withoutLogins = this.#secrets.reduce((text, secret) => text.replaceAll(secret, '***'), error)
    return truncate(withoutLogins, ERROR_CHARACTERS_MAX)
      .replace(/[\p{Cc}\s]+/gu, ' ')
      .replace(/[.。]? ?$/, '')
  }
}

const BY_MEMBER = new WeakMap<ConnectionConfig, Requests>()

/** They outlive the member's sessions, since a timeout ends a session. */
export function requestsOf(access: ConnectionConfig): Requests {
  const requests = BY_MEMBER.get(access) ?? new Requests(access.auth)
  BY_MEMBER.set(access, requests)
  return requests
}
