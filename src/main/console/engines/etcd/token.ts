/** The token of one endpoint: asked for once, kept until the member no longer takes it. Never logged. */
import type { Access } from '../engine'
import type { KnownMember } from '../membership'
import { throughTunnel } from '../through'
import type { Trouble } from '../trouble'
import { EtcdEndpoint, type CallOutcome } from './endpoint'
import { fromGrpc, isOfLearner } from './failure'
import { AUTHENTICATE_RETRY_MS, AUTHENTICATE_TIMEOUT_MS } from './limits'
import { orAfter } from '../../time/or-after'

export type TokenState =
  | { readonly kind: 'not-needed' }
  | { readonly kind: 'held'; readonly token: string }
  /** The password is wrong: asking again would not help. */
  | { readonly kind: 'rejected'; readonly trouble: Trouble }
  /** No token for now (no quorum, or the member is out of reach); questions that need none are asked all the same. */
  | { readonly kind: 'none' }

export interface Credentials {
  readonly user: string
  readonly password: string
}

export class TokenHolder {
  /** The members so far. A learner gives no token, and takes that of a voter. */
  known: readonly KnownMember[] = []
  readonly #endpoint: EtcdEndpoint
  readonly #access: Access
  #state: TokenState
  #pending: Promise<TokenState> | null = null
  #lastTriedMs = Number.NEGATIVE_INFINITY
  #votersAsked = 0

  constructor(endpoint: EtcdEndpoint, access: Access) {
    this.#endpoint = endpoint
    this.#access = access
    this.#state = access.auth === null ? { kind: 'not-needed' } : { kind: 'none' }
  }

  get state(): TokenState {
    return this.#state
  }

  /** Forgets a token that the member no longer takes. */
  drop(token: string): void {
    if (this.#state.kind !== 'held' || this.#state.token !== token) return
    this.#state = { kind: 'none' }
    this.#lastTriedMs = Number.NEGATIVE_INFINITY
  }

  /** The token, waiting for it until `deadlineMs` at most; it goes on being asked for after that. */
  async get(deadlineMs: number): Promise<TokenState> {
    if (this.#state.kind !== 'none' || this.#access.auth === null) return this.#state
    const now = Date.now()
    if (this.#pending === null && Math.abs(now - this.#lastTriedMs) >= AUTHENTICATE_RETRY_MS) {
      this.#lastTriedMs = now
      this.#pending = this.#authenticate(this.#access.auth).finally(() => {
        this.#pending = null
      })
    }
    if (this.#pending === null) return this.#state
    return orAfter(this.#pending, deadlineMs - now, { kind: 'none' })
  }

  async #authenticate({ user, password }: Credentials): Promise<TokenState> {
    const ask = (endpoint: EtcdEndpoint) => endpoint.authenticate(user, password, Date.now() + AUTHENTICATE_TIMEOUT_MS)
    const own = await ask(this.#endpoint)
    const answer = !own.ok && isOfLearner(own.error) ? ((await this.#atVoter(ask)) ?? own) : own
    if (answer.ok) this.#state = { kind: 'held', token: answer.value }
    else {
      const trouble = fromGrpc(this.#endpoint.endpoint, answer.error, 'auth', AUTHENTICATE_TIMEOUT_MS)
      if (trouble.code === 'auth-failed') this.#state = { kind: 'rejected', trouble }
    }
    return this.#state
  }

  /** Asks the voters in turn, one at each attempt. Null if none is known yet. */
  async #atVoter(ask: (voter: EtcdEndpoint) => Promise<CallOutcome<string>>): Promise<CallOutcome<string> | null> {
    const addresses = this.known.flatMap(({ voter, addresses: [address] }) =>
      voter && address !== undefined ? [address] : [],
    )
    const address = addresses[this.#votersAsked++ % addresses.length]
    // The next round may know the voters.
    if (address === undefined) this.#lastTriedMs = Number.NEGATIVE_INFINITY
    return address === undefined
      ? null
      : throughTunnel(this.#access.tunnels ?? null, address, (tunnel) => {
          const voter = new EtcdEndpoint(address, { tls: this.#access.tls, tunnel })
          return ask(voter).finally(() => {
            voter.close()
          })
        })
  }
}
