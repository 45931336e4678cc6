/** A fix is pasted as it is. So its commands have no placeholder for a value, and its notes are comments. */
import type { Assignment } from '#contract/plans'
import { t, type Translations } from '#core/base'

/** A command, or a note. */
export type Line = string | Translations
/** Lines that do nothing but give a member a value, in a place where `set` can change it too. */
export interface Assigned extends Assignment {
  readonly memberId: string
  readonly lines: readonly Line[]
}
export type Part = Line | Assigned
export type Fix = Part | readonly Part[]

export const isAssigned = (part: Part): part is Assigned => typeof part !== 'string' && 'lines' in part

/** Joins fixes, and keeps their assignments. */
export const linesOf = (...fixes: readonly Fix[]): Part[] => fixes.flat()

/** The lines to print. */
export const spelledOut = (fix: Fix): Line[] => linesOf(fix).flatMap((part) => (isAssigned(part) ? part.lines : part))

export const assigned = (name: string, value: string, { id }: { readonly id: string }, fix: Fix): Assigned => ({
  name,
  value,
  memberId: id,
  lines: spelledOut(fix),
})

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
): Part[] {
  const fixes = members.map((member) => ({ name: member.name, lines: linesOf(fixOf(member)) }))
  const groups = [...Map.groupBy(fixes, ({ lines }) => JSON.stringify(spelledOut(lines))).values()]
  return groups.flatMap((same) => {
    const names = same.map(({ name }) => name).join(', ')
    const heading = namesOnlyFix || groups.length > 1 ? t`on ${names}` : []
    // The lines are printed once, but the assignments are those of each member.
    const others = same.slice(1).flatMap(({ lines }) => lines.filter(isAssigned))
    return linesOf(
      heading,
      same[0]?.lines ?? [],
      others.map((each) => ({ ...each, lines: [] })),
    )
  })
}
