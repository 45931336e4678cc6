/** What the npm package ssh2 (1.17) cannot do, so that only the system's `ssh` can connect. */
import { readFile, stat } from 'node:fs/promises'
import type { HostSettings } from '../settings'
import type { Here } from './here'
import { isOn, textOf, type Options } from './options'
import { matchesList } from './patterns'

/**
 * Options that count as soon as they have a value: keys from smart cards or commands, lists of revoked keys, and local
 * addresses, which `HostSettings` lacks.
 */
const WITH_VALUE = ['PKCS11Provider', 'KnownHostsCommand', 'RevokedHostKeys', 'BindAddress', 'BindInterface'] as const

/**
 * What ssh2 has of the algorithms that a configuration may limit; see ssh2/lib/protocol/constants.js. Its finite-field
 * key exchanges are left out, because they block the process for seconds.
 */
export const ALGORITHMS = {
  KexAlgorithms: [
    'curve25519-sha256',
    'curve25519-sha256@libssh.org',
    'ecdh-sha2-nistp256',
    'ecdh-sha2-nistp384',
    'ecdh-sha2-nistp521',
  ],
  Ciphers: [
    'aes128-gcm@openssh.com',
    'aes256-gcm@openssh.com',
    'aes128-ctr',
    'aes192-ctr',
    'aes256-ctr',
    'chacha20-poly1305@openssh.com',
  ],
  HostKeyAlgorithms: [
    'ssh-ed25519',
    'ecdsa-sha2-nistp256',
    'ecdsa-sha2-nistp384',
    'ecdsa-sha2-nistp521',
    'rsa-sha2-512',
    'rsa-sha2-256',
  ],
} as const

/** Private keys are smaller. */
const KEY_BYTES_MAX = 64 * 1024

type Files = Pick<HostSettings, 'identityFiles' | 'certificateFiles' | 'proxyCommand'>

/** Returns the name of the option that ssh2 cannot follow; null if it can follow all of them. */
export async function needsSystemSsh(
  options: Options,
  { identityFiles, certificateFiles, proxyCommand }: Files,
  here: Here,
): Promise<string | null> {
  const named = WITH_VALUE.find((name) => textOf(options, name.toLowerCase()) !== null)
  if (named) return named
  if (isOn(options, 'hostbasedauthentication')) return 'HostbasedAuthentication'
  if (proxyCommand !== null && isOn(options, 'proxyusefdpass')) return 'ProxyUseFdpass'
  for (const [name, able] of Object.entries(ALGORITHMS)) {
    if (!able.some((algorithm) => isAllowed(algorithm, textOf(options, name.toLowerCase())))) return name
  }
  // Without CertificateFile, `ssh` looks for a certificate beside each key. It adds `.pub` itself.
  const certificates = certificateFiles.length > 0 ? certificateFiles : identityFiles.map((file) => `${file}-cert`)
  if (
    await anyOf(
      certificates.flatMap((file) => [file, `${file}.pub`]),
      exists,
    )
  )
    return 'CertificateFile'
  if (await anyOf(identityFiles, isSecurityKey)) return 'SecurityKeyProvider'
  return isOn(options, 'gssapiauthentication') && (await hasTicket(options, here)) ? 'GSSAPIAuthentication' : null
}

/** A list may begin with `-` (all but these), `+` or `^` (the usual ones and these). */
function isAllowed(algorithm: string, list: string | null): boolean {
  if (list === null || /^[+^]/.test(list)) return true
  return list.startsWith('-') ? !matchesList(algorithm, list.slice(1).split(',')) : list.split(',').includes(algorithm)
}

/**
 * Debian and Fedora turn GSSAPIAuthentication on for everybody, so the option alone says nothing. It is in use if the
 * user has a Kerberos ticket, or names it as the first way to log in. A KRB5CCNAME that is no file (`KCM:`, `KEYRING:`)
 * counts as a ticket.
 */
async function hasTicket(options: Options, { environment, uid }: Here): Promise<boolean> {
  if (textOf(options, 'preferredauthentications')?.startsWith('gssapi')) return true
  const [, file] = /^(?:FILE:|DIR:)?(\/.*)$/s.exec(environment['KRB5CCNAME'] ?? `/tmp/krb5cc_${uid}`) ?? []
  return file === undefined || exists(file)
}

async function anyOf(files: readonly string[], test: (file: string) => Promise<boolean>): Promise<boolean> {
  return (await Promise.all(files.map(test))).includes(true)
}

const exists = (file: string): Promise<boolean> =>
  stat(file).then(
    () => true,
    () => false,
  )

/** The file of a key names its type in clear, even if a passphrase protects it. */
async function isSecurityKey(file: string): Promise<boolean> {
  const found = await stat(file).catch(() => null)
  if (!found?.isFile() || found.size > KEY_BYTES_MAX) return false
  const text = await readFile(file, 'latin1').catch(() => '')
  return /sk-(ssh|ecdsa)-/.test(Buffer.from(text.replace(/^-.*$/gm, ''), 'base64').toString('latin1'))
}
