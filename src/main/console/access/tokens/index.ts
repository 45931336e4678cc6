/** Access tokens. Only their hashes are stored. */
import { randomBytes } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import { isDeepStrictEqual } from 'node:util'
import { accessOf, type accessContract, type NewToken, type TokenInfo } from '#contract/access'
import { hasAccess, type CommonErrorCode } from '#contract/define'
import { bySurface, fail, ok, t, type Result } from '#core/base'
import { reaches, type Caller, type Handlers } from '#wire/handlers'
import type { Collection, Controller, Saved } from '../../platform/resources'
import type { ExpiryClock } from '../../platform/time/clock'
import { grantRefusal } from '../site-access'
import type { Limits } from './limits'
import { hashOf, type Token, type TokenSpec } from './resource'

/** Lets secret scanners recognise a token. */
const TOKEN_PREFIX = 'qrt_'
/** Timers do not count the time that a machine sleeps, nor follow changes of its clock. */
const EXPIRY_CHECK_MS_MAX = 10_000

const IN_THE_PAST = fail('invalid-input', t`The token’s expiry time is in the past.`, t`Choose a later time.`)

/** The hash of a disabled token gets a prefix, so that a server of an earlier release rejects it too. */
function switched({ enabled: _enabled, ...token }: Token, enabled = true): Token {
  const hash = token.hash.replace(/^!/, '')
  return enabled ? { ...token, hash } : { ...token, hash: `!${hash}`, enabled }
}

type Rights = Required<Omit<Caller, 'channel' | 'signal'>>

export class Tokens {
  readonly #tokens: Collection<Token>
  readonly #limits: Limits
  readonly #nowMs: ExpiryClock
  /** The tokens in use, by hash, each with the rights that its sessions began with. */
  readonly #inUse = new Map<string, { readonly rights: Rights; readonly sessions: AbortController }>()
  #timer: NodeJS.Timeout | undefined

  constructor(tokens: Collection<Token>, limits: Limits, nowMs: ExpiryClock) {
    this.#tokens = tokens
    this.#limits = limits
    this.#nowMs = nowMs
    tokens.watch(() => limits.update())
    const end = (): void => this.#endStaleSessions()
    // After the reply, which a caller that revokes its own token would otherwise not get.
    tokens.watch((origin) => (origin === 'call' ? void setImmediate(end) : end()))
  }

