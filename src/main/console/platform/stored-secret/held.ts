/** The text of stored secrets. It is held with the object that stores one, so it comes and goes with that entry. */
import { createHmac, randomBytes } from 'node:crypto'
import * as v from 'valibot'
import type { SecretStore } from '#contract/ports'
import type { Failure } from '#core/base'
import { isUnsaved, passwordFileOf, sealSecret, secretVersion, unsealSecret, whyUnreadable, type StoredSecret } from '.'

/** A secret as fields of its entry. */
export const sealedFields = {
  /** Null if it could not be sealed; empty if there is no secret. */
  sealed: v.nullable(v.string()),
  /** The file that it came from, which is read again only if it could not be sealed. */
  file: v.exactOptional(v.string()),
  version: secretVersion,
}
type SealedFields = v.InferOutput<v.ObjectSchema<typeof sealedFields, undefined>>
export type SecretHolder = StoredSecret | SealedFields

/** Null: it could not be read. */
const texts = new WeakMap<SecretHolder, string | null>()
const FINGERPRINT_KEY = randomBytes(32)

const fingerprintOf = (text: string): string => createHmac('sha256', FINGERPRINT_KEY).update(text).digest('hex')

function holding<Holder extends SecretHolder>(holder: Holder, text: string | null): Holder {
  texts.set(holder, text)
  return holder
}

export function storedSecretOf(holder: SecretHolder): StoredSecret {
  if ('kind' in holder) return holder
  const { sealed, file } = holder
  if (sealed === null) return { kind: 'memory', ...(file !== undefined && { file }) }
  return sealed === '' ? { kind: 'none' } : { kind: 'sealed', sealed, ...(file !== undefined && { file }) }
}

const newVersion = ({ kind }: StoredSecret) => kind === 'memory' && { version: randomBytes(6).toString('hex') }

export async function sealAndHold(store: SecretStore, text: string | null, file?: string): Promise<StoredSecret> {
  const secret = await sealSecret(store, text, file)
  return holding({ ...secret, ...newVersion(secret) }, text)
}

/** Returns the entry with its `sealedFields`. */
export async function withSealed<Entry extends object>(
  store: SecretStore,
  entry: Entry,
  text: string,
  from?: string,
): Promise<Entry & SealedFields> {
  const secret = await sealSecret(store, text || null, from)
  const [sealed, file] = [secret.kind === 'sealed' ? secret.sealed : text && null, passwordFileOf(secret)]
  return holding({ ...entry, sealed, ...(file !== undefined && { file }), ...newVersion(secret) }, text)
}

/** For a secret of the configuration file, which is never unsealed. Entries differ if their secrets do. */
export const withDeclared = <const Entry extends object>(entry: Entry, text: string): Entry & { sealed: string } =>
  holding({ ...entry, sealed: text && fingerprintOf(text) }, text)

/** Yields '' if there is no secret, and null if it is unavailable. That is tried again each time. */
export async function readSecret(store: SecretStore, holder: SecretHolder): Promise<string | null> {
  const stored = storedSecretOf(holder)
  const text = stored.kind === 'none' ? '' : (texts.get(holder) ?? (await unsealSecret(store, stored)))
  texts.set(holder, text)
  return text
}

/** Seals a secret that only this process holds, once there is a store. Returns any other as it is. */
export async function resealed(store: SecretStore, secret: StoredSecret): Promise<StoredSecret> {
  const text = await readSecret(store, secret)
  return text !== null && isUnsaved(secret) ? sealAndHold(store, text) : secret
}

/** The same for an entry with `sealedFields`. */
export async function withResealed<Entry extends SealedFields>(store: SecretStore, entry: Entry): Promise<Entry> {
  const text = await readSecret(store, entry)
  return text !== null && isUnsaved(storedSecretOf(entry)) ? withSealed(store, entry, text) : entry
}

/** True if it ended with an earlier process, or could not be read the last time. */
export const isMissing = (holder: SecretHolder): boolean =>
  texts.has(holder) ? texts.get(holder) === null && hasSecret(holder) : isUnsaved(storedSecretOf(holder))

/** Why a sealed secret could not be read the last time. */
export const whyMissing = (store: SecretStore, holder: SecretHolder): Failure | undefined =>
  isMissing(holder) ? whyUnreadable(store, storedSecretOf(holder)) : undefined

export const isLocked = (store: SecretStore, holder: SecretHolder): boolean =>
  !texts.get(holder) && whyUnreadable(store, storedSecretOf(holder))?.code === 'locked'

export const hasSecret = (holder: SecretHolder): boolean => storedSecretOf(holder).kind !== 'none'

/** Changes with the secret, and reveals nothing of it. */
export const versionOf = (holder: SecretHolder): string =>
  ('sealed' in holder && holder.sealed) || ('version' in holder && holder.version) || ''
