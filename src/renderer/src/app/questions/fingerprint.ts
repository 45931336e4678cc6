/** Fingerprints of host keys, as people read and compare them. Pure. */

/** SHA-256 in base64 without padding. */
const CHARACTERS = 43
const PREFIX = 'SHA256:'

/** In fours, without the prefix: easier to read aloud. */
export const groupsOf = (fingerprint: string): readonly string[] =>
  fingerprint.replace(PREFIX, '').match(/.{1,4}/g) ?? []

/** `part`: right so far, but not whole. `other`: not a SHA-256 fingerprint at all. */
export type Comparison = 'none' | 'same' | 'part' | 'different' | 'other'

/** Compares what somebody pasted, which may be a whole line of `ssh-keygen -lf`, or have gaps. */
export function compare(pasted: string, fingerprint: string): Comparison {
  const [, whole] = /SHA256:([\w+/]{43})(?![\w+/])/.exec(pasted) ?? []
  const given = whole ?? pasted.replace(/\s/g, '').replace(PREFIX, '').replace(/=$/, '')
  const shown = fingerprint.replace(PREFIX, '')
  if (given === '') return 'none'
  if (given === shown) return 'same'
  if (shown.startsWith(given)) return 'part'
  return given.length > CHARACTERS || /[^\w+/]/.test(given) ? 'other' : 'different'
}

/** Where OpenSSH keeps the public half of a host's key of this type. */
export const keyFileOf = (type: string): string =>
  `/etc/ssh/ssh_host_${type.startsWith('ecdsa') ? 'ecdsa' : type.replace(/^ssh-/, '')}_key.pub`
