/** Keys under a passphrase. */
import { randomBytes, scrypt } from 'node:crypto'
import * as v from 'valibot'
import { decrypt, encrypt, KEY_BYTES } from './cipher'

/** Each guess takes 128 MiB. Stored keys depend on these values. */
const SCRYPT = { N: 2 ** 17, r: 8, p: 1, maxmem: 256 * 1024 * 1024 }

export const lockedKeysSchema = v.object({ salt: v.string(), sealedKey: v.string() })
type LockedKeys = v.InferOutput<typeof lockedKeysSchema>

const keyFrom = (passphrase: string, salt: string): Promise<Buffer> =>
  new Promise((resolve, reject) =>
    scrypt(passphrase.normalize('NFKC'), salt, KEY_BYTES, SCRYPT, (error, key) =>
      error ? reject(error) : resolve(key),
    ),
  )

export async function lockKeys(passphrase: string, keys: readonly Buffer[]): Promise<LockedKeys> {
  const salt = randomBytes(16).toString('base64')
  return { salt, sealedKey: encrypt(await keyFrom(passphrase, salt), keys.map((key) => key.toString('base64')).join()) }
}

/** Returns null if the passphrase is wrong. */
export async function unlockKeys(passphrase: string, { salt, sealedKey }: LockedKeys): Promise<Buffer[] | null> {
  const keys = decrypt([await keyFrom(passphrase, salt)], sealedKey)
  return keys?.split(',').map((key) => Buffer.from(key, 'base64')) ?? null
}