  readonly controller: Partial<Controller<TokenSpec, Token>> = {
    put: (spec, previous, { caller }) => {
      if (previous === undefined) return this.#create(spec, caller)
      if (spec.expiresAtMs !== previous.expiresAtMs && this.#hasExpired(spec)) return IN_THE_PAST
      const { sites: _sites, ...kept } = previous
      const changed = switched({ ...kept, ...spec }, spec.enabled)
      const next = isDeepStrictEqual(spec.clusters, previous.clusters) ? changed : this.#limits.issue(changed)
      const saved = grantRefusal(caller, spec.sites) ?? this.#tokens.put(next, previous)
      return saved.ok ? ok({ entry: saved.value }) : saved
    },
    setEnabled: (token, enabled, { caller }) =>
      grantRefusal(caller, enabled ? token.sites : []) ?? this.#tokens.put(switched(token, enabled), token),
  }

  readonly handlers: Handlers<Omit<typeof accessContract, 'access.caller'>> = {
    'tokens.list': () => ok(this.#infosOf(this.#tokens.all())),
    'tokens.create': (requested, { caller }) => {
      const created = this.#create(requested, caller)
      return created.ok ? ok({ ...this.#infoOf(created.value.entry), token: created.value.issued }) : created
    },
    'tokens.revoke': ({ name }) => {
      const withId = this.#tokens.get(name)
      const matching = withId ? [withId] : this.#tokens.all().filter((each) => each.name === name)
      if (matching.length === 0)
        return fail(
          'not-found',
          t`There is no token with the name or id ${name}.`,
          bySurface('List them: quorate token list', ''),
        )
      // Revoking only the others would suggest that this person has lost access.
      if (matching.some((each) => this.#tokens.isDeclared(each)))
        return fail(
          'declared',
          t`${name} is declared in the configuration file.`,
          t`Remove the user from that file, and reload the server. To revoke other tokens with the same name, specify their ids.`,
        )
      const removed = this.#tokens.remove(...matching)
      return removed.ok ? ok(this.#infosOf(matching)) : removed
    },
  }

  authenticate(token: string, channel: Caller['channel']): Required<Caller> | null {
    const entry = this.#valid(hashOf(token))
    if (entry === undefined || (entry.role === 'reporter' && channel === 'browser')) return null
    let used = this.#inUse.get(entry.hash)
    if (used === undefined) {
      used = { rights: this.#rightsOf(entry), sessions: new AbortController() }
      setMaxListeners(0, used.sessions.signal)
      this.#inUse.set(entry.hash, used)
      this.#scheduleExpiry()
    }
    return { ...this.#rightsOf(entry), channel, signal: used.sessions.signal }
  }

  clustersChanged(): void {
    this.#limits.update()
    this.#endStaleSessions()
  }

  /** The person's valid tokens that give this access to the cluster. */
  idsOf(name: string, access: Caller['access'], cluster: { id: string; name: string } | null): string[] {
    return this.#tokens
      .enabled()
      .filter((each) => each.name === name && !this.#hasExpired(each) && hasAccess(accessOf(each.role), access))
      .filter((each) => reaches(this.#limits.reachOf(each), cluster?.id ?? '', cluster?.name))
      .map(({ id }) => id)
  }

  close(): void {
    clearTimeout(this.#timer)
  }

  #create(spec: TokenSpec, caller: Caller): Result<Saved<Token> & { issued: string }, CommonErrorCode> {
    if (this.#hasExpired(spec)) return IN_THE_PAST
    const [id, issued] = [randomBytes(4).toString('hex'), TOKEN_PREFIX + randomBytes(32).toString('base64url')]
    const token = { id, ...spec, hash: hashOf(issued), createdAtMs: this.#nowMs(), createdBy: caller.name }
    const saved =
      grantRefusal(caller, spec.sites) ?? this.#tokens.set(this.#limits.issue(switched(token, spec.enabled)))
    return saved.ok ? ok({ entry: saved.value, issued }) : saved
  }

  #rightsOf(token: Token): Rights {
    const { name, role, sites = [] } = token
    const reach = this.#limits.reachOf(token)
    return { name, access: accessOf(role), isReporter: role === 'reporter', ...reach, sites, sitesInRole: sites }
  }

  #infoOf(token: Token): TokenInfo {
    const { hash: _hash, limits: _limits, ...info } = token
    return { ...info, isDeclared: this.#tokens.isDeclared(token) }
  }

  #infosOf(tokens: readonly Token[]): TokenInfo[] {
    return tokens.map((each) => this.#infoOf(each)).sort((a, b) => (a.createdAtMs ?? 0) - (b.createdAtMs ?? 0))
  }

  /** Hashes are compared, so the time that this takes reveals nothing of a token. */
  #valid(hash: string): Token | undefined {
    return this.#tokens.enabled().find((each) => each.hash === hash && !this.#hasExpired(each))
  }

  #hasExpired({ expiresAtMs }: NewToken): boolean {
    return expiresAtMs !== null && expiresAtMs <= this.#nowMs(expiresAtMs)
  }

  #endStaleSessions(): void {
    for (const [hash, { rights, sessions }] of this.#inUse) {
      const entry = this.#valid(hash)
      if (entry !== undefined && isDeepStrictEqual(this.#rightsOf(entry), rights)) continue
      this.#inUse.delete(hash)
      sessions.abort()
    }
    this.#scheduleExpiry()
  }

  #scheduleExpiry(): void {
    clearTimeout(this.#timer)
    const expiries = this.#tokens
      .all()
      .flatMap(({ hash, expiresAtMs }) => (this.#inUse.has(hash) ? (expiresAtMs ?? []) : []))
    if (expiries.length === 0) return
    const delayMs = Math.min(EXPIRY_CHECK_MS_MAX, Math.min(...expiries) - this.#nowMs())
    this.#timer = setTimeout(() => this.#endStaleSessions(), Math.max(1, delayMs)).unref()
  }
}
