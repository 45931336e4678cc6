/** The plan that a finding offers. `set` and `restart` act on all members, so they must be what its fix means. Pure. */
import { ASSIGNMENTS_MAX, type Assignment } from '#contract/plans'
import type { FindingPlan } from '#contract/readiness'
import { isAssigned, linesOf, type Fix, type Member, type ReadinessRules } from '../engines/readiness'
import { settingNames } from '../engines/readiness/members'
import { whyRefused } from '../operations/set/catalogue'

/** A saved value that could not be read. */
export const UNKNOWN_VALUE = '?'

const areAllRead = (members: readonly Member[]): boolean =>
  members.every(({ sheet }) => !sheet.gaps.some(({ isUnread }) => isUnread))

function setPlan({ catalogue = [] }: ReadinessRules, settings: readonly Assignment[]): FindingPlan | undefined {
  const isAccepted = settings.every((each) => whyRefused(catalogue, each) === null)
  if (!isAccepted || settings.length === 0 || settings.length > ASSIGNMENTS_MAX) return undefined
  return { verb: 'set', input: { settings: [...settings] } }
}

/** Members of another kind, as servers are to sentinels, have none of the same settings. `set` leaves them alone. */
function areAlike({ group }: Member, others: readonly Member[]): boolean {
  const [own, theirs] = [settingNames(group), new Set(settingNames(others))]
  return own.length === 0 || own.some((name) => theirs.has(name))
}

/** `set`, if the fix has no other command, and the members that it leaves out have those values already. */
export function planOfFix(rules: ReadinessRules, fix: Fix, members: readonly Member[]): FindingPlan | undefined {
  const parts = linesOf(fix)
  const assignments = parts.filter(isAssigned)
  const fixed = members.filter(({ id }) => assignments.some(({ memberId }) => memberId === id))
  if (fixed.length === 0 || parts.some((part) => typeof part === 'string')) return undefined
  if (!areAllRead(members.filter((each) => !fixed.includes(each) && areAlike(each, fixed)))) return undefined
  const settings = [...new Map(assignments.map(({ name, value }) => [name, { name, value }])).values()]
  function endsWith({ id, sheet }: Member, { name, value }: Assignment): boolean {
    const own = assignments.findLast((each) => each.memberId === id && each.name === name)
    const setting = sheet.settings.get(name)
    return own ? own.value === value : !setting || (setting.value === value && setting.saved === undefined)
  }
  const isForAll = settings.every((each) => members.every((member) => endsWith(member, each)))
  return isForAll ? setPlan(rules, settings) : undefined
}

/** The value that all members will have once those that await a restart have had it; undefined if there is none. */
export function awaitedValue(rules: ReadinessRules, name: string, members: readonly Member[]): string | undefined {
  const settings = members.flatMap(({ sheet }) => sheet.settings.get(name) ?? [])
  const waiting = members.filter(({ sheet }) => sheet.settings.get(name)?.saved !== undefined)
  const [value, another] = new Set(settings.map((each) => each.saved ?? each.value))
  const isAwaited = waiting.length > 0 && waiting.every((each) => rules.awaitsRestart?.(name, each))
  return isAwaited && another === undefined && areAllRead(members) ? value : undefined
}

/**
 * A restart applies everything that is saved, so there is one plan for all settings that await it, and none while the
 * members disagree about one. `set` is preferred, since it first checks that the servers can start with the values.
 */
export function planOfAwaited(rules: ReadinessRules, members: readonly Member[]): FindingPlan | undefined {
  const settings: Assignment[] = []
  for (const name of settingNames(members)) {
    if (members.every(({ sheet }) => sheet.settings.get(name)?.saved === undefined)) continue
    const value = awaitedValue(rules, name, members)
    if (value === undefined) return undefined
    settings.push({ name, value })
  }
  const isKnown = settings.every(({ value }) => value !== UNKNOWN_VALUE)
  return (isKnown ? setPlan(rules, settings) : undefined) ?? { verb: 'restart', input: { all: true } }
}
