/** Verifies the key that a host presents against known_hosts. */
import { bySurface, fail, joined, localize, ok, t, textOf, type Result, type Text } from '#core/base'
import type { SshErrorCode } from '#contract/ssh-connection'
import type { TracedFailure } from './connection'
import {
  certificateAuthority,
  findKeys,
  fingerprint,
  hostKeyAlgorithms,
  checkHostKey,
  keyType,
  readKnownHosts,
  addKnownHostKey,
  type HostKeyAlgorithm,
} from './known-hosts'
import type { HostSettings } from './settings'

export interface HostKeyVerifier {
  /** Host key algorithms to offer, ordered so that the server presents a known key. */
  readonly algorithms: readonly HostKeyAlgorithm[]
  /** True if known_hosts names a certificate authority for the host, which ssh2 cannot verify. */
  readonly needsCertificate: boolean
  /** Returns a message if the key is valid, or a failure with the reason. */
  verify(key: Buffer): Result<Text, SshErrorCode>
}

type Refused = ReturnType<typeof fail<SshErrorCode>>

export const formatLocation = ({ file, line }: { readonly file: string; readonly line: number | string }): string =>
  `${file}, line ${line}`

/** @param presented type and fingerprint of the key that the host presents; the same in the functions below */
export const unknownKeyFailure = (name: string, presented: string): Refused =>
  fail(
    'host-unknown',
    t`The host key of ${name} is unknown: ${presented}.`,
    joined(
      t`Compare this fingerprint with one from the host's owner, or with the output of \`ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub\` on the host.`,
      bySurface(
        t`Then connect once with \`ssh ${name}\`, or use --accept-new.`,
        t`Then check ${name} on the Hosts page, and accept the key.`,
      ),
    ),
  )

export const revokedKeyFailure = (name: string, presented: string, where: string): Refused =>
  fail(
    'host-key-revoked',
    t`The key of ${name} (${presented}) was revoked: ${where}.`,
    t`Do not connect. Contact the host’s owner.`,
  )

export function changedKeyFailure(name: string, presented: string, known: string, where: string): Refused {
  const error: TracedFailure<SshErrorCode> = {
    code: 'host-key-changed',
    ...localize({
      message: t`The host key of ${name} has changed. Known: ${known} (${where}). Presented: ${presented}.`,
      hint: t`Someone may be intercepting the connection, or the host was reinstalled. Ask its owner. Remove the old key’s line only if the new key is correct.`,
    }),
    keyChange: { known, presented, where },
  }
  return { ok: false, error }
}

export const acceptedKeyMessage = (presented: string): Text => t`The key was accepted (${presented}).`
export const knownKeyMessage = (presented: string, where: string): Text =>
  t`The key matches the one in ${where} (${presented}).`

/** @param accepted a key that the user has just accepted, whether or not it could be saved */
export async function createHostKeyVerifier(
  settings: HostSettings,
  accepted: Buffer | null,
): Promise<Result<HostKeyVerifier, SshErrorCode>> {
  const { name, userKnownHostsFiles, globalKnownHostsFiles } = settings
  const lines = await readKnownHosts([...userKnownHostsFiles, ...globalKnownHostsFiles])
  if (!lines.ok) return fail('config-unreadable', textOf(lines.error, 'message'), textOf(lines.error, 'hint'))
  const known = findKeys(lines.value, settings)
  return ok({
    algorithms: hostKeyAlgorithms(known),
    needsCertificate: certificateAuthority(known) !== null,
    verify: (key) => {
      const verdict = checkHostKey(known, key)
      const presented = `${keyType(key) ?? 'unknown'} ${fingerprint(key)}`
      const where = verdict.kind === 'new' ? '' : formatLocation(verdict)
      switch (verdict.kind) {
        case 'known':
          return ok(knownKeyMessage(presented, where))
        case 'new':
          return accepted?.equals(key) === true ? ok(acceptedKeyMessage(presented)) : unknownKeyFailure(name, presented)
        case 'revoked':
          return revokedKeyFailure(name, presented, where)
        case 'changed':
          return changedKeyFailure(name, presented, `${verdict.type} ${verdict.fingerprint}`, where)
      }
    },
  })
}

/** More keys than servers have. Each is checked on every connection. */
const HOST_KEYS_MAX = 20

/**
 * Saves additional keys that a host has proved to own, so that a planned key rotation raises no warning. Applies only
 * to a host that is known from one of the user's own files. Returns the number of new keys. Unlike OpenSSH, it does not
 * remove keys that the host no longer has.
 */
export async function saveAdditionalHostKeys(
  settings: HostSettings,
  presented: Buffer,
  proved: readonly Buffer[],
): Promise<number> {
  const { userKnownHostsFiles, globalKnownHostsFiles, hashKnownHosts: hashed } = settings
  const lines = await readKnownHosts([...userKnownHostsFiles, ...globalKnownHostsFiles])
  const known = findKeys(lines.ok ? lines.value : [], settings)
  const [verdict, [file]] = [checkHostKey(known, presented), userKnownHostsFiles]
  if (
    file === undefined ||
    verdict.kind !== 'known' ||
    !userKnownHostsFiles.includes(verdict.file) ||
    certificateAuthority(known) !== null
  )
    return 0
  // The host is known, so every unknown key is classified as changed.
  const added = proved
    .filter((key) => checkHostKey(known, key).kind === 'changed')
    .slice(0, Math.max(0, HOST_KEYS_MAX - known.named.length))
  const written = await Promise.all(added.map((key) => addKnownHostKey(file, settings, key, { hashed })))
  return written.filter(({ ok: isWritten }) => isWritten).length
}
