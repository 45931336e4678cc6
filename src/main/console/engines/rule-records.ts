/** Finds the record of a rule, shared or an engine's own, from what an alert or an incident has stored. */
import { raisesAlert, type EngineAlertRule, type EngineRule } from '#contract/engines'
import { english, type Translations } from '#core/base'
import { SHARED_RULES } from '#core/observe'
import type { IncidentTraits } from '#core/observe/rules/rule'
import { SIGHTINGS } from '#core/observe/rules/sightings'
import type { Step } from '#core/observe/steps'
import { ENGINES } from './driver-table'

type Traits = IncidentTraits & { readonly title?: Translations }

const ENGINE_RULES = ENGINES.flatMap(({ rules }) => rules)
const BY_CODE = new Map<string, Traits>(
  [...SIGHTINGS, ...SHARED_RULES, ...ENGINE_RULES.filter(raisesAlert)].map((each) => [each.code, each]),
)
const BY_ADVICE = new Map(ENGINE_RULES.map((rule) => [`advice.${rule.code}`, rule]))
const SHARED_STEPS = new Map(SHARED_RULES.flatMap(({ steps = {} }) => Object.entries(steps)))

/** `code` is that of an alert, or an incident's `cause`. */
export const traitsOf = (code: string): Traits | undefined => BY_CODE.get(code)

/** A shared alert may carry the advice of an engine's record. */
export const engineRuleAdvising = (advice: string): EngineRule | undefined => BY_ADVICE.get(advice)

export function alertRuleAdvising(advice: string): EngineAlertRule | undefined {
  const rule = engineRuleAdvising(advice)
  return rule && raisesAlert(rule) ? rule : undefined
}

/** Undefined if the advice is its own step. */
export const stepOfAdvice = (advice: string): Step | undefined =>
  engineRuleAdvising(advice)?.step ?? SHARED_STEPS.get(advice)

/**
 * True if a rule's texts name the setting: the rule with this advice, or without one any rule about stopped writes. A
 * short word, such as `save`, could be ordinary English there.
 */
export function namesSetting(advice: string, name: string): boolean {
  const own = alertRuleAdvising(advice)
  const rules = own ? [own] : ENGINE_RULES.filter(raisesAlert).filter(({ shows }) => shows.includes('writes'))
  const texts = rules.flatMap((rule) => [rule.message, rule.cause ?? '', rule.advice])
  return (
    !/^[a-z]{1,8}$/.test(name) &&
    texts.some((text) =>
      english(text)
        .split(/[^\w-]+/)
        .includes(name),
    )
  )
}
