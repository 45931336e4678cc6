/** Whether a host shows the key that is known of it. */
import { fail, ok, type Result } from '../../core/base'
import type { ReachCode } from '../../contract/reach'
import {
  certificateAuthority,
  findKeys,
  fingerprint,
  hostKeyAlgorithms,
  judgeKey,
  keyType,
  readKnownHosts,
  rememberKey,
  type HostKeyAlgorithm,
} from './known-hosts'
import type { HostSettings } from './settings'

export interface HostTrust {
  /** To offer, so that the server shows a key that is known. */
  readonly algorithms: readonly HostKeyAlgorithm[]
  /** The file says that an authority vouches for the host, which ssh2 cannot check. */
  readonly needsCertificate: boolean
  /** Says in words that the key is right, or why it is not. */
  judge(key: Buffer): Result<string, ReachCode>
}

type Refused = ReturnType<typeof fail<ReachCode>>

export const placeOf = ({ file, line }: { readonly file: string; readonly line: number | string }): string =>
  `${file}, line ${line}`

/** @param shown type and fingerprint of the key that the host shows, as in all of these */
export const unknownKey = (name: string, shown: string): Refused =>
  fail(
    'host-unknown',
    `The key of ${name} is not known: ${shown}.`,
    `Compare it with what the host's owner tells you, or with \`ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub\` on the host. Then connect once with \`ssh ${name}\`, or use --accept-new.`,
  )

export const revokedKey = (name: string, shown: string, where: string): Refused =>
  fail(
    'host-key-revoked',
    `The key of ${name} (${shown}) was revoked: ${where}.`,
    'Do not connect. Ask the owner of the host.',
  )

export const changedKey = (name: string, shown: string, known: string, where: string): Refused =>
  fail(
    'host-key-changed',
    `${name} shows another key than before. Known: ${known} (${where}). Shown: ${shown}.`,
    'Somebody may be listening in, or the host was set up anew. Ask its owner. Only if the new key is right, remove that line.',
  )

export const acceptedKey = (shown: string): string => `The key was accepted (${shown}).`
export const knownKey = (shown: string, where: string): string => `The key is the one in ${where} (${shown}).`

/** @param accepted a key that the user has just said yes to, whether it could be written down or not */
export async function trustOf(settings: HostSettings, accepted: Buffer | null): Promise<Result<HostTrust, ReachCode>> {
  const { name, userKnownHostsFiles, globalKnownHostsFiles } = settings
  const lines = await readKnownHosts([...userKnownHostsFiles, ...globalKnownHostsFiles])
  if (!lines.ok) return fail('config-unreadable', lines.error.message, lines.error.hint)
  const known = findKeys(lines.value, settings)
  return ok({
    algorithms: hostKeyAlgorithms(known),
    needsCertificate: certificateAuthority(known) !== null,
    judge: (key) => {
      const verdict = judgeKey(known, key)
      const shown = `${keyType(key) ?? 'unknown'} ${fingerprint(key)}`
      const where = verdict.kind === 'new' ? '' : placeOf(verdict)
      switch (verdict.kind) {
        case 'known':
          return ok(knownKey(shown, where))
        case 'new':
          return accepted?.equals(key) === true ? ok(acceptedKey(shown)) : unknownKey(name, shown)
        case 'revoked':
          return revokedKey(name, shown, where)
        case 'changed':
          return changedKey(name, shown, `${verdict.type} ${verdict.fingerprint}`, where)
      }
    },
  })
}

/** More than servers have. Each is checked at every connection. */
const HOST_KEYS_MAX = 20

/**
 * Remembers further keys that a host has proved to have, so that it may change its key as planned, and nobody is
 * alarmed. Only a host that one of the user's own files knows has a say in them. Returns how many keys were new.
 * OpenSSH also removes those that the host no longer has.
 */
export async function rememberFurtherKeys(
  settings: HostSettings,
  shown: Buffer,
  proved: readonly Buffer[],
): Promise<number> {
  const { userKnownHostsFiles, globalKnownHostsFiles, hashKnownHosts: hashed } = settings
  const lines = await readKnownHosts([...userKnownHostsFiles, ...globalKnownHostsFiles])
  const known = findKeys(lines.ok ? lines.value : [], settings)
  const [verdict, [file]] = [judgeKey(known, shown), userKnownHostsFiles]
  if (
    file === undefined ||
    verdict.kind !== 'known' ||
    !userKnownHostsFiles.includes(verdict.file) ||
    certificateAuthority(known) !== null
  )
    return 0
  // The host is known, so each key that is not known looks changed.
  const added = proved
    .filter((key) => judgeKey(known, key).kind === 'changed')
    .slice(0, Math.max(0, HOST_KEYS_MAX - known.named.length))
  const written = await Promise.all(added.map((key) => rememberKey(file, settings, key, { hashed })))
  return written.filter(({ ok: isWritten }) => isWritten).length
}
