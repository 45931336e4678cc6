/**
 * Hashed names in known_hosts, `|1|salt|hash`: the hash is the HMAC-SHA1 (RFC 2104) of the host name, keyed with the
 * salt.
 *
 * Each line has its own salt, so looking up one name takes one hash per line. `createHmac` spends most of its
 * time on setup, so a lookup computes the HMAC from two one-shot hashes over reused buffers.
 */
import { createHmac, hash, randomBytes } from 'node:crypto'

const BLOCK_BYTES = 64
const HASH_BYTES = 20
const INNER_PAD = 0x36
const OUTER_PAD = 0x5c
/** 20 bytes in base64. OpenSSH compares the encoded text, so the padding bits must be 0. */
const HASH = '([A-Za-z0-9+/]{26}[AEIMQUYcgkosw048]=)'
const HASHED_NAME = new RegExp(`^\\|1\\|${HASH}\\|${HASH}$`)

export interface HashedName {
  readonly salt: Buffer
  /** The expected HMAC, in base64. */
  readonly digest: string
}

/** Returns null if the text is not a hashed name. */
export function parseHashedName(text: string): HashedName | null {
  const [, salt, digest] = HASHED_NAME.exec(text) ?? []
  return salt === undefined || digest === undefined ? null : { salt: Buffer.from(salt, 'base64'), digest }
}

/** Returns `name` hashed, with a new salt if none is given. */
export function hashName(name: string, salt = randomBytes(HASH_BYTES)): string {
  return `|1|${salt.toString('base64')}|${createHmac('sha1', salt).update(name).digest('base64')}`
}

/** Returns a function that tests whether a hashed name matches `name`. */
export function hashedNameMatcher(name: string): (hashed: HashedName) => boolean {
  const inner = Buffer.concat([Buffer.alloc(BLOCK_BYTES, INNER_PAD), Buffer.from(name)])
  const outer = Buffer.alloc(BLOCK_BYTES + HASH_BYTES, OUTER_PAD)
  return ({ salt, digest }) => {
    salt.forEach((byte, i) => {
      inner[i] = byte ^ INNER_PAD
      outer[i] = byte ^ OUTER_PAD
    })
    outer.write(hash('sha1', inner, 'binary'), BLOCK_BYTES, 'binary')
    return hash('sha1', outer, 'base64') === digest
  }
}
