/**
 * Checks a host key against known_hosts. The checks follow the order of check_host_key and
 * check_hostkeys_by_key_or_type in OpenSSH.
 */
import { fingerprint, fromBase64, keyType, typeForAlgorithm } from './keys'
import { knownHostsName, hostMatcher, type HostEndpoint } from './names'
import type { KnownHostsLine } from './parse'

/** The file and line of a key. */
interface KeyLocation {
  readonly file: string
  /** One-based. */
  readonly line: number
}

export type HostKeyStatus =
  | { readonly kind: 'new' }
  | ({ readonly kind: 'known' | 'revoked' } & KeyLocation)
  /** The host is known with other keys. `type` and `fingerprint` are those of the known key. */
  | ({ readonly kind: 'changed'; readonly type: string; readonly fingerprint: string } & KeyLocation)

interface KnownKey extends KeyLocation {
  readonly marker: KnownHostsLine['marker']
  readonly type: string
  readonly key: Buffer
}

/** The known_hosts keys for one endpoint. */
export interface KnownKeys {
  readonly named: readonly KnownKey[]
  /**
   * Keys of the same address at port 22, if the endpoint has another port. OpenSSH accepts them there too, but does not
   * require the server to have them.
   */
  readonly atDefaultPort: readonly KnownKey[]
}

/** Returns the known keys of an endpoint. `lines` are those of the user's files, then those of the global ones. */
export function findKeys(lines: readonly KnownHostsLine[], endpoint: HostEndpoint): KnownKeys {
  const find = (name: string): KnownKey[] => {
    const isNamed = hostMatcher(name)
    return lines.flatMap(({ file, line, marker, names, algorithm, base64 }) => {
      if (!isNamed(names)) return []
      const key = fromBase64(base64)
      const type = key === null ? null : keyType(key)
      // OpenSSH skips a line whose key is malformed or does not match the declared type.
      return key === null || type === null || type !== typeForAlgorithm(algorithm)
        ? []
        : [{ file, line, marker, type, key }]
    })
  }
  const name = knownHostsName(endpoint)
  const bareName = knownHostsName({ ...endpoint, port: 22 })
  return { named: find(name), atDefaultPort: bareName === name ? [] : find(bareName) }
}

/**
 * Checks the key that a server presents. A host known only with keys of other types also counts as changed: the known
 * types are requested first (`hostKeyAlgorithms`), so a server that presents another type does not have the known key.
 */
export function checkHostKey({ named, atDefaultPort }: KnownKeys, key: Buffer): HostKeyStatus {
  const status = checkAgainst(named, key)
  if (status.kind !== 'new') return status
  // `ssh` warns about a key that is revoked at port 22, then treats it as new. With StrictHostKeyChecking=accept-new it
  // would even save it.
  const elsewhere = checkAgainst(atDefaultPort, key)
  return elsewhere.kind === 'changed' ? status : elsewhere
}

function checkAgainst(known: readonly KnownKey[], key: Buffer): HostKeyStatus {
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
 * OpenSSH's order of preference, without certificates and security keys, which ssh2 cannot verify, and without ssh-rsa,
 * which signs with SHA-1.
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
 * Returns the algorithms to offer, those of known keys first, so that a server with several keys presents a known one.
 * The default order is retained if its first algorithm has a known key, so that the order does not reveal whether a
 * host is known (CVE-2020-14145).
 */
export function hostKeyAlgorithms({ named }: KnownKeys): HostKeyAlgorithm[] {
  const isKnown = (algorithm: HostKeyAlgorithm): boolean => {
    const first = named.find(({ marker, type }) => marker === null && type === typeForAlgorithm(algorithm))
    return first !== undefined && checkAgainst(named, first.key).kind === 'known'
  }
  if (isKnown(ALGORITHMS[0])) return [...ALGORITHMS]
  return [...ALGORITHMS.filter(isKnown), ...ALGORITHMS.filter((algorithm) => !isKnown(algorithm))]
}

/**
 * Returns the line that names a certificate authority for a host, or null. ssh2 cannot verify host certificates: the
 * system's `ssh` must connect, or a host with rotated keys would look like an attack.
 */
export function certificateAuthority({ named, atDefaultPort }: KnownKeys): KeyLocation | null {
  const line = [...named, ...atDefaultPort].find(({ marker }) => marker === 'cert-authority')
  return line === undefined ? null : { file: line.file, line: line.line }
}
