/**
 * The console's secret store. It prefers the system's, and otherwise encrypts under a random data key. The data
 * directory holds that key wrapped by a key file or by the passphrase, so a change of either rewrites no secret.
 * A data key that cannot be unwrapped is never dropped: new secrets then get another.
 */
import { randomBytes } from 'node:crypto'
import path from 'node:path'
import * as v from 'valibot'
import type { KeyFiles, SecretStore } from '#contract/ports'
import { LOCKED, PASSPHRASE_CHARACTERS_MIN } from '#contract/secrets'
import { fail, joined, ok, t, textOf, type Failure, type Result, type Text } from '#core/base'
import type { OpenDocument } from '../data-directory'
import { decrypt, encrypt, KEY_BYTES } from './cipher'
import { readKeys, readOrCreateKeys, type Keys } from './key-file'
import { lockedKeysSchema, lockKeys, unlockKeys } from './passphrase'

/** Marks a secret under a data key. Any other is the system's, or directly under a key file, as releases to 0.7 did. */
const PREFIX = /^(key|passphrase):/

/** `file` is recorded so that every console of this directory finds it, whatever its environment. */
const wrappedKeySchema = v.object({ file: v.string(), sealedKey: v.string() })
type WrappedKey = v.InferOutput<typeof wrappedKeySchema>

const openDocuments = (open: OpenDocument) => ({
  wrapped: open('secret-keys.json', v.array(wrappedKeySchema), []),
  locked: open('passphrase.json', v.nullable(lockedKeysSchema), null),
})

const wrap = (key: Buffer, file: string, [first]: Keys): WrappedKey => ({
  file,
  sealedKey: encrypt(first, key.toString('base64')),
})

export interface KeyringPorts {
  readonly system: SecretStore
  /** Undefined: only the system's store and a passphrase can keep secrets. */
  readonly files: KeyFiles | undefined
  readonly dataDirectory: string
  readonly open: OpenDocument
  readonly onChange: () => void
}

export class Keyring implements SecretStore {
  /** The last secret went to the system's store. */
  usesSystem = false
  /** Why the last secret could not be sealed. */
  whyUnwritable: Text | null = null
  readonly #ports: KeyringPorts
  readonly #documents: ReturnType<typeof openDocuments>
  /** The data keys from key files, by `sealedKey`. */
  readonly #unwrapped = new Map<string, Buffer>()
  /** The data keys under the passphrase. */
  #unlocked: readonly Buffer[] = []
  /** The key files as last read. */
  #files = new Map<string, Result<Keys>>()
  /** Changes of the keys run one at a time. */
  #queue: Promise<unknown>

  constructor(ports: KeyringPorts) {
    this.#ports = ports
    this.#documents = openDocuments(ports.open)
    this.#queue = this.#readKeyFiles()
  }

