/** What the configuration file limits to clusters by their names. Such a limit does not follow a rename. Pure. */
import { hasFields } from '#contract/marks'
import { isSameName, listed, t, type Translations } from '#core/base'

export interface ConfigFile {
  readonly written: Readonly<Record<string, unknown>>
}

/** The keys under which any section names clusters. */
const LIMIT_KEYS = ['cluster', 'clusters', 'except']

/** Returns where the name is used, as in `users: kim` or `oidc.groups: sre`. */
function placesOf(name: string, value: unknown, path: readonly string[]): string[] {
  if (!hasFields(value)) return []
  const isLimited = LIMIT_KEYS.some((key) =>
    [value[key]].flat().some((each) => typeof each === 'string' && isSameName(each, name)),
  )
  if (isLimited) return [[path.slice(0, -1).join('.'), path.at(-1)].filter(Boolean).join(': ')]
  return Object.entries(value).flatMap(([key, each]) => {
    const label = Array.isArray(value) && hasFields(each) ? (each['name'] ?? each['code'] ?? Number(key) + 1) : key
    return placesOf(name, each, [...path, typeof label === 'string' || typeof label === 'number' ? `${label}` : key])
  })
}

/** Says which limits of the file lose a renamed cluster, and which gain it. */
export function renameNotes(config: ConfigFile | undefined, from: string, to: string): Translations[] {
  const { clusters: _declared, ...written } = config?.written ?? {}
  const [old, now] = [placesOf(from, written, []), placesOf(to, written, [])]
  const [losing, gaining] = [old.filter((each) => !now.includes(each)), now.filter((each) => !old.includes(each))]
  return [
    ...(losing.length > 0
      ? [t`The configuration file limits these to the name ${from}, so they no longer cover ${to}: ${listed(losing)}.`]
      : []),
    ...(gaining.length > 0
      ? [t`The configuration file limits these to the name ${to}, so they now cover this cluster: ${listed(gaining)}.`]
      : []),
  ]
}
