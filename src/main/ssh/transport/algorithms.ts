/**
 * The algorithms offered to a server: nothing based on SHA-1, and only elliptic curves, because ssh2 blocks the process
 * for seconds on the older Diffie-Hellman groups. ChaCha20 is excluded: without strict key exchange on the server it is
 * vulnerable to prefix truncation (Terrapin, CVE-2023-48795).
 */
import type { Algorithms } from 'ssh2'
import { t, type Translations } from '#core/base'

export const SSH2_ALGORITHMS = {
  kex: [
    'curve25519-sha256',
    'curve25519-sha256@libssh.org',
    'ecdh-sha2-nistp256',
    'ecdh-sha2-nistp384',
    'ecdh-sha2-nistp521',
  ],
  cipher: ['aes256-gcm@openssh.com', 'aes128-gcm@openssh.com', 'aes256-ctr', 'aes192-ctr', 'aes128-ctr'],
  hmac: ['hmac-sha2-256-etm@openssh.com', 'hmac-sha2-512-etm@openssh.com', 'hmac-sha2-256', 'hmac-sha2-512'],
  compress: ['none'],
} satisfies Algorithms

const CHACHA = 'chacha20-poly1305@openssh.com'

/** Options for the system's `ssh`, which by default prefers ChaCha20 and allows SHA-1 in MACs. */
export const SYSTEM_SSH_ALGORITHMS = {
  Ciphers: [...SSH2_ALGORITHMS.cipher, CHACHA].join(),
  MACs: [...SSH2_ALGORITHMS.hmac, 'umac-128-etm@openssh.com', 'umac-128@openssh.com'].join(),
}

export interface NegotiatedAlgorithms {
  readonly kex: string
  readonly hostKey: string
  readonly cipher: string
  /** Empty if the cipher needs no MAC. */
  readonly mac: string
}

export function describeAlgorithms({ kex, hostKey, cipher, mac }: NegotiatedAlgorithms): Translations {
  const exchange = /sntrup|mlkem/.test(kex) ? t`${kex} (post-quantum)` : t`${kex} (not post-quantum)`
  return mac === '' || mac === '<implicit>'
    ? t`${exchange}, cipher ${cipher}, host key ${hostKey}`
    : t`${exchange}, cipher ${cipher} with ${mac}, host key ${hostKey}`
}

/** SHA-1 in MACs is not broken, but nothing needs it any more. */
const WEAK = /sha1\b|sha1-|md5|^ssh-rsa|^ssh-dss|cbc|arcfour|3des/

/**
 * Returns the algorithms that ssh2 never negotiates, but that the system's `ssh` does if its configuration or version
 * allows them.
 */
export const findWeakAlgorithms = (
  { kex, hostKey, cipher, mac }: NegotiatedAlgorithms,
  isStrict: boolean,
): readonly string[] => [kex, hostKey, cipher, mac].filter((name) => WEAK.test(name) || (name === CHACHA && !isStrict))
