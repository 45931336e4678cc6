/**
 * Converts the built-in parser's result to the form that `ssh -G` prints: some values are expanded, others stay as
 * written.
 */
import { SYSTEM_FOLDER } from './local-context'
import { parseName } from './name'
import { isOptionEnabled, optionValue, type Options } from './options'
import type { ParsedConfig } from './parser'
import { expand, expandPath, lowerCase, tokensOf } from './tokens'

const DEFAULTS: Options = new Map([
  ['port', ['22']],
  // The defaults common to all OpenSSH versions; some versions have a few more.
  [
    'identityfile',
    ['id_rsa', 'id_ecdsa', 'id_ecdsa_sk', 'id_ed25519', 'id_ed25519_sk'].map((name) => `~/.ssh/${name}`),
  ],
  ['userknownhostsfile', ['~/.ssh/known_hosts', '~/.ssh/known_hosts2']],
  ['globalknownhostsfile', [`${SYSTEM_FOLDER}/ssh_known_hosts`, `${SYSTEM_FOLDER}/ssh_known_hosts2`]],
])

export function effectiveOptions({ options: found, originalHost, here, address }: ParsedConfig): Options {
  const options = new Map<string, readonly string[]>([
    ...DEFAULTS,
    ['user', [here.user]],
    ...found,
    ['hostname', [address]],
  ])
  // OpenSSH's default, unless one of these options is set.
  if (!options.has('updatehostkeys') && !found.has('userknownhostsfile') && !isOptionEnabled(found, 'verifyhostkeydns'))
    options.set('updatehostkeys', ['yes'])
  const alias = found.get('hostkeyalias')
  if (alias) options.set('hostkeyalias', alias.map(lowerCase))
  const user = found.get('user')
  if (originalHost.user === null && user)
    options.set(
      'user',
      user.map((text) => expand(text, tokensOf(originalHost.host, options, here), here.environment)),
    )
  for (const name of ['userknownhostsfile', 'identityagent']) {
    const paths = options.get(name)
    if (paths)
      options.set(
        name,
        paths.map((path) => expandPath(path, tokensOf(originalHost.host, options, here), here)),
      )
  }
  const jump = optionValue(options, 'proxyjump')
  if (jump !== null) options.set('proxyjump', [normalizeJump(jump)])
  return options
}

/** Normalizes the last jump host as `ssh -G` does: addresses in brackets, and no `ssh://`. */
function normalizeJump(jump: string): string {
  const last = parseName(jump.split(',').at(-1) ?? '')
  if (!last.ok) return jump
  const { user, host, port } = last.value
  const formattedHost = /^[\d.]+$|:/.test(host) ? `[${host}]` : host
  return `${jump.replace(/[^,]*$/, '')}${user === null ? '' : `${user}@`}${formattedHost}${port === null ? '' : `:${port}`}`
}
