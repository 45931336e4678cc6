/**
 * What our own reader found, as `ssh -G` prints it: some values are expanded, others are left as the files have them.
 */
import { parseName } from './name'
import { isOn, textOf, type Options } from './options'
import type { Reading } from './reader'
import { expand, expandPath, lowerCase, tokensOf } from './tokens'

const DEFAULTS: Options = new Map([
  ['port', ['22']],
  // Of all versions of OpenSSH; some know a few more.
  [
    'identityfile',
    ['id_rsa', 'id_ecdsa', 'id_ecdsa_sk', 'id_ed25519', 'id_ed25519_sk'].map((name) => `~/.ssh/${name}`),
  ],
  ['userknownhostsfile', ['~/.ssh/known_hosts', '~/.ssh/known_hosts2']],
  ['globalknownhostsfile', ['/etc/ssh/ssh_known_hosts', '/etc/ssh/ssh_known_hosts2']],
])

export function ownOptions({ options: found, asked, here, address }: Reading): Options {
  const options = new Map<string, readonly string[]>([
    ...DEFAULTS,
    ['user', [here.user]],
    ...found,
    ['hostname', [address]],
  ])
  // As OpenSSH has it where nobody says anything else.
  if (!options.has('updatehostkeys') && !found.has('userknownhostsfile') && !isOn(found, 'verifyhostkeydns'))
    options.set('updatehostkeys', ['yes'])
  const alias = found.get('hostkeyalias')
  if (alias) options.set('hostkeyalias', alias.map(lowerCase))
  const user = found.get('user')
  if (asked.user === null && user)
    options.set(
      'user',
      user.map((text) => expand(text, tokensOf(asked.host, options, here), here.environment)),
    )
  for (const name of ['userknownhostsfile', 'identityagent']) {
    const paths = options.get(name)
    if (paths)
      options.set(
        name,
        paths.map((path) => expandPath(path, tokensOf(asked.host, options, here), here)),
      )
  }
  const jump = textOf(options, 'proxyjump')
  if (jump !== null) options.set('proxyjump', [plainJump(jump)])
  return options
}

/** Writes the last of several jump hosts the plain way, as `ssh -G` does: addresses in brackets, and no `ssh://`. */
function plainJump(jump: string): string {
  const last = parseName(jump.split(',').at(-1) ?? '')
  if (!last.ok) return jump
  const { user, host, port } = last.value
  const place = /^[\d.]+$|:/.test(host) ? `[${host}]` : host
  return `${jump.replace(/[^,]*$/, '')}${user === null ? '' : `${user}@`}${place}${port === null ? '' : `:${port}`}`
}
