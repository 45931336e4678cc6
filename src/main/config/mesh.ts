/** The section `mesh`: which identity may call which. */
import * as v from 'valibot'
import { MESH_RULES_MAX, meshRuleSchema, ruleEnd } from '../../contract/mesh'
import { optional, required } from './fields'

const rule = v.pipe(
  v.strictObject({
    from: required(ruleEnd, 'The identity of the caller, or "*" for every one.'),
    to: required(ruleEnd, 'The identity of the callee, or "*" for every one.'),
    action: required(meshRuleSchema.entries.action, 'The most specific rule decides. Without one, a call is allowed.'),
    audit: optional(v.boolean(), 'Only records what the rule would deny.'),
  }),
  v.transform(({ audit = false, ...others }) => ({ ...others, audit })),
)

export const meshSection = v.strictObject({
  rules: optional(
    v.pipe(
      v.array(rule),
      v.maxLength(MESH_RULES_MAX),
      v.checkItems(
        ({ from, to, audit }, index, all) =>
          all.findIndex((other) => other.from === from && other.to === to && other.audit === audit) === index,
        'Another rule has the same caller and callee.',
      ),
    ),
    'Who may call whom.',
  ),
})
