/**
 * What known_hosts says of a host's key. The order of the checks is that of check_host_key and
 * check_hostkeys_by_key_or_type in OpenSSH.
 */
import { fingerprint, fromBase64, keyType, typeForAlgorithm } from './keys'
import { nameOf, namesTest, type Place } from './names'
import type { KnownHostsLine } from './parse'

/** Where a key stands. */
interface Origin {
  readonly file: string
  /** The first line is 1. */
  readonly line: number
}

export type Verdict =
  | { readonly kind: 'new' }
  | ({ readonly kind: 'known' | 'revoked' } & Origin)
  /** The host is known by other keys. `type` and `fingerprint` are those of the known key. */
  | ({ readonly kind: 'changed'; readonly type: string; readonly fingerprint: string } & Origin)

interface KnownKey extends Origin {
  readonly marker: KnownHostsLine['marker']
  readonly type: string
  readonly key: Buffer
}

/** The keys of known_hosts for one place. */
export interface KnownKeys {
  readonly named: readonly KnownKey[]
  /**
   * Keys of the same address at port 22, if the place has another port. OpenSSH accepts them there too, but expects no
   * server to have them.
   */
  readonly atDefaultPort: readonly KnownKey[]
}

/** Looks a place up. `lines` are those of the user's files, then those of the global ones. */
export function findKeys(lines: readonly KnownHostsLine[], place: Place): KnownKeys {
  const find = (name: string): KnownKey[] => {
    const isNamed = namesTest(name)
    return lines.flatMap(({ file, line, marker, names, algorithm, base64 }) => {
      if (!isNamed(names)) return []
      const key = fromBase64(base64)
      const type = key === null ? null : keyType(key)
      // OpenSSH skips a line whose key is broken or of another type than the line says.
      return key === null || type === null || type !== typeForAlgorithm(algorithm)
        ? []
        : [{ file, line, marker, type, key }]
    })
  }
  const name = nameOf(place)
  const bareName = nameOf({ ...place, port: 22 })
  return { named: find(name), atDefaultPort: bareName === name ? [] : find(bareName) }
}

/**
 * Judges the key that a server shows. A host that is known only by keys of other types has changed too: it is asked for
 * the types that are known (`hostKeyAlgorithms`), so a server that shows another type does not have the known key.
 */
export function judgeKey({ named, atDefaultPort }: KnownKeys, key: Buffer): Verdict {
  const verdict = judge(named, key)
  if (verdict.kind !== 'new') return verdict
  // `ssh` warns of a key that is revoked at port 22, then treats it as new. With StrictHostKeyChecking=accept-new it
  // would even remember it.
  const elsewhere = judge(atDefaultPort, key)
  return elsewhere.kind === 'changed' ? verdict : elsewhere
}

function judge(known: readonly KnownKey[], key: Buffer): Verdict {
  const find = (marker: KnownKey['marker']): KnownKey | undefined =>
    known.find((each) => each.marker === marker && each.key.equals(key))
  const revoked = find('revoked')
  if (revoked !== undefined) return { kind: 'revoked', file: revoked.file, line: revoked.line }
  const same = find(null)
  if (same !== undefined) return { kind: 'known', file: same.file, line: same.line }
  const other = known.findLast(({ marker }) => marker === null)
  if (other === undefined) return { kind: 'new' }
  return { kind: 'changed', file: other.file, line: other.line, type: other.type, fingerprint: fingerprint(other.key) }
}

/**
 * What OpenSSH prefers, without certificates and security keys, which ssh2 cannot check, and without ssh-rsa, which
 * signs with SHA-1.
 */
const ALGORITHMS = [
  'ssh-ed25519',
  'ecdsa-sha2-nistp256',
  'ecdsa-sha2-nistp384',
  'ecdsa-sha2-nistp521',
  'rsa-sha2-512',
  'rsa-sha2-256',
] as const
export type HostKeyAlgorithm = (typeof ALGORITHMS)[number]

/**
 * Returns the algorithms to offer, first those of known keys, so that a server with several keys shows one that is
 * known. The usual order stays if its first algorithm has a known key: others then cannot see from the order whether a
 * host is known (CVE-2020-14145).
 */
export function hostKeyAlgorithms({ named }: KnownKeys): HostKeyAlgorithm[] {
  const isKnown = (algorithm: HostKeyAlgorithm): boolean => {
    const first = named.find(({ marker, type }) => marker === null && type === typeForAlgorithm(algorithm))
    return first !== undefined && judge(named, first.key).kind === 'known'
  }
  if (isKnown(ALGORITHMS[0])) return [...ALGORITHMS]
  return [...ALGORITHMS.filter(isKnown), ...ALGORITHMS.filter((algorithm) => !isKnown(algorithm))]
}

/**
 * Returns the line by which a certificate authority vouches for a host, or null. ssh2 cannot check host certificates:
 * the system's `ssh` has to connect, or a host whose keys were replaced looks like an attack.
 */
export function certificateAuthority({ named, atDefaultPort }: KnownKeys): Origin | null {
  const line = [...named, ...atDefaultPort].find(({ marker }) => marker === 'cert-authority')
  return line === undefined ? null : { file: line.file, line: line.line }
}
