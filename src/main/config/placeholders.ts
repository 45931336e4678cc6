/** Finds what was meant to be substituted, as Compose or a template would, and would be taken literally. */
import { joined, t } from '#core/base'
import type { ConfigFinding, KeyPath } from './mistakes'

const VARIABLE = /\$\{[A-Za-z_][^{}]{0,200}\}/
/** Elsewhere, these may be meant as they stand. */
const IN_ADDRESS = /\$\(?[A-Z][A-Z\d_]{2}|\{\{|<no value>/
/** A shell or the user's program reads these. A variable's name has its own check. */
const PASSED_ON = /^(command|service|env)$|Env$/

export function* placeholdersIn(value: unknown, path: KeyPath = []): Iterable<ConfigFinding> {
  const key = String(path.at(-1))
  if (PASSED_ON.test(key)) return
  if (typeof value === 'object' && value !== null)
    for (const [name, each] of Array.isArray(value) ? value.entries() : Object.entries(value))
      yield* placeholdersIn(each, [...path, name])
  else if (
    typeof value === 'string' &&
    (VARIABLE.test(value) || (/^(url|address)$/.test(key) && IN_ADDRESS.test(value)))
  )
    yield {
      path,
      message: joined(
        t`Variables are not expanded in this file.`,
        key === 'url' && (path[0] === 'receivers' || path[0] === 'heartbeat')
          ? t`Put the whole URL in an environment variable, and set urlEnv to its name.`
          : t`Specify the value itself. To read a secret from a variable, use a key such as passwordEnv.`,
      ),
    }
}
