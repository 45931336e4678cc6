/** What stands for something else in the values of ssh_config: `%h`, `${VARIABLE}` and `~`. */
import { createHash } from 'node:crypto'
import type { Here } from './here'
import { parseName } from './name'
import { textOf, type Options } from './options'

/** By letter, without the `%`. */
export type Tokens = Readonly<Record<string, string>>

/**
 * Returns what tokens stand for, as far as the options of a host are known. `asked` is the host as the user wrote it.
 */
export function tokensOf(asked: string, options: Options, here: Here): Tokens {
  const value = (name: string, otherwise: string): string => options.get(name)?.[0] ?? otherwise
  const [h, p, r] = [value('hostname', asked), value('port', '22'), value('user', here.user)]
  const jump = parseName(textOf(options, 'proxyjump')?.split(',').at(-1) ?? '')
  const j = jump.ok ? jump.value.host : ''
  const C = createHash('sha1').update(`${here.machine}${h}${p}${r}${j}`).digest('hex')
  const own = { d: here.home, u: here.user, i: String(here.uid), l: here.machine, L: here.machine.replace(/\..*/s, '') }
  return { ...own, h, p, r, j, C, n: asked, k: value('hostkeyalias', asked) }
}

/**
 * Expands tokens and, given an environment, variables. What is unknown stays as it is: `ssh` would refuse it, a path
 * with it does not exist.
 */
export function expand(text: string, tokens: Tokens, environment: Here['environment'] = {}): string {
  return text.replace(/%(.)|\$\{([^}]+)\}/gs, (whole: string, letter?: string, variable?: string) => {
    if (letter === '%') return '%'
    return (letter === undefined ? environment[variable ?? ''] : tokens[letter]) ?? whole
  })
}

/** Expands `~`, but not `~name`: nobody but the system knows the home folders of others. */
export function expandHome(path: string, home: string): string {
  return path.replace(/^~(?:\/+|$)/, `${home.replace(/\/$/, '')}/`)
}

/** Expands everything that may stand in the path of a file. */
export function expandPath(path: string, tokens: Tokens, { home, environment }: Here): string {
  return expand(expandHome(path, home), tokens, environment)
}

/** Lower case as the C library has it: other scripts stay as they are. */
export function lowerCase(text: string): string {
  return text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase())
}
