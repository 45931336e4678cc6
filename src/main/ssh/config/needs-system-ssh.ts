/** Detects features that the npm package ssh2 (1.17) lacks, and that therefore require the system's `ssh`. */
import { stat } from 'node:fs/promises'
import { readTextFile } from '../../text-file'
import { SSH_LIMITS } from '../limits'
import type { HostSettings } from '../settings'
import type { LocalContext } from './local-context'
import { isOptionEnabled, optionValue, type Options } from './options'
import { matchesList } from './patterns'

/**
 * Options that require it whenever they are set: keys from smart cards or commands, key revocation lists, and bind
 * addresses, which `HostSettings` lacks.
 */
const WITH_VALUE = ['PKCS11Provider', 'KnownHostsCommand', 'RevokedHostKeys', 'BindAddress', 'BindInterface'] as const

/**
 * The algorithms that ssh2 supports, for each option that can restrict them; see ssh2/lib/protocol/constants.js. Its
 * finite-field key exchanges are excluded, because they block the process for seconds.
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

type Files = Pick<HostSettings, 'identityFiles' | 'certificateFiles' | 'proxyCommand'>

/** Returns the name of an option that ssh2 does not support, or null if it supports all of them. */
export async function needsSystemSsh(
  options: Options,
  { identityFiles, certificateFiles, proxyCommand }: Files,
  here: LocalContext,
): Promise<string | null> {
  const named = WITH_VALUE.find((name) => optionValue(options, name.toLowerCase()) !== null)
  if (named) return named
  if (isOptionEnabled(options, 'hostbasedauthentication')) return 'HostbasedAuthentication'
  if (proxyCommand !== null && isOptionEnabled(options, 'proxyusefdpass')) return 'ProxyUseFdpass'
  for (const [name, supported] of Object.entries(ALGORITHMS)) {
    if (!supported.some((algorithm) => isAllowed(algorithm, optionValue(options, name.toLowerCase())))) return name
  }
  // Without CertificateFile, `ssh` looks for a certificate next to each key. It appends `.pub` itself.
  const certificates = certificateFiles.length > 0 ? certificateFiles : identityFiles.map((file) => `${file}-cert`)
  if (
    await anyOf(
      certificates.flatMap((file) => [file, `${file}.pub`]),
      exists,
    )
  )
    return 'CertificateFile'
  if (await anyOf(identityFiles, isSecurityKey)) return 'SecurityKeyProvider'
  return isOptionEnabled(options, 'gssapiauthentication') && (await usesKerberos(options, here))
    ? 'GSSAPIAuthentication'
    : null
}

/** A list may start with `-` (all except these), or with `+` or `^` (the defaults plus these). */
function isAllowed(algorithm: string, list: string | null): boolean {
  if (list === null || /^[+^]/.test(list)) return true
  return list.startsWith('-') ? !matchesList(algorithm, list.slice(1).split(',')) : list.split(',').includes(algorithm)
}

/**
 * Debian and Fedora enable GSSAPIAuthentication globally, so the option alone proves nothing. It is in use if the user
 * has a Kerberos ticket, or lists it as the preferred authentication method. A KRB5CCNAME that is not a file (`KCM:`,
 * `KEYRING:`) counts as a ticket.
 */
async function usesKerberos(options: Options, { environment, uid }: LocalContext): Promise<boolean> {
  if (optionValue(options, 'preferredauthentications')?.startsWith('gssapi')) return true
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

/** A key file stores its type in plain text, even if it is protected by a passphrase. */
async function isSecurityKey(file: string): Promise<boolean> {
  const text = await readTextFile(file, { bytesMax: SSH_LIMITS.keyFileBytesMax, isLenient: true, isRegular: true })
  if (!text.ok) return false
  return /sk-(ssh|ecdsa)-/.test(Buffer.from(text.value.replace(/^-.*$/gm, ''), 'base64').toString('latin1'))
}
