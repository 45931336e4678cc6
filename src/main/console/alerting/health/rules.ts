import type { EngineAlertRule, EngineRule } from '#contract/engines'
import type { AlertRule } from '#contract/health'
import { DEFAULT_THRESHOLDS, SHARED_RULES, sharedRule, type EngineLimit, type Thresholds } from '#core/observe'

export const DEFAULT_RULES: readonly AlertRule[] = SHARED_RULES.map(
  ({ code, enabled = true, pendingForMs, resolveAfterMs, notify, limit }) => ({
    code,
    enabled,
    pendingForMs,
    resolveAfterMs,
    notify,
    limit: limit ? { value: limit.value, unit: limit.unit } : null,
  }),
)

const ENGINE_RESOLVE_AFTER_MS = 5_000

export const asAlertRule = ({
  code,
  pendingForMs,
  severity,
  isEffect,
  stops,
  limit,
  source,
}: EngineAlertRule): AlertRule => ({
  code,
  enabled: true,
  pendingForMs,
  resolveAfterMs: ENGINE_RESOLVE_AFTER_MS,
  notify: severity === 'critical' || (severity !== 'info' && (isEffect !== true || stops === 'all')),
  limit: limit && { value: limit.value, unit: limit.unit },
  source,
})

/** Returns the enabled rules of an engine, with the user's limits. Without `rules` it returns the engine's defaults. */
export function engineLimits(
  own: readonly EngineRule[],
  rules: readonly AlertRule[] = [],
): Pick<Thresholds, 'engineRules'> {
  const limits = own.flatMap(
    ({ code, step: _step, title: _title, message: _message, cause: _cause, advice: _advice, ...record }) => {
      const { limit = null, ...flags }: EngineLimit = record
      const set = rules.find((each) => each.code === code)
      // Disabling a rule resolves its alert, but must not make the summary claim that writes are accepted.
      if (set?.enabled === false && flags.stops !== 'all') return []
      return [[code, { ...flags, limit: limit && { ...limit, value: set?.limit?.value ?? limit.value } }] as const]
    },
  )
  return own.length === 0 ? {} : { engineRules: Object.fromEntries(limits) }
}

/** Returns the thresholds that derivations must use, so that an issue appears at the limit of its rule. */
export function thresholdsOf(rules: readonly AlertRule[], base: Thresholds = DEFAULT_THRESHOLDS): Thresholds {
  const limits = rules.flatMap(({ code, limit }) => {
    const threshold = sharedRule(code)?.limit?.threshold
    return threshold && limit ? [[threshold, limit.value] as const] : []
  })
  const rulesOff = rules.flatMap(({ code, enabled }) => (enabled ? [] : [code]))
  return { ...base, ...(rulesOff.length > 0 && { rulesOff }), ...Object.fromEntries(limits) }
}
