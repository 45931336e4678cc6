/** Access tokens. Only their hashes are stored. */
import { createHash, randomBytes } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import {
  accessOf,
  tokenFields,
  TOKENS_MAX,
  type accessContract,
  type NewToken,
  type TokenInfo,
} from '../../../../contract/access'
import { timeMs } from '../../../../contract/fields'
import { fail, ok, type Result } from '../../../../core/base'
import type { Caller, Handlers } from '../../../../wire/handlers'

/** Lets secret scanners recognise a token. */
const TOKEN_PREFIX = 'qrt_'
/** Timers do not count the time that a machine sleeps, nor follow changes of its clock. */
const EXPIRY_CHECK_MS_MAX = 10_000

const storedTokenSchema = v.object({
  id: v.string(),
  ...tokenFields,
  /** SHA-256, which suffices for 256 random bits. */
  hash: v.string(),
  createdAtMs: timeMs,
  createdBy: v.string(),
})
export const tokensSchema = v.array(storedTokenSchema)
export type StoredToken = v.InferOutput<typeof storedTokenSchema>

export interface TokenList {
  get(): readonly StoredToken[]
  set(entries: StoredToken[]): Result<null>
  /** Registers a listener for changes that another server made. */
  onChange?(listener: () => void): unknown
}

/** A user of the configuration file. */
export interface DeclaredUser extends Pick<NewToken, 'name' | 'role' | 'clusters'> {
  readonly token: string
}

type Entry = TokenInfo & { readonly hash: string }

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex')

function infoOf({ id, name, role, clusters, expiresAtMs, createdAtMs, createdBy, isDeclared }: Entry): TokenInfo {
  return { id, name, role, clusters, expiresAtMs, createdAtMs, createdBy, isDeclared }
}

export class Tokens {
  readonly #stored: TokenList
  readonly #nowMs: () => number
  #declared: readonly Entry[] = []
  /** The tokens in use, by hash, each as it was when its sessions began. */
  readonly #inUse = new Map<string, { readonly entry: Entry; readonly sessions: AbortController }>()
  #timer: NodeJS.Timeout | undefined

  constructor(stored: TokenList, nowMs: () => number) {
    this.#stored = stored
    this.#nowMs = nowMs
    stored.onChange?.(() => this.#endStaleSessions())
  }

  readonly handlers: Handlers<Omit<typeof accessContract, 'access.caller'>> = {
    'tokens.list': () => ok(this.#entries().map(infoOf)),
    'tokens.create': (requested, { caller }) => {
      if (this.#hasExpired(requested))
        return fail('invalid-input', 'The token would expire in the past.', 'Choose a later time.')
      if (this.#stored.get().length >= TOKENS_MAX)
        return fail('too-large', `There are already ${TOKENS_MAX} tokens.`, 'Revoke some of them first.')
      const token = TOKEN_PREFIX + randomBytes(32).toString('base64url')
      const id = randomBytes(4).toString('hex')
      const entry = { id, ...requested, hash: hashOf(token), createdAtMs: this.#nowMs(), createdBy: caller.name }
      const saved = this.#save([...this.#stored.get(), entry])
      return saved.ok ? ok({ ...infoOf({ ...entry, isDeclared: false }), token }) : saved
    },
    'tokens.revoke': ({ name }) => {
      const entries = this.#entries()
      const withId = entries.filter(({ id }) => id === name)
      const matching = withId.length > 0 ? withId : entries.filter((each) => each.name === name)
      if (matching.length === 0)
        return fail('not-found', `There is no token with the name or id ${name}.`, 'List them: quorate token list')
      // Revoking only the others would suggest that this person has lost access.
      if (matching.some(({ isDeclared }) => isDeclared))
        return fail(
          'declared',
          `${name} is declared in the configuration file.`,
          'Remove the user there, and reload. Revoke other tokens of that name by their ids.',
        )
      const saved = this.#save(this.#stored.get().filter(({ id }) => !matching.some((each) => each.id === id)))
      return saved.ok ? ok(matching.map(infoOf)) : saved
    },
  }

  /** Replaces the users of the configuration file. The sessions of those that changed end. */
  declare(users: readonly DeclaredUser[]): void {
    this.#declared = users.map(({ name, role, clusters, token }) => ({
      id: hashOf(name).slice(0, 8),
      name,
      role,
      clusters,
      hash: hashOf(token),
      expiresAtMs: null,
      createdAtMs: null,
      createdBy: null,
      isDeclared: true,
    }))
    this.#endStaleSessions()
  }

  authenticate(token: string, channel: Caller['channel']): Required<Caller> | null {
    const entry = this.#valid(hashOf(token))
    if (entry === undefined) return null
    let used = this.#inUse.get(entry.hash)
    if (used === undefined) {
      used = { entry, sessions: new AbortController() }
      setMaxListeners(0, used.sessions.signal)
      this.#inUse.set(entry.hash, used)
      this.#scheduleExpiry()
    }
    const { name, role, clusters } = entry
    return { name, access: accessOf(role), clusters, channel, signal: used.sessions.signal }
  }

  close(): void {
    clearTimeout(this.#timer)
  }

  #entries(): Entry[] {
    const stored = this.#stored.get().toSorted((one, other) => one.createdAtMs - other.createdAtMs)
    return [...this.#declared, ...stored.map((each) => ({ ...each, isDeclared: false }))]
  }

  /** Hashes are compared, so the time that this takes reveals nothing of a token. */
  #valid(hash: string): Entry | undefined {
    return this.#entries().find((each) => each.hash === hash && !this.#hasExpired(each))
  }

  #hasExpired({ expiresAtMs }: NewToken): boolean {
    return expiresAtMs !== null && expiresAtMs <= this.#nowMs()
  }

  #save(entries: StoredToken[]): Result<null, 'internal'> {
    const saved = this.#stored.set(entries)
    // After the reply, which a caller that revokes its own token would otherwise not get.
    setImmediate(() => this.#endStaleSessions())
    return saved.ok ? saved : fail('internal', saved.error.message, saved.error.hint)
  }

  #endStaleSessions(): void {
    for (const [hash, { entry, sessions }] of this.#inUse) {
      if (isDeepStrictEqual(this.#valid(hash), entry)) continue
      this.#inUse.delete(hash)
      sessions.abort()
    }
    this.#scheduleExpiry()
  }

  #scheduleExpiry(): void {
    clearTimeout(this.#timer)
    const expiries = [...this.#inUse.values()].flatMap(({ entry }) => entry.expiresAtMs ?? [])
    if (expiries.length === 0) return
    const delayMs = Math.min(EXPIRY_CHECK_MS_MAX, Math.min(...expiries) - this.#nowMs())
    this.#timer = setTimeout(() => this.#endStaleSessions(), Math.max(1, delayMs)).unref()
  }
}
