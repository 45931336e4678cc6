/**
 * The sessions of browsers. They survive a restart, but their file opens none: each is stored under a hash of its
 * cookie, and its login is encrypted with a key that only the cookie yields.
 */
import { createCipheriv, createDecipheriv, createHmac } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import { readFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import type { Log } from '#contract/ports'
import type { Caller } from '#wire/handlers'
import { replaceFile } from '#console/platform/data-directory'
import { createClock, type ExpiryClock } from '#console/platform/time/clock'
import { newToken } from '../../listening'

/** A person, as an OpenID provider vouched for them. */
export interface Person {
  readonly issuer: string
  readonly name: string
  readonly groups: readonly string[]
}
/** What a session was opened with. Its rights are looked up anew, so that revocations and reloads apply. */
export type Login = { readonly token: string } | Person

export interface SessionsOptions {
  readonly file: string
  readonly callerOf: (login: Login) => Caller | null
  readonly nowMs: () => number
  readonly log: Log
}

const SESSIONS_MAX = 5_000
/** So that one person cannot displace the sessions of all others. */
const SESSIONS_PER_NAME_MAX = 100
const EXPIRY_CHECK_MS = 1_000
/** Each key encrypts one message, so the nonce can be constant. */
const NONCE = Buffer.alloc(12)
const TAG_BYTES = 16

const entriesSchema = v.array(
  v.object({ id: v.string(), name: v.string(), expiresAtMs: v.number(), login: v.string() }),
)
type Entry = v.InferOutput<typeof entriesSchema>[number]

interface InUse {
  readonly entry: Entry
  readonly login: Login
  readonly caller: Caller
  readonly connections: AbortController
}

const derive = (secret: string, purpose: 'id' | 'key'): Buffer => createHmac('sha256', secret).update(purpose).digest()
const idOf = (secret: string): string => derive(secret, 'id').toString('base64url')

function encrypt(secret: string, login: Login): string {
  const cipher = createCipheriv('aes-256-gcm', derive(secret, 'key'), NONCE)
  return Buffer.concat([cipher.update(JSON.stringify(login)), cipher.final(), cipher.getAuthTag()]).toString(
    'base64url',
  )
}

function decrypt(secret: string, text: string): Login | null {
  try {
    const bytes = Buffer.from(text, 'base64url')
    const cipher = createDecipheriv('aes-256-gcm', derive(secret, 'key'), NONCE, { authTagLength: TAG_BYTES })
    cipher.setAuthTag(bytes.subarray(-TAG_BYTES))
    return JSON.parse(Buffer.concat([cipher.update(bytes.subarray(0, -TAG_BYTES)), cipher.final()]).toString()) as Login
  } catch {
    return null
  }
}

/** A missing or corrupt file only signs people out. */
function readEntries(file: string): readonly Entry[] {
  try {
    return v.parse(entriesSchema, JSON.parse(readFileSync(file, 'utf8')))
  } catch {
    return []
  }
}

export class Sessions {
  readonly #options: SessionsOptions
  readonly #nowMs: ExpiryClock
  /** Oldest first. */
  #entries: readonly Entry[]
  readonly #inUse = new Map<string, InUse>()
  #timer: NodeJS.Timeout | undefined

  constructor(options: SessionsOptions) {
    this.#options = options
    this.#entries = readEntries(options.file)
    this.#nowMs = createClock(options.nowMs).expiry(() => this.#entries.map(({ expiresAtMs }) => expiresAtMs))
  }

  /** Returns the secret for the cookie. */
  open(name: string, login: Login, lifetimeMs: number): string {
    const secret = newToken()
    const nowMs = this.#nowMs()
    const entry = { id: idOf(secret), name, expiresAtMs: nowMs + lifetimeMs, login: encrypt(secret, login) }
    const valid = this.#entries.filter(({ expiresAtMs }) => expiresAtMs > nowMs)
    const displaced = valid.filter((each) => each.name === name).at(-SESSIONS_PER_NAME_MAX)
    this.#save([...valid.filter((each) => each !== displaced), entry].slice(-SESSIONS_MAX))
    return secret
  }

  /** The caller's signal aborts when the session ends, or when its rights change. */
  callerOf(secret: string): Caller | null {
    const id = idOf(secret)
    const entry = this.#entries.find((each) => each.id === id)
    if (entry === undefined || entry.expiresAtMs <= this.#nowMs(entry.expiresAtMs)) return null
    const used = this.#inUse.get(id) ?? this.#use(entry, decrypt(secret, entry.login))
    return used && { ...used.caller, signal: used.connections.signal }
  }

  end(secret: string): void {
    const id = idOf(secret)
    if (this.#entries.some((each) => each.id === id)) this.#save(this.#entries.filter((each) => each.id !== id))
  }

  /** Disconnects the sessions whose rights have changed. Those that still have any can connect again. */
  recheck(): void {
    this.#disconnect(({ login, caller }) => !isDeepStrictEqual(this.#options.callerOf(login), caller))
  }

  close(): void {
    clearInterval(this.#timer)
  }

  #use(entry: Entry, login: Login | null): InUse | null {
    const caller = login && this.#options.callerOf(login)
    if (!login || !caller) return null
    const used = { entry, login, caller, connections: new AbortController() }
    const { signal } = used.connections
    setMaxListeners(0, signal)
    const onRevoked = (): void => this.#disconnect((each) => each === used)
    caller.signal?.addEventListener('abort', onRevoked)
    signal.addEventListener('abort', () => caller.signal?.removeEventListener('abort', onRevoked))
    this.#inUse.set(entry.id, used)
    this.#timer ??= setInterval(
      () => this.#disconnect((each) => each.entry.expiresAtMs <= this.#nowMs(each.entry.expiresAtMs)),
      EXPIRY_CHECK_MS,
    ).unref()
    return used
  }

  #disconnect(isOver: (used: InUse) => boolean): void {
    for (const [id, used] of this.#inUse) {
      if (!isOver(used)) continue
      this.#inUse.delete(id)
      used.connections.abort()
    }
  }

  #save(entries: readonly Entry[]): void {
    this.#entries = entries
    const kept = new Set(entries)
    this.#disconnect(({ entry }) => !kept.has(entry))
    const saved = replaceFile(this.#options.file, `${JSON.stringify(entries)}\n`)
    if (!saved.ok) this.#options.log.warn(`A sign-in or sign-out will not survive a restart. ${saved.error.message}`)
  }
}
