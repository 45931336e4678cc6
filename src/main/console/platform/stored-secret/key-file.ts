/** The secret store of a console without a desktop: AES-256-GCM, under a key that the data directory does not hold. */
import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from 'node:crypto'
import { MEMORY_ONLY_SECRET_STORE, type SecretStore } from '#contract/ports'
import { fail, ok, t, textOf, type Result } from '#core/base'
import { readTextFile } from '#main/text-file'

const VARIABLE = 'QUORATE_SECRET_KEY_FILE'
const KEY_CHARACTERS_MIN = 32
const [CIPHER, NONCE_BYTES, TAG_BYTES] = ['aes-256-gcm', 12, 16] as const

/** Returns nonce, ciphertext and tag, in base64. */
export function encrypt(key: Buffer, text: string): string {
  const nonce = randomBytes(NONCE_BYTES)
  const cipher = createCipheriv(CIPHER, key, nonce)
  return Buffer.concat([nonce, cipher.update(text), cipher.final(), cipher.getAuthTag()]).toString('base64')
}

export function decrypt(key: Buffer, sealed: string): string | null {
  try {
    const bytes = Buffer.from(sealed, 'base64')
    const decipher = createDecipheriv(CIPHER, key, bytes.subarray(0, NONCE_BYTES), { authTagLength: TAG_BYTES })
    decipher.setAuthTag(bytes.subarray(-TAG_BYTES))
    return Buffer.concat([decipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES)), decipher.final()]).toString()
  } catch {
    return null
  }
}

/** One key for each line. The first encrypts and all decrypt, so that a key can be rotated. */
async function readKeys(file: string): Promise<Result<Buffer[]>> {
  const read = await readTextFile(file, { bytesMax: 4_096, isRegular: true })
  if (!read.ok) return read
  const lines = read.value.trim().split(/\s*\n\s*/)
  return lines.every((line) => line.length >= KEY_CHARACTERS_MIN)
    ? ok(lines.map((line) => Buffer.from(hkdfSync('sha256', line, '', 'quorate secrets', 32))))
    : fail('invalid-input', t`Each line of ${file} needs at least ${KEY_CHARACTERS_MIN} random characters.`)
}

/** The file is read at each use. While it is unusable, only the stored secrets are lacking. Warns once. */
export function headlessSecretStore(warn: (text: string) => void, file = process.env[VARIABLE]): SecretStore {
  if (!file) return MEMORY_ONLY_SECRET_STORE
  let wasUsable = true
  const keys = async (): Promise<Buffer[]> => {
    const read = await readKeys(file)
    if (!read.ok && wasUsable) warn(`${VARIABLE}: ${read.error.message} No secret can be stored or decrypted.`)
    wasUsable = read.ok
    return read.ok ? read.value : []
  }
  return {
    whyUnusable: () => readKeys(file).then((read) => (read.ok ? null : textOf(read.error, 'message'))),
    seal: (text) => keys().then(([key]) => (key ? encrypt(key, text) : null)),
    unseal: async (sealed) => (await keys()).map((key) => decrypt(key, sealed)).find((text) => text !== null) ?? null,
  }
}
