/** Converts OpenSSH options, from `ssh -G` or the built-in parser, into HostSettings. */
import type { HostSettings } from '../settings'
import type { LocalContext } from './local-context'
import { needsSystemSsh } from './needs-system-ssh'
import { isNone, isOptionEnabled, optionValue, type Options } from './options'
import type { ParsedConfig } from './parser'
import { expand, expandHome, expandPath, tokensOf } from './tokens'

/** Any other value means `ask`. */
const STRICT: Readonly<Record<string, HostSettings['strictHostKeyChecking']>> = {
  ...{ yes: 'yes', true: 'yes' },
  ...{ no: 'no', false: 'no', off: 'no' },
  'accept-new': 'accept-new',
}

/** `options` includes the defaults; the parsed configuration holds only what the files set. */
export async function hostSettings(
  name: string,
  options: Options,
  { originalHost: { host: asked }, here, options: explicitOptions }: ParsedConfig,
): Promise<HostSettings> {
  const tokens = tokensOf(asked, options, here)
  const filesOf = (option: string): readonly string[] => (options.get(option) ?? []).filter((file) => !isNone(file))
  const expandFully = (path: string): string => expandPath(path, tokens, here)
  const jumps = optionValue(options, 'proxyjump')
  const command = jumps === null ? optionValue(options, 'proxycommand') : null
  const settings = {
    name,
    address: options.get('hostname')?.[0] ?? asked,
    port: Number(optionValue(options, 'port') ?? 22),
    user: options.get('user')?.[0] ?? here.user,
    via: jumps === null ? [] : jumps.split(',').map((jump) => expand(jump, tokens)),
    proxyCommand: command === null ? null : expand(command, tokens),
    hostKeyAlias: options.get('hostkeyalias')?.[0] ?? null,
    identityFiles: [...new Set(filesOf('identityfile').map(expandFully))],
    identitiesOnly: isOptionEnabled(options, 'identitiesonly'),
    identityAgent: agentOf(options, here),
    certificateFiles: [...new Set(filesOf('certificatefile').map(expandFully))],
    userKnownHostsFiles: filesOf('userknownhostsfile'),
    globalKnownHostsFiles: filesOf('globalknownhostsfile').map((file) => expandHome(file, here.home)),
    strictHostKeyChecking: STRICT[optionValue(options, 'stricthostkeychecking')?.toLowerCase() ?? ''] ?? 'ask',
    hashKnownHosts: isOptionEnabled(options, 'hashknownhosts'),
    updateHostKeys: isOptionEnabled(options, 'updatehostkeys'),
    namesAlgorithms: ['kexalgorithms', 'hostkeyalgorithms', 'ciphers', 'macs'].some((option) =>
      explicitOptions.has(option),
    ),
  }
  // Only Apple's `ssh` can read the passphrases in the Keychain.
  const usesKeychain = process.platform === 'darwin' && isOptionEnabled(explicitOptions, 'usekeychain')
  return { ...settings, needsSystemSsh: usesKeychain ? 'UseKeychain' : await needsSystemSsh(options, settings, here) }
}

/** The agent pipe of OpenSSH for Windows. No environment variable points to it. */
const WINDOWS_AGENT = String.raw`\\.\pipe\openssh-ssh-agent`

/**
 * IdentityAgent is a path, `none`, or the name of a variable that holds the path: SSH_AUTH_SOCK, or any other with a
 * `$` prefix.
 */
function agentOf(options: Options, { environment }: LocalContext): string | null {
  const named = options.get('identityagent')?.[0] ?? 'SSH_AUTH_SOCK'
  if (named === 'none') return null
  const [, variable] = /^(?:\$(\w+)|(SSH_AUTH_SOCK))$/.exec(named)?.filter((part) => part !== undefined) ?? []
  const defaultAgent = variable === 'SSH_AUTH_SOCK' && process.platform === 'win32' ? WINDOWS_AGENT : null
  return (variable === undefined ? named : environment[variable]) || defaultAgent
}
