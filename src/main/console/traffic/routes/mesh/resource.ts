/** A rule of the mesh: whether one identity may call another. */
import * as v from 'valibot'
import { marked } from '#contract/marks'
import { MESH_RULES_MAX, meshRuleSchema, ruleEnd } from '#contract/mesh'
import type { Spec } from '#contract/resources'
import type { MeshRule } from '#core/mesh'
import { optional, required } from '#main/config/fields'
import type { OpenDocument } from '#console/platform/data-directory'
import { defineResource } from '#console/platform/resources'

export type StoredRule = MeshRule & { readonly id: string }

const rule = v.pipe(
  v.strictObject({
    from: required(ruleEnd, 'The identity of the caller, or "*" for every one.'),
    to: required(ruleEnd, 'The identity of the callee, or "*" for every one.'),
    action: required(meshRuleSchema.entries.action, 'The most specific rule decides. Without one, a call is allowed.'),
    audit: optional(marked(v.boolean(), 'audited'), 'Only records what the rule would deny.'),
  }),
  v.transform(({ audit = false, ...others }) => ({ ...others, audit })),
)

const meshSection = v.strictObject({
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

export const meshRulesIn = (config: Spec): readonly MeshRule[] =>
  (config['mesh'] as v.InferOutput<typeof meshSection> | undefined)?.rules ?? []

/** The rules of the configuration file. They are stored, so that a command without the file does not lift them. */
export const openDeclaredRules = (document: OpenDocument) =>
  document('mesh-declared.json', v.object({ file: v.string(), rules: v.array(meshRuleSchema) }), {
    file: '',
    rules: [],
  })

export const ruleKeyOf = ({ from, to, audit }: Omit<MeshRule, 'action'>): string =>
  `${from}:${to}${audit ? ':audit' : ''}`
export const storedRuleOf = (each: MeshRule): StoredRule => ({ id: ruleKeyOf(each).replaceAll(':', ' '), ...each })

export const meshRuleResource = defineResource<MeshRule, StoredRule>({
  kind: 'mesh-rule',
  plural: 'mesh-rules',
  description: 'Which identity of the service mesh may call which.',
  schema: () => rule,
  section: {
    keys: () => ({ mesh: optional(meshSection, 'The rules of the service mesh.') }),
    read: meshRulesIn,
    write: (stored, _written, _variables, { document }) => {
      const rules = [...openDeclaredRules(document).get().rules, ...stored]
      return { mesh: rules.length > 0 ? { rules } : undefined }
    },
  },
  columns: ['from', 'to', 'action', 'audit'],
  stored: { file: 'mesh-rules', entry: v.object({ id: v.string(), ...meshRuleSchema.entries }) },
  key: ruleKeyOf,
  countMax: MESH_RULES_MAX,
  sharing: 'all-servers',
  onDetach: 'keep',
  access: { read: 'read', write: 'admin', scope: 'console' },
  canDisable: false,
  startsProcesses: true,
  specOf: ({ from, to, action, audit }) => ({ from, to, action, audit }),
})
