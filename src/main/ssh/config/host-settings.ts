/** Options of OpenSSH, from `ssh -G` or our own reader, as the settings that the rest of Quorate knows. */
import type { HostSettings } from '../settings'
import type { Here } from './here'
import { needsSystemSsh } from './needs-system-ssh'
import { isNone, isOn, textOf, type Options } from './options'
import type { Reading } from './reader'
import { expand, expandHome, expandPath, tokensOf } from './tokens'

/** Everything else is `ask`. */
const STRICT: Readonly<Record<string, HostSettings['strictHostKeyChecking']>> = {
  ...{ yes: 'yes', true: 'yes' },
  ...{ no: 'no', false: 'no', off: 'no' },
  'accept-new': 'accept-new',
}

/** `options` has every default too; the reading has only what the files say. */
export async function hostSettings(
  name: string,
  options: Options,
  { asked: { host: asked }, here, options: written }: Reading,
): Promise<HostSettings> {
  const tokens = tokensOf(asked, options, here)
  const filesOf = (option: string): readonly string[] => (options.get(option) ?? []).filter((file) => !isNone(file))
  const full = (path: string): string => expandPath(path, tokens, here)
  const jumps = textOf(options, 'proxyjump')
  const command = jumps === null ? textOf(options, 'proxycommand') : null
  const settings = {
    name,
    address: options.get('hostname')?.[0] ?? asked,
    port: Number(textOf(options, 'port') ?? 22),
    user: options.get('user')?.[0] ?? here.user,
    via: jumps === null ? [] : jumps.split(',').map((jump) => expand(jump, tokens)),
    proxyCommand: command === null ? null : expand(command, tokens),
    hostKeyAlias: options.get('hostkeyalias')?.[0] ?? null,
    identityFiles: [...new Set(filesOf('identityfile').map(full))],
    identitiesOnly: isOn(options, 'identitiesonly'),
    identityAgent: agentOf(options, here),
    certificateFiles: [...new Set(filesOf('certificatefile').map(full))],
    userKnownHostsFiles: filesOf('userknownhostsfile'),
    globalKnownHostsFiles: filesOf('globalknownhostsfile').map((file) => expandHome(file, here.home)),
    strictHostKeyChecking: STRICT[textOf(options, 'stricthostkeychecking')?.toLowerCase() ?? ''] ?? 'ask',
    hashKnownHosts: isOn(options, 'hashknownhosts'),
    updateHostKeys: isOn(options, 'updatehostkeys'),
    namesAlgorithms: ['kexalgorithms', 'hostkeyalgorithms', 'ciphers', 'macs'].some((option) => written.has(option)),
  }
  return { ...settings, needsSystemSsh: await needsSystemSsh(options, settings, here) }
}

/** Where OpenSSH for Windows has its agent. No variable names it. */
const WINDOWS_AGENT = String.raw`\\.\pipe\openssh-ssh-agent`

/**
 * IdentityAgent is a path, `none`, or the name of a variable with the path: SSH_AUTH_SOCK or, with a dollar in front,
 * any other.
 */
function agentOf(options: Options, { environment }: Here): string | null {
  const named = options.get('identityagent')?.[0] ?? 'SSH_AUTH_SOCK'
  if (named === 'none') return null
  const [, variable] = /^(?:\$(\w+)|(SSH_AUTH_SOCK))$/.exec(named)?.filter((part) => part !== undefined) ?? []
  const usual = variable === 'SSH_AUTH_SOCK' && process.platform === 'win32' ? WINDOWS_AGENT : null
  return (variable === undefined ? named : environment[variable]) || usual
}
