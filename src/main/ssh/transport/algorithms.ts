/**
 * What is offered to a server: nothing that rests on SHA-1, and elliptic curves only, because ssh2 computes the older
 * Diffie-Hellman groups in a way that blocks the process for seconds. ChaCha20 is left out: without the server's
 * "strict" key exchange it is open to cutting messages off (Terrapin, CVE-2023-48795).
 */
import type { Algorithms } from 'ssh2'

export const OFFERED = {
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

/** Options for the system's `ssh`. By itself it prefers ChaCha20, and allows SHA-1 in MACs. */
export const OFFERED_BY_SSH = {
  Ciphers: [...OFFERED.cipher, CHACHA].join(),
  MACs: [...OFFERED.hmac, 'umac-128-etm@openssh.com', 'umac-128@openssh.com'].join(),
}

export interface Agreed {
  readonly kex: string
  readonly hostKey: string
  readonly cipher: string
  /** Empty where the cipher needs none. */
  readonly mac: string
}

export const agreedOn = ({ kex, hostKey, cipher, mac }: Agreed): string =>
  `${kex} (${/sntrup|mlkem/.test(kex) ? '' : 'not '}post-quantum), cipher ${cipher}${mac === '' || mac === '<implicit>' ? '' : ` with ${mac}`}, host key ${hostKey}`

/** SHA-1 in MACs is not broken, but nothing is left that needs it. */
const WEAK = /sha1\b|sha1-|md5|^ssh-rsa|^ssh-dss|cbc|arcfour|3des/

/** Returns what ssh2 never agrees on, and the system's `ssh` does where its configuration or its age allows it. */
export const weakAmong = ({ kex, hostKey, cipher, mac }: Agreed, isStrict: boolean): readonly string[] =>
  [kex, hostKey, cipher, mac].filter((name) => WEAK.test(name) || (name === CHACHA && !isStrict))
