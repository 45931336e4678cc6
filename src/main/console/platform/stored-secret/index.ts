/** How a secret is stored: sealed by the secret store, or if that fails as a reference to the user's password file. */
import path from 'node:path'
import * as v from 'valibot'
import type { SecretStore } from '#contract/ports'
import type { Failure } from '#core/base'
import { readTextFile } from '#main/text-file'

/** Random. It tells apart two secrets of which nothing else is stored. */
export const secretVersion = v.exactOptional(v.string())

export const storedSecretSchema = v.variant('kind', [
  v.object({ kind: v.literal('none') }),
  /** `file` is where it came from, for an export to name. It is not read again. */
  v.object({
    kind: v.literal('sealed'),
    sealed: v.pipe(v.string(), v.maxLength(1024 * 1024)),
    file: v.exactOptional(v.string()),
  }),
  /** It could not be sealed. The next console reads it from `file`, or lacks it. */
  v.object({ kind: v.literal('memory'), file: v.exactOptional(v.string()), version: secretVersion }),
])
export type StoredSecret = v.InferOutput<typeof storedSecretSchema>

const PASSWORD_FILE_BYTES_MAX = 64 * 1024
/** These paths name a different file in each process. */
const PER_PROCESS_PATH = /^\/(dev\/(stdin$|fd\/)|proc\/)/

/** Null unless it is a regular file of one line, which any process can find again. */
async function readPasswordFile(file: string): Promise<string | null> {
  if (!path.isAbsolute(file) || PER_PROCESS_PATH.test(file)) return null
  const read = await readTextFile(file, { bytesMax: PASSWORD_FILE_BYTES_MAX, isRegular: true })
  const [password = null, ...others] = read.ok ? read.value.split('\n').filter((line) => line.trim() !== '') : []
  return others.length === 0 ? password : null
}

/** `file` is where the secret was read from. It is stored only if it yields the same secret again. */
export async function sealSecret(store: SecretStore, secret: string | null, file?: string): Promise<StoredSecret> {
  if (secret === null) return { kind: 'none' }
  const sealed = await store.seal(secret)
  const source = file !== undefined && (await readPasswordFile(file)) === secret && { file }
  return sealed === null ? { kind: 'memory', ...source } : { kind: 'sealed', sealed, ...source }
}

export const passwordFileOf = (secret: StoredSecret | undefined): string | undefined =>
  secret?.kind === 'none' ? undefined : secret?.file

/** True if the secret ends with this process. */
export const isUnsaved = (secret: StoredSecret | undefined): boolean =>
  secret?.kind === 'memory' && secret.file === undefined

/** Why a sealed secret could not be read. Undefined for one that was never sealed. */
export const whyUnreadable = (store: SecretStore, secret: StoredSecret | undefined): Failure | undefined =>
  secret?.kind === 'sealed' ? store.whyUnreadable?.(secret.sealed) : undefined

/** Null if the secret is unavailable. */
export async function unsealSecret(store: SecretStore, secret: StoredSecret): Promise<string | null> {
  if (secret.kind === 'sealed') return store.unseal(secret.sealed).catch(() => null)
  const file = passwordFileOf(secret)
  return file === undefined ? null : readPasswordFile(file)
}
