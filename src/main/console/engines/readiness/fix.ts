/** A fix is pasted as it is. So its commands have no placeholder for a value, and its notes are comments. */
import { t, type Translations } from '#core/base'

/** A command, or a note. */
export type Line = string | Translations
export type Fix = Line | readonly Line[]

export const linesOf = (...fixes: readonly Fix[]): Line[] => fixes.flat()

export const RESTART = t`then restart it`

/** `isPresent`: the command line is known to have that setting. */
export const onCommandLine = (flag: string, { isPresent = false } = {}): Translations =>
  isPresent
    ? t`on its command line, in place of the current value: ${flag}`
    : t`on its command line, in place of any other value: ${flag}`

/** Joins the fixes of several members, each under the names of those that it is for. */
export function onEach<Named extends { readonly name: string }>(
  members: readonly Named[],
  fixOf: (member: Named) => Fix,
  { namesOnlyFix = true } = {},
): Line[] {
  const fixes = members.map((member) => ({ name: member.name, lines: linesOf(fixOf(member)) }))
  const groups = [...Map.groupBy(fixes, ({ lines }) => JSON.stringify(lines)).values()]
  return groups.flatMap((same) => {
    const names = same.map(({ name }) => name).join(', ')
    const heading = namesOnlyFix || groups.length > 1 ? t`on ${names}` : []
    return linesOf(heading, same[0]?.lines ?? [])
  })
}
