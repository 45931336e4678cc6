/** The canary writes of one cluster: to one member, one at a time. */
import { errorText, localize, mapText, redactMessage, t, TextError } from '#core/base'
import type { CanaryResult, NodeObservation } from '#core/observation'
import type { OwnRequests } from '#core/activity'
import { UntrustedError } from '../connection/negotiation'
import type { CanaryConnection } from '..'
import { withTimeoutOr } from '../../platform/time/with-timeout'

export const CANARY_LIMITS = {
  everyMs: 5_000,
  blockedAfterMs: 5_000,
  connectMs: 10_000,
  reconnectMs: 60_000,
  errorCharacters: 200,
} as const

const sanitizeError = (text: string): string =>
  redactMessage(text)
    .replace(/[\p{C}\s]+/gu, ' ')
    .trim()
    .slice(0, CANARY_LIMITS.errorCharacters)

interface Session {
  readonly nodeId: string
  connection: CanaryConnection | null
  connectedAtMs: number
  /** Since they were last taken. */
  requests: { writes: number; errors: number }
  attempt: Promise<void> | null
  startedAtMs: number
  /** When the write in flight was sent, or the member was last unreachable. Null if no write is in flight. */
  waitingSinceMs: number | null
  result: CanaryResult | null
}

export class CanaryWriter {
  readonly #open: (leader: NodeObservation) => Promise<CanaryConnection>
  readonly #nowMs: () => number
  #session: Session | null = null

  constructor(open: (leader: NodeObservation) => Promise<CanaryConnection>, nowMs: () => number) {
    this.#open = open
    this.#nowMs = nowMs
  }

  get result(): CanaryResult | null {
    const { waitingSinceMs = null, result = null } = this.#session ?? {}
    return waitingSinceMs !== null && Math.abs(this.#nowMs() - waitingSinceMs) >= CANARY_LIMITS.blockedAfterMs
      ? { outcome: 'blocked', atMs: waitingSinceMs }
      : result
  }

  /** Writes if a write is due. Resolves when the write in flight ends, which a blocked one may never do. */
  async step(leader: NodeObservation | null): Promise<void> {
    if (leader === null) {
      // Drop the last result, so that a stale refusal does not outlast its cause.
      if (this.#session?.attempt === null) this.close()
      return
    }
    if (this.#session?.nodeId !== leader.nodeId) this.close()
    const session = (this.#session ??= {
      nodeId: leader.nodeId,
      connection: null,
      connectedAtMs: -Infinity,
      requests: { writes: 0, errors: 0 },
      attempt: null,
      startedAtMs: -Infinity,
      waitingSinceMs: null,
      result: null,
    })
    if (session.attempt === null && Math.abs(this.#nowMs() - session.startedAtMs) >= CANARY_LIMITS.everyMs) {
      session.startedAtMs = this.#nowMs()
      session.attempt = this.#write(session, leader).finally(() => {
        session.attempt = null
      })
    }
    await session.attempt
  }

  /** Adds the result to the observation of the member that it writes to. */
  annotate(observation: NodeObservation): NodeObservation {
    const session = this.#session
    if (session?.nodeId !== observation.nodeId) return observation
    if (observation.reachability === 'ok')
      return this.result === null ? observation : { ...observation, canary: this.result }
    // A write that waits for an unreachable member is no evidence of a blocked commit.
    if (session.waitingSinceMs !== null) session.waitingSinceMs = this.#nowMs()
    return observation
  }

  isConfirmedBy(nodeId: string): boolean {
    return this.#session?.nodeId === nodeId && this.result?.outcome === 'confirmed'
  }

  /** Adds a write that has reached the member in another way. */
  count(nodeId: string, outcome: CanaryResult['outcome']): void {
    if (this.#session?.nodeId === nodeId) this.#session.requests[outcome === 'confirmed' ? 'writes' : 'errors'] += 1
  }

  /** Returns the requests to this member since the last call, which the member counts among those of its clients. */
  takeRequests(nodeId: string): OwnRequests | undefined {
    if (this.#session?.nodeId !== nodeId) return undefined
    const { requests } = this.#session
    this.#session.requests = { writes: 0, errors: 0 }
    return requests
  }

  /** Replaces the connection after its next write. */
  reconnectSoon(): void {
    if (this.#session) this.#session.connectedAtMs = -Infinity
  }

  close(): void {
    this.#session?.connection?.close()
    this.#session = null
  }

  async #write(session: Session, leader: NodeObservation): Promise<void> {
    try {
      if (session.connection === null) session.connectedAtMs = this.#nowMs()
      session.connection ??= await this.#connect(leader)
      if (session !== this.#session) return session.connection.close()
      session.waitingSinceMs = this.#nowMs()
      const sentMs = performance.now()
      const refusal = await session.connection.write()
      const atMs = this.#nowMs()
      session.result =
        refusal === null
          ? { outcome: 'confirmed', atMs, latencyMs: Math.ceil(performance.now() - sentMs) }
          : { outcome: 'refused', atMs, error: sanitizeError(refusal) }
    } catch (error) {
      // The changed certificate has an alert of its own.
      if (error instanceof UntrustedError) return void (session.result = null)
      session.result = {
        outcome: 'failed',
        atMs: this.#nowMs(),
        ...localize({ error: mapText(errorText(error), sanitizeError) }),
      }
    } finally {
      session.waitingSinceMs = null
    }
    session.requests[session.result.outcome === 'confirmed' ? 'writes' : 'errors'] += 1
    // An open connection outlives a changed password, rule or certificate that turns every new client away.
    if (session.result.outcome === 'failed' || this.#nowMs() - session.connectedAtMs >= CANARY_LIMITS.reconnectMs) {
      session.connection?.close()
      session.connection = null
    }
  }

  async #connect(leader: NodeObservation): Promise<CanaryConnection> {
    const opening = this.#open(leader)
    const connection = await withTimeoutOr(opening, CANARY_LIMITS.connectMs, null)
    if (connection !== null) return connection
    opening.then(
      (late) => {
        late.close()
      },
      () => undefined,
    )
    throw new TextError(t`The login timed out.`)
  }
}
