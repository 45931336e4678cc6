/** Words the console's state for the tray, and its duties for the question before quitting. */
import type { Badge, Duties } from '#contract/host'
import { CONDITION_NAMES } from '#core/observe/condition'
import type { DesktopMessages } from './messages'

const NAMES_MAX = 3

const fill = (text: string, values: Readonly<Record<string, string | number>>): string =>
  text.replace(/\{(\w+)\}/g, (_, name: string) => String(values[name]))

function listOf(all: readonly string[], { comma, andMore }: DesktopMessages): string {
  const names = all.slice(0, NAMES_MAX).join(comma)
  return all.length > NAMES_MAX ? fill(andMore, { names, count: all.length - NAMES_MAX }) : names
}

/** `badge` is null while the console does not run. */
export function describeBadge(badge: Badge | null, messages: DesktopMessages): string {
  if (badge === null) return messages.consoleGone
  if (badge.names.length === 0) return messages.noClusters
  return fill(messages.stateOf, {
    state: CONDITION_NAMES[badge.worst][messages.language],
    names: listOf(badge.names, messages),
  })
}

/** Empty if nothing would stop. `duties` is null if the console does not respond. */
export function describeDuties(duties: Duties | null, messages: DesktopMessages): string {
  if (duties === null) return messages['stops.all']
  const lines = (Object.keys(duties) as (keyof Duties)[])
    .filter((kind) => duties[kind].length > 0)
    .map((kind) => `• ${fill(messages[`stops.${kind}`], { names: listOf(duties[kind], messages) })}`)
  return lines.length === 0 ? '' : [messages.stops, ...lines].join('\n')
}
