/**
 * Reads Ed25519 keys. A private key is stored as PKCS #8 in PEM; the file's writer makes it readable only by its owner.
 */
import { createPrivateKey, createPublicKey, type KeyObject } from 'node:crypto'
import fs from 'node:fs'
import { fail, ok, t, type Result } from '#core/base'

const KEY_FILE_BYTES_MAX = 4096

/** A failure never includes the underlying error's text, which may contain part of the key. */
export function readPrivateKey(file: string): Result<KeyObject, 'bad-key'> {
  try {
    if (fs.statSync(file).size > KEY_FILE_BYTES_MAX) return fail('bad-key', t`its key file is too large.`)
    const key = createPrivateKey(fs.readFileSync(file))
    return key.asymmetricKeyType === 'ed25519' ? ok(key) : fail('bad-key', t`its key is not of Ed25519.`)
  } catch (error) {
    return fail(
      'bad-key',
      (error as NodeJS.ErrnoException).code === 'ENOENT'
        ? t`its key file is missing.`
        : t`its key file cannot be read.`,
    )
  }
}

/** From SPKI (RFC 8410) in base64. */
export function readPublicKey(base64: string): Result<KeyObject, 'bad-key'> {
  try {
    const key = createPublicKey({ key: Buffer.from(base64, 'base64'), format: 'der', type: 'spki' })
    return key.asymmetricKeyType === 'ed25519' ? ok(key) : fail('bad-key', t`a public key is not of Ed25519.`)
  } catch {
    return fail('bad-key', t`a public key cannot be read.`)
  }
}
