/** The key `rules`: changes to the alert rules, for all clusters or for one. */
import * as v from 'valibot'
import { ruleFields } from '../../contract/health'
import { UNIT_MS } from '../../core/base'
import { ENGINES } from '../console/engines/driver-table'
import { asAlertRule, DEFAULT_RULES } from '../console/alerting/health/rules'
import { checkKeys, duration, optional, suggestion } from './fields'
import { isMapping } from './keys'

const RULES = new Map(
  [...DEFAULT_RULES, ...ENGINES.flatMap(({ rules }) => rules.filter(({ isLayout }) => !isLayout).map(asAlertRule))].map(
    (rule) => [rule.code, rule],
  ),
)

const ruleTime = duration({ minMs: 0, maxMs: UNIT_MS.d })

const rule = v.pipe(
  v.strictObject({
    enabled: optional(ruleFields.enabled, 'Whether the rule raises alerts.'),
    notify: optional(ruleFields.notify, 'Whether its alerts cause a notification.'),
    pendingFor: optional(ruleTime, 'How long the condition must hold before the alert fires.'),
    resolveAfter: optional(ruleTime, 'How long it must be absent before the alert resolves.'),
    limit: optional(
      v.pipe(v.number(), v.minValue(0), v.maxValue(Number.MAX_SAFE_INTEGER)),
      'The threshold, in the unit of the rule: milliseconds, bytes, days, a count, or a share from 0 to 1.',
    ),
  }),
  v.transform(({ pendingFor, resolveAfter, ...rest }) => ({
    ...rest,
    ...(pendingFor !== undefined && { pendingForMs: pendingFor }),
    ...(resolveAfter !== undefined && { resolveAfterMs: resolveAfter }),
  })),
)

export const rulesSection = v.pipe(
  v.record(
    v.picklist(
      [...RULES.keys()],
      ({ input }) =>
        `There is no such rule.${suggestion(String(input), RULES.keys()) || ' `quorate config schema` lists them.'}`,
    ),
    rule,
  ),
  checkKeys(function* (rules) {
    for (const [code, given] of Object.entries(rules)) {
      const [limit, own] = [isMapping(given) ? given['limit'] : undefined, RULES.get(code)?.limit]
      if (limit !== undefined && own === null) yield [[code, 'limit'], 'This rule has no limit.']
      else if (own?.unit === 'share' && own.value <= 1 && Number(limit) > 1)
        yield [[code, 'limit'], 'Give a share from 0 to 1.']
    }
  }),
)
