/** Formats and compares host key fingerprints. Pure. */

/** Length of a SHA-256 digest in unpadded base64. */
const FINGERPRINT_LENGTH = 43
const PREFIX = 'SHA256:'

/** Splits a fingerprint into groups of four characters, without the prefix, to make it easier to read aloud. */
export const fingerprintGroups = (fingerprint: string): readonly string[] =>
  fingerprint.replace(PREFIX, '').match(/.{1,4}/g) ?? []

/** `part`: a matching but incomplete prefix. `other`: not a SHA-256 fingerprint. */
export type FingerprintMatch = 'none' | 'same' | 'part' | 'different' | 'other'

/** Compares pasted text with a fingerprint. The text may be a full line of `ssh-keygen -lf` or contain whitespace. */
export function compareFingerprint(pasted: string, fingerprint: string): FingerprintMatch {
  const [, whole] = /SHA256:([\w+/]{43})(?![\w+/])/.exec(pasted) ?? []
  const given = whole ?? pasted.replace(/\s/g, '').replace(PREFIX, '').replace(/=$/, '')
  const shown = fingerprint.replace(PREFIX, '')
  if (given === '') return 'none'
  if (given === shown) return 'same'
  if (shown.startsWith(given)) return 'part'
  return given.length > FINGERPRINT_LENGTH || /[^\w+/]/.test(given) ? 'other' : 'different'
}

/** Returns the path of OpenSSH's public host key of this type. */
export const hostKeyFileOf = (type: string): string =>
  `/etc/ssh/ssh_host_${type.startsWith('ecdsa') ? 'ecdsa' : type.replace(/^ssh-/, '')}_key.pub`