  get passphrase(): 'unset' | 'locked' | 'unlocked' {
    if (this.#unlocked.length > 0) return 'unlocked'
    return this.#documents.locked.get() === null ? 'unset' : 'locked'
  }

  get canSeal(): boolean {
    return this.usesSystem || this.#dataKeys().length > 0 || (this.#ports.files !== undefined && !this.whyUnwritable)
  }

  /** The key file that protects new secrets, if one does. */
  get file(): string | undefined {
    return this.#documents.wrapped.get().find(({ sealedKey }) => this.#unwrapped.has(sealedKey))?.file
  }

  /** Names the key file that is missing, unusable or wrong. */
  get keyFault(): Text | null {
    const closed = this.#documents.wrapped.get().findLast(({ sealedKey }) => !this.#unwrapped.has(sealedKey))
    return this.explicitKeyFault ?? (closed ? this.#faultOf(closed.file) : null)
  }

  get explicitKeyFault(): Text | null {
    const read = this.#files.get(this.#ports.files?.explicit ?? '')
    return read?.ok === false ? textOf(read.error, 'message') : null
  }

  async seal(text: string): Promise<string | null> {
    const sealed = await this.#ports.system.seal(text)
    this.usesSystem = sealed !== null
    if (sealed !== null) return sealed
    const key = this.#dataKeys()[0] ?? (await this.#inTurn(async () => this.#dataKeys()[0] ?? this.#addDataKey()))
    return key && `key:${encrypt(key, text)}`
  }

  async unseal(sealed: string): Promise<string | null> {
    await this.#queue
    return this.#decrypt(sealed) ?? (PREFIX.test(sealed) ? null : this.#ports.system.unseal(sealed))
  }

  whyUnreadable(sealed: string): Failure<'locked' | 'undecryptable'> {
    if (this.passphrase === 'locked' && PREFIX.test(sealed) && this.#decrypt(sealed) === null) return LOCKED.error
    const { explicit } = this.#ports.files ?? {}
    const fault = PREFIX.test(sealed) ? this.keyFault : explicit && this.#faultOf(explicit)
    const message = fault
      ? joined(t`The secret key is unavailable.`, fault)
      : PREFIX.test(sealed)
        ? t`The secret was saved under a former passphrase.`
        : t`The secret was saved with the system’s keyring or with QUORATE_SECRET_KEY_FILE, and this console cannot open it.`
    return fail('undecryptable', message, t`Restore the key, or enter the secret again.`).error
  }

  /** Call it at the start. Creates the first key if one is needed, but none in place of one that may come back. */
  async prepare(): Promise<void> {
    this.usesSystem = (await this.#ports.system.seal('quorate')) !== null
    if (this.usesSystem) this.#ports.onChange()
    await this.#inTurn(async () => {
      if (!this.usesSystem && this.passphrase === 'unset' && this.#documents.wrapped.get().length === 0)
        await this.#addDataKey()
    })
  }

  /** Returns true if the key files have changed, so that more secrets may open. It never prompts. */
  reload(): Promise<boolean> {
    return this.#inTurn(async () => {
      const before = this.#fileKeys()
      await this.#readKeyFiles()
      return this.#fileKeys().some((key) => !before.some((each) => each.equals(key)))
    })
  }

  /** While locked, this gives up the secrets under the former passphrase. */
  async setPassphrase(passphrase: string): Promise<Result<null, 'invalid-input' | 'internal'>> {
    if (passphrase.length < PASSPHRASE_CHARACTERS_MIN)
      return fail('invalid-input', t`A passphrase needs at least ${PASSPHRASE_CHARACTERS_MIN} characters.`)
    return this.#inTurn(() => this.#moveUnder(passphrase))
  }

  unlock(passphrase: string): Promise<Result<null, 'invalid-input'>> {
    return this.#inTurn(async () => {
      const locked = this.#documents.locked.get()
      if (locked === null) return fail('invalid-input', t`No passphrase has been set.`)
      const keys = await unlockKeys(passphrase, locked)
      if (keys === null) return fail('invalid-input', t`The passphrase is wrong.`)
      this.#unlocked = keys
      // What was entered while locked is under the key file. If the disk refuses, it moves at the next unlock.
      if (this.#unwrapped.size > 0) await this.#moveUnder(passphrase)
      return ok(null)
    })
  }

