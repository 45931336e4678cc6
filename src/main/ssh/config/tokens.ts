/** Expands the placeholders in ssh_config values: `%h`, `${VARIABLE}` and `~`. */
import { createHash } from 'node:crypto'
import type { LocalContext } from './local-context'
import { parseName } from './name'
import { optionValue, type Options } from './options'

/** Token values by letter, without the `%`. */
export type Tokens = Readonly<Record<string, string>>

/** Returns the token values for the options known so far. `originalHost` is the host name as the user entered it. */
export function tokensOf(originalHost: string, options: Options, local: LocalContext): Tokens {
  const value = (name: string, fallback: string): string => options.get(name)?.[0] ?? fallback
  const [h, p, r] = [value('hostname', originalHost), value('port', '22'), value('user', local.user)]
  const jump = parseName(optionValue(options, 'proxyjump')?.split(',').at(-1) ?? '')
  const j = jump.ok ? jump.value.host : ''
  const C = createHash('sha1').update(`${local.machine}${h}${p}${r}${j}`).digest('hex')
  const own = {
    d: local.home,
    u: local.user,
    i: String(local.uid),
    l: local.machine,
    L: local.machine.replace(/\..*/s, ''),
  }
  return { ...own, h, p, r, j, C, n: originalHost, k: value('hostkeyalias', originalHost) }
}

/**
 * Expands tokens and, given an environment, variables. Unknown ones stay unchanged: `ssh` would reject them, and a path
 * that contains one does not exist.
 */
export function expand(text: string, tokens: Tokens, environment: LocalContext['environment'] = {}): string {
  return text.replace(/%(.)|\$\{([^}]+)\}/gs, (whole: string, letter?: string, variable?: string) => {
    if (letter === '%') return '%'
    return (letter === undefined ? environment[variable ?? ''] : tokens[letter]) ?? whole
  })
}

/** Expands `~`, but not `~name`: only the system knows the home folders of other users. */
export function expandHome(path: string, home: string): string {
  return path.replace(/^~(?:\/+|$)/, `${home.replace(/\/$/, '')}/`)
}

/** Expands all placeholders that a file path may contain. */
export function expandPath(path: string, tokens: Tokens, { home, environment }: LocalContext): string {
  return expand(expandHome(path, home), tokens, environment)
}

/** Lowercases ASCII letters only, as the C library does. */
export function lowerCase(text: string): string {
  return text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase())
}
