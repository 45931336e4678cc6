/** The forms in which MySQL and MariaDB store a password. */
import { hash, randomBytes } from 'node:crypto'

const ROUNDS = 5_000
const SALT_CHARACTERS = 20
const CRYPT_ALPHABET = './0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz'
/** The order in which SHA-crypt encodes the bytes of a SHA-256 digest. */
const BYTE_GROUPS = [
  [0, 10, 20],
  [21, 1, 11],
  [12, 22, 2],
  [3, 13, 23],
  [24, 4, 14],
  [15, 25, 5],
  [6, 16, 26],
  [27, 7, 17],
  [18, 28, 8],
  [9, 19, 29],
  [31, 30],
]

const sha256 = (...parts: readonly Buffer[]): Buffer => hash('sha256', Buffer.concat(parts), 'buffer')
const repeated = (part: Buffer, times: number): Buffer => Buffer.alloc(part.length * times, part)

function encode(digest: Buffer): string {
  return BYTE_GROUPS.flatMap((group) => {
    const bits = group.reduce((high, at) => (high << 8) | digest.readUInt8(at), 0)
    return Array.from({ length: group.length + 1 }, (_, at) => CRYPT_ALPHABET[(bits >> (6 * at)) & 63])
  }).join('')
}

/** Drepper's SHA-crypt, without its limit on the salt's length. */
export function sha256Crypt(password: string, saltText: string): string {
  const [key, salt, nothing] = [Buffer.from(password), Buffer.from(saltText), Buffer.alloc(0)]
  const alternate = sha256(key, salt, key)
  const byLengthBits = [...key.length.toString(2)].toReversed().map((bit) => (bit === '1' ? alternate : key))
  let digest = sha256(key, salt, Buffer.alloc(key.length, alternate), ...byLengthBits)
  const keyBytes = Buffer.alloc(key.length, sha256(repeated(key, key.length)))
  const saltBytes = Buffer.alloc(salt.length, sha256(repeated(salt, 16 + digest.readUInt8(0))))
  for (let round = 0; round < ROUNDS; round += 1) {
    const [first, last] = round % 2 === 1 ? [keyBytes, digest] : [digest, keyBytes]
    digest = sha256(first, round % 3 === 0 ? nothing : saltBytes, round % 7 === 0 ? nothing : keyBytes, last)
  }
  return encode(digest)
}

export const NATIVE_PLUGIN = 'mysql_native_password'

/** Each returns what follows IDENTIFIED in CREATE USER. */
export const withNativeHash = (password: string): string =>
  `WITH ${NATIVE_PLUGIN} AS '*${hash('sha1', hash('sha1', password, 'buffer')).toUpperCase()}'`

export function withSha2Hash(password: string): string {
  const salt = randomBytes(SALT_CHARACTERS).toString('base64url').slice(0, SALT_CHARACTERS)
  return `WITH caching_sha2_password AS '$A$005$${salt}${sha256Crypt(password, salt)}'`
}
