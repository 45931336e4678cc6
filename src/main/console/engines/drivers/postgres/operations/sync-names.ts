/** The value of synchronous_standby_names. Pure. */

interface SyncNames {
  /** As written: `FIRST`, `ANY`, or ''. */
  readonly method: string
  /** 0 if replication is asynchronous. */
  readonly count: number
  readonly names: readonly string[]
}

function parse(value: string): SyncNames {
  const [, method = '', count, list = value] = /^\s*(first|any)?\s*(\d+)\s*\((.*)\)\s*$/is.exec(value) ?? []
  const names = [...list.matchAll(/"((?:""|[^"])*)"|[^\s,]+/g)].map(
    ([bare, quoted]) => quoted?.replaceAll('""', '"') ?? bare,
  )
  return { method, count: Number(count ?? Math.min(1, names.length)), names }
}

const quote = (name: string): string =>
  /^(\*|(?!(any|first)$)[a-z_]\w*)$/i.test(name) ? name : `"${name.replaceAll('"', '""')}"`

function format({ method, count, names }: SyncNames): string {
  const list = names.map(quote).join(', ')
  if (count === 0) return ''
  return method === '' && count === 1 ? list : `${method} ${count} (${list})`.trim()
}

const isSame = (one: string, other: string): boolean => one.toLowerCase() === other.toLowerCase()

/** How many standbys must confirm a commit. */
export const requiredCount = (value: string): number => parse(value).count

/** How many of the standbys with these application names may confirm a commit. */
export const listedCount = (value: string, applications: readonly string[]): number =>
  applications.filter((application) => parse(value).names.some((name) => name === '*' || isSame(name, application)))
    .length

/** Gives the old primary the place of its successor, whose name stays if one of the `others` has it too. */
export function withSwappedRoles(value: string, successor: string, old: string, others: readonly string[]): string {
  if (listedCount(value, [successor]) === 0 || listedCount(value, [old]) > 0) return value
  const { names, ...rest } = parse(value)
  const replacement = others.some((other) => isSame(other, successor)) ? [old, successor] : [old]
  return format({ ...rest, names: names.flatMap((name) => (isSame(name, successor) ? replacement : [name])) })
}

export const withCountAtMost = (value: string, count: number): string =>
  requiredCount(value) <= count ? value : format({ ...parse(value), count })

/**
 * Drops a name, and never requires more standbys than can still be listed. A standby's value applies once it is
 * promoted: with `standby`, the present primary takes the free place if too few names besides its own remain.
 */
export function withoutStandby(
  value: string,
  application: string,
  standby?: { readonly own: string; readonly primary: string },
): string {
  const { names: before, method, count } = parse(value)
  const names = before.filter((name) => !isSame(name, application))
  if (names.length === before.length) return value
  if (names.includes('*')) return format({ method, count, names })
  const usable = (some: readonly string[]): number => some.filter((name) => !isSame(name, standby?.own ?? '')).length
  if (standby && usable(names) < count && !names.some((name) => isSame(name, standby.primary)))
    names.push(standby.primary)
  return format({ method, names, count: Math.min(count, usable(names)) })
}
