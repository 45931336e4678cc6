/**
 * Stands in for a desktop's missing secret store. Secrets are encrypted as with a key file, under a random key. That
 * key is stored encrypted by the passphrase, so a new passphrase rewrites nothing else.
 */
import { randomBytes, scrypt } from 'node:crypto'
import * as v from 'valibot'
import type { SecretStore } from '#contract/ports'
import { PASSPHRASE_CHARACTERS_MIN } from '#contract/secrets'
import { fail, ok, t, textOf, type Result } from '#core/base'
import type { OpenDocument } from '../data-directory'
import { decrypt, encrypt } from './key-file'

const PREFIX = 'passphrase:'
const KEY_BYTES = 32
/** Each guess takes 128 MiB. Stored keys depend on these values. */
const SCRYPT = { N: 2 ** 17, r: 8, p: 1, maxmem: 256 * 1024 * 1024 }

const openKeyFile = (open: OpenDocument) =>
  open('passphrase.json', v.nullable(v.object({ salt: v.string(), sealedKey: v.string() })), null)

const keyFrom = (passphrase: string, salt: string): Promise<Buffer> =>
  new Promise((resolve, reject) =>
    scrypt(passphrase.normalize('NFKC'), salt, KEY_BYTES, SCRYPT, (error, key) =>
      error ? reject(error) : resolve(key),
    ),
  )

export class PassphraseStore implements SecretStore {
  readonly #system: SecretStore
  readonly #file: ReturnType<typeof openKeyFile>
  #key: Buffer | null = null

  constructor(system: SecretStore, open: OpenDocument) {
    this.#system = system
    this.#file = openKeyFile(open)
  }

  get state(): 'unset' | 'locked' | 'unlocked' {
    if (this.#key !== null) return 'unlocked'
    return this.#file.get() === null ? 'unset' : 'locked'
  }

  async seal(text: string): Promise<string | null> {
    return (await this.#system.seal(text)) ?? (this.#key && PREFIX + encrypt(this.#key, text))
  }

  async unseal(sealed: string): Promise<string | null> {
    if (!sealed.startsWith(PREFIX)) return this.#system.unseal(sealed)
    return this.#key && decrypt(this.#key, sealed.slice(PREFIX.length))
  }

  async set(passphrase: string): Promise<Result<null, 'invalid-input' | 'internal'>> {
    if (passphrase.length < PASSPHRASE_CHARACTERS_MIN)
      return fail('invalid-input', t`A passphrase needs at least ${PASSPHRASE_CHARACTERS_MIN} characters.`)
    const salt = randomBytes(16).toString('base64')
    const wrapping = await keyFrom(passphrase, salt)
    const key = this.#key ?? randomBytes(KEY_BYTES)
    const saved = this.#file.set({ salt, sealedKey: encrypt(wrapping, key.toString('base64')) })
    if (!saved.ok) return fail('internal', textOf(saved.error, 'message'), textOf(saved.error, 'hint'))
    this.#key = key
    return ok(null)
  }

  async unlock(passphrase: string): Promise<Result<null, 'invalid-input'>> {
    const stored = this.#file.get()
    if (stored === null) return fail('invalid-input', t`No passphrase has been set.`)
    const key = decrypt(await keyFrom(passphrase, stored.salt), stored.sealedKey)
    if (key === null) return fail('invalid-input', t`The passphrase is wrong.`)
    // A passphrase that was set meanwhile has brought its own key.
    this.#key ??= Buffer.from(key, 'base64')
    return ok(null)
  }
}