  #inTurn<Value>(work: () => Promise<Value>): Promise<Value> {
    const state = () => [this.passphrase, this.file, this.canSeal].join()
    const done = this.#queue.then(async () => {
      const before = state()
      const value = await work()
      if (state() !== before) this.#ports.onChange()
      return value
    })
    this.#queue = done.catch(() => undefined)
    return done
  }

  /** The first encrypts. */
  #dataKeys(): Buffer[] {
    return [...this.#unlocked, ...this.#unwrapped.values()]
  }

  #fileKeys(): Buffer[] {
    return [...this.#files.values()].flatMap((read) => (read.ok ? read.value : []))
  }

  #decrypt(sealed: string): string | null {
    return decrypt(PREFIX.test(sealed) ? this.#dataKeys() : this.#fileKeys(), sealed.replace(PREFIX, ''))
  }

  #faultOf(file: string): Text {
    const read = this.#files.get(file)
    return read?.ok === false ? textOf(read.error, 'message') : t`${file} holds another key.`
  }

  /** Unwraps the data keys, and rewraps them after a rotation or a change of the file. */
  async #readKeyFiles(): Promise<void> {
    const [{ files }, { wrapped }] = [this.#ports, this.#documents]
    if (files === undefined) return
    const names = new Set([files.explicit ?? [], wrapped.get().map(({ file }) => file), files.default].flat())
    this.#files = new Map(await Promise.all([...names].map(async (file) => [file, await readKeys(file)] as const)))
    for (const entry of wrapped.get()) {
      const key = decrypt(this.#fileKeys(), entry.sealedKey)
      if (key === null) continue
      this.#unwrapped.set(entry.sealedKey, Buffer.from(key, 'base64'))
      await this.#rewrap(entry, Buffer.from(key, 'base64'), files)
    }
  }

  /** On any failure the entry stays as it is, and still opens. */
  async #rewrap(entry: WrappedKey, key: Buffer, files: KeyFiles): Promise<void> {
    const recorded = this.#files.get(entry.file)
    const stays = recorded?.ok && decrypt(recorded.value, entry.sealedKey) !== null && !this.isInside(entry.file)
    const file = files.explicit ?? (stays ? entry.file : files.default)
    const keys = await this.#keysToWrapWith(file)
    if (!keys.ok || (file === entry.file && decrypt([keys.value[0]], entry.sealedKey) !== null)) return
    const [{ wrapped }, next] = [this.#documents, wrap(key, file, keys.value)]
    if (!wrapped.set(wrapped.get().map((each) => (each.sealedKey === entry.sealedKey ? next : each))).ok) return
    this.#unwrapped.delete(entry.sealedKey)
    this.#unwrapped.set(next.sealedKey, key)
  }

  /** True if the file lies in the data directory, as the default one does if that is the home directory. */
  isInside(file: string): boolean {
    return file.startsWith(path.join(path.resolve(this.#ports.dataDirectory), path.sep))
  }

  #keysToWrapWith(file: string): Promise<Result<Keys>> {
    const { files } = this.#ports
    return file === files?.default && files.explicit === undefined ? readOrCreateKeys(file) : readKeys(file)
  }

  async #addDataKey(): Promise<Buffer | null> {
    const [{ files }, { wrapped }] = [this.#ports, this.#documents]
    if (files === undefined) return null
    const [file, key] = [files.explicit ?? files.default, randomBytes(KEY_BYTES)]
    const keys = await this.#keysToWrapWith(file)
    const entry = keys.ok ? wrap(key, file, keys.value) : null
    const saved = entry ? wrapped.set([...wrapped.get(), entry]) : keys
    this.whyUnwritable = saved.ok ? null : textOf(saved.error, 'message')
    if (!saved.ok || entry === null) return null
    this.#unwrapped.set(entry.sealedKey, key)
    return key
  }

  async #moveUnder(passphrase: string): Promise<Result<null, 'internal'>> {
    const { wrapped, locked } = this.#documents
    const keys = this.#dataKeys().length > 0 ? this.#dataKeys() : [randomBytes(KEY_BYTES)]
    let saved = locked.set(await lockKeys(passphrase, keys))
    if (saved.ok) {
      this.#unlocked = keys
      saved = wrapped.set(wrapped.get().filter(({ sealedKey }) => !this.#unwrapped.has(sealedKey)))
    }
    if (!saved.ok) return fail('internal', textOf(saved.error, 'message'), textOf(saved.error, 'hint'))
    this.#unwrapped.clear()
    return ok(null)
  }
}
