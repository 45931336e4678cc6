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

const ED25519_BYTES = 32
const RSA_MODULUS_MIN = 2n ** 1023n
/** The length of an uncompressed point, by curve. */
const POINT_BYTES: Readonly<Record<string, number>> = { nistp256: 65, nistp384: 97, nistp521: 133 }

/** Checks the fields after the type, as OpenSSH does. RSA has an exponent and a modulus, ECDSA a curve and a point. */
function isWellFormed(type: string, [first, second, ...more]: readonly Buffer[]): boolean {
  if (first === undefined) return false
  if (type === 'ssh-ed25519') return first.length === ED25519_BYTES && second === undefined
  if (!/^(ssh-rsa|ecdsa-sha2-nistp\d+)$/.test(type)) return true
  if (second === undefined || more.length > 0) return false
  if (type === 'ssh-rsa') return BigInt(`0x0${second.toString('hex')}`) >= RSA_MODULUS_MIN
  const curve = first.toString('latin1')
  return type === `ecdsa-sha2-${curve}` && second.length === POINT_BYTES[curve]
}

/** Returns the type of a key, such as `ssh-ed25519`, or null if the bytes are not a well-formed key. */
export function keyType(key: Buffer): string | null {
  const [name, ...fields] = fieldsOf(key) ?? []
  const type = name?.toString('latin1') ?? ''
  return isWellFormed(type, fields) ? type : null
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
