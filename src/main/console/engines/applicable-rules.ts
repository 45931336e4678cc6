/** Decides which alert rules can fire for a cluster. The others still apply, but are not listed. Pure. */
import type { EngineDescription, Target } from '#contract/engines'
import { isEngineRule, sharedRule } from '#core/observe'
import { pathOf } from './ports'

/** `attached` is null for a managed cluster. */
export function canFire(
  code: string,
  attached: { readonly engine: EngineDescription; readonly target: Pick<Target, 'via'> } | null,
  hasHostAccess = false,
): boolean {
  const rule = sharedRule(code)
  if (rule === undefined) return isEngineRule(code)
  if (attached === null) return rule.isAttachedOnly !== true
  const { canaryTarget, sharedRules = [] } = attached.engine
  if (rule.needs === 'ssh') return hasHostAccess || pathOf(attached.target) === 'ssh'
  if (rule.needs === 'canary') return canaryTarget !== undefined
  return rule.needs === undefined || sharedRules.some((each) => each === code || each === rule.comesWith)
}
