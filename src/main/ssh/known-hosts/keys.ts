/**
 * Public keys in SSH wire format (RFC 4253, section 6.6), as ssh2 provides them: fields, each prefixed with a four-byte
 * length. The first field is the key type.
 */
import { createHash } from 'node:crypto'

/** Returns the fields of a message, or null if the last one is truncated. */
export function fieldsOf(bytes: Buffer): readonly Buffer[] | null {
  const fields: Buffer[] = []
  let at = 0
  while (at + 4 <= bytes.length) {
    const from = at + 4
    at = from + bytes.readUInt32BE(at)
    fields.push(bytes.subarray(from, at))
  }
  return at === bytes.length ? fields : null
}

/** Returns the type of a key, such as `ssh-ed25519`, or null if the bytes are not a complete key. */
export function keyType(key: Buffer): string | null {
  const fields = fieldsOf(key) ?? []
  const type = fields[0]?.toString('latin1') ?? ''
  // RSA keys have an exponent and a modulus, ECDSA keys a curve and a point.
  const fieldsMin = /^(ssh-rsa|ecdsa-)/.test(type) ? 3 : 2
  return fields.length >= fieldsMin ? type : null
}

/** Returns `SHA256:...`, as `ssh-keygen -lf` prints it. */
export const fingerprint = (key: Buffer): string =>
  `SHA256:${createHash('sha256').update(key).digest('base64').replace('=', '')}`

/** Returns the type of the keys that a signature algorithm uses. Only RSA keys sign with several algorithms. */
export const typeForAlgorithm = (algorithm: string): string =>
  algorithm.startsWith('rsa-sha2-') ? 'ssh-rsa' : algorithm

/** Decodes base64. Returns null if the text is truncated or not in the canonical form that OpenSSH writes. */
export function fromBase64(text: string): Buffer | null {
  const bytes = Buffer.from(text, 'base64')
  return bytes.toString('base64') === text ? bytes : null
}
