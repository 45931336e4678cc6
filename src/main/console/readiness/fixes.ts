/** Decides whether a value may be copied or saved, and prints fixes. In doubt there is no command. Pure. */
import { listed, mapText, oneLine, t, type Translations } from '#core/base'
import type { ReadinessFinding } from '#contract/readiness'
import {
  identityOf,
  isShared,
  linesOf,
  spelledOut,
  type Fix,
  type Member,
  type ReadinessRules,
} from '../engines/readiness'
import { referenceOf } from '../engines/readiness/members'

const UNKNOWN_SIDE = t`Quorate cannot tell which value is right, or what another host would need in order to support that value.`
const NO_MAJORITY = t`The members’ values differ from the leader’s, or no value has a majority. Decide which value is right.`
const UNSAVED_SOURCE = t`The other value has not been saved to the configuration, and may be temporary. Save or revert it first.`
const EXCLUDED = t`The member does not take part in failovers, so its different value may be intentional.`
const LOWERS = t`Lowering a limit can cause requests that currently succeed to be rejected. Consider raising the limit on the other members instead.`
export const UNKNOWN_INTENT = t`Quorate cannot tell which value is intended. Either save the running value, or review the saved value and apply it.`

const needsOf = (rules: ReadinessRules, name: string): Translations[] =>
  rules.needs?.flatMap(([names, words]) => (names.test(name) ? words : [])) ?? []

/** A leader's value stands unless more members have another. Without one, it takes a majority of the group. */
function isAgreed({ group }: Member, name: string, identity: string): boolean {
  const settings = group.flatMap(({ sheet }) => sheet.setting(name) ?? [])
  const holders = Map.groupBy(settings, identityOf)
  const count = holders.get(identity)?.length ?? 0
  return group.some(({ isLeader, sheet }) => isLeader && sheet.setting(name))
    ? [...holders.values()].every(({ length }) => length <= count)
    : count > group.length / 2
}

/** Gives a member the value of its leader, or of the majority. */
export function copyFix(rules: ReadinessRules, name: string, member: Member): Fix {
  const reference = referenceOf(member, name)
  const needs = needsOf(rules, name)
  const isLimit = rules.raisable?.test(name) === true
  if (!reference || reference.digest || !(isLimit || rules.copyable?.test(name))) return [UNKNOWN_SIDE, ...needs]
  if (member.isExcluded) return EXCLUDED
  if (reference.saved !== undefined) return UNSAVED_SOURCE
  if (!isAgreed(member, name, identityOf(reference))) return NO_MAJORITY
  // Zero and less often mean that there is no limit.
  if (isLimit && !(member.number(name) > 0 && member.number(name) < Number(reference.value))) return LOWERS
  return linesOf(needs, rules.assign(name, reference.value, member))
}

/** Saves the running value, if all other members keep it too, or if the driver knows it to be the later decision. */
export function saveFix(rules: ReadinessRules, name: string, member: Member): Fix {
  const running = member.sheet.setting(name)
  const others = member.group.filter((each) => each !== member).map(({ sheet }) => sheet.setting(name))
  const isUsual =
    isShared(member, name) && others.length > 0 && others.every((each) => each && each.saved === undefined)
  const isMeant = (isShared(member, name) || rules.expected.test(name)) && rules.isDeliberate?.(name, member) === true
  if (!running || !(isUsual || isMeant)) return UNKNOWN_INTENT
  return rules.save?.(name, member) ?? (running.digest ? UNKNOWN_INTENT : rules.assign(name, running.value, member))
}

/** `comment` starts a comment among these commands. */
export function printed(fix: Fix, comment: ReadinessRules['comment'] = '#'): Pick<ReadinessFinding, 'fix' | 'remedy'> {
  const lines = spelledOut(fix)
  const commands = lines.filter((line) => typeof line === 'string')
  const mark = `${typeof comment === 'string' ? comment : comment(commands)} `
  const textWith = (prefix: string): Translations =>
    listed(
      lines.map((line) => (typeof line === 'string' ? line : mapText(line, (each) => prefix + oneLine(each)))),
      'lines',
    )
  const hasCommand = commands.length > 0
  const prefix = hasCommand ? mark : ''
  return { fix: textWith(mark).en, remedy: { hasCommand, text: textWith(prefix) } }
}
