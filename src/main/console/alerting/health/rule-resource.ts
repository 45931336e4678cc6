/** An alert rule, for all clusters or for one. Every rule exists already, so only its overrides are stored. */
import * as v from 'valibot'
import { RULE_SET_NAMES, ruleFields, type AlertRule, type RuleSetName } from '#contract/health'
import { saying } from '#contract/issues'
import { marked } from '#contract/marks'
import type { Spec } from '#contract/resources'
import { bySurface, formatExactly, joined, t, UNIT_MS } from '#core/base'
import {
  checkKeys,
  clusterReference,
  duration,
  optional,
  required,
  suggestion,
  type KeyMistake,
} from '#main/config/fields'
import { isMapping } from '#main/config/keys'
import { compact } from '#main/config/write'
import { raisesAlert, type EngineRule } from '#contract/engines'
import { ENGINES } from '../../engines/driver-table'
import { defineResource, type Collection } from '../../platform/resources'
import { asAlertRule, DEFAULT_RULES } from './rules'

/** An advice record raises no alert, but released configurations may name its code. */
function settingsOf(rule: EngineRule): AlertRule[] {
  if (raisesAlert(rule)) return [asAlertRule(rule)]
  return rule.kind === 'advice'
    ? [{ code: rule.code, enabled: true, pendingForMs: 0, resolveAfterMs: 0, notify: false, limit: null }]
    : []
}

const RULES = new Map<string, AlertRule>(
  [...DEFAULT_RULES, ...ENGINES.flatMap(({ rules }) => rules.flatMap(settingsOf))].map((rule) => [rule.code, rule]),
)

const overrideSchema = v.partial(v.object(ruleFields))
/** The fields that it lacks are inherited. */
export type Override = v.InferOutput<typeof overrideSchema>
/** By rule code. */
export type Overrides = Readonly<Record<string, Override | undefined>>

/** It overrides the rule `code`, or selects the `set` of its cluster. A `clusterId` of null stands for all clusters. */
export interface RuleEntry extends Override {
  readonly id: string
  readonly clusterId: string | null
  readonly code?: string | undefined
  readonly set?: RuleSetName | undefined
  /** CODE or CLUSTER/CODE. Not stored, since a cluster can be renamed. */
  readonly name?: string
}

export interface RuleSpec {
  readonly code: string
  readonly cluster: string | null
  readonly override: Override
}

/** The keys of a cluster, parsed. */
export interface ClusterRules {
  readonly rules: Overrides
  readonly ruleSet: RuleSetName | null
}

/** Without `code`, that of the cluster's preset. */
export const ruleKey = (cluster: string | null, code = ''): string => (cluster === null ? code : `${cluster}/${code}`)

export const ruleEntries = (clusterId: string | null, { rules, ruleSet }: ClusterRules): RuleEntry[] => [
  ...Object.entries(rules).map(([code, override]) => ({ id: ruleKey(clusterId, code), clusterId, code, ...override })),
  ...(ruleSet === null ? [] : [{ id: ruleKey(clusterId), clusterId, set: ruleSet }]),
]

/** The file decides a cluster's preset, be it none, and with it all of that cluster's rules. */
export const isDeclaredIn = (entries: Collection<RuleEntry>, clusterId: string | null, code?: string): boolean =>
  entries.isDeclared({ id: '', clusterId, code: clusterId === null ? code : undefined })

/** The entries that are in force. */
export const overridesOf = (entries: Collection<RuleEntry>, clusterId: string | null): RuleEntry[] =>
  entries
    .all()
    .filter((each) => each.clusterId === clusterId && (entries.isDeclared(each) || !isDeclaredIn(entries, clusterId)))

export const valuesOf = ({ enabled, pendingForMs, resolveAfterMs, notify, limit }: AlertRule): Override => ({
  enabled,
  pendingForMs,
  resolveAfterMs,
  notify,
  limit: limit?.value,
})

function writtenKeys({ enabled, notify, pendingForMs, resolveAfterMs, limit }: Override): Spec {
  const [pendingFor, resolveAfter] = [pendingForMs, resolveAfterMs].map((ms) => ms && formatExactly(ms))
  return compact({ enabled, notify, pendingFor, resolveAfter, limit })
}

export const exportRules = (entries: readonly RuleEntry[]): Spec =>
  Object.fromEntries(entries.flatMap((each) => (each.code === undefined ? [] : [[each.code, writtenKeys(each)]])))

const ruleCode = v.picklist([...RULES.keys()], (issue) => {
  const hint = suggestion(String(issue.input), RULES.keys()) ?? bySurface('`quorate config schema` lists them.', '')
  return saying(joined(t`There is no such rule.`, hint))(issue)
})
const ruleTime = duration({ minMs: 0, maxMs: UNIT_MS.d })

const overrideKeys = v.strictObject({
  enabled: optional(ruleFields.enabled, 'Whether the rule raises alerts.'),
  notify: optional(ruleFields.notify, 'Whether its alerts cause a notification.'),
  pendingFor: optional(ruleTime, 'How long the condition must hold before the alert fires.'),
  resolveAfter: optional(ruleTime, 'How long it must be absent before the alert resolves.'),
  limit: optional(
    v.pipe(marked(v.number(), 'audited'), v.minValue(0), v.maxValue(Number.MAX_SAFE_INTEGER)),
    'The threshold, in the unit of the rule: milliseconds, bytes, days, a count, or a share from 0 to 1.',
  ),
})

const toOverride = ({ pendingFor, resolveAfter, ...rest }: v.InferOutput<typeof overrideKeys>): Override => ({
  ...rest,
  ...(pendingFor !== undefined && { pendingForMs: pendingFor }),
  ...(resolveAfter !== undefined && { resolveAfterMs: resolveAfter }),
})

function* limitMistakes(code: string, given: unknown, above: readonly string[]): Iterable<KeyMistake> {
  const [limit, own] = [isMapping(given) ? given['limit'] : undefined, RULES.get(code)?.limit]
  if (limit !== undefined && own === null) yield [[...above, 'limit'], t`This rule has no configurable limit.`]
  else if (own?.unit === 'share' && own.value <= 1 && Number(limit) > 1)
    yield [[...above, 'limit'], t`Specify a fraction from 0 to 1.`]
}

export const rulesSection = v.pipe(
  v.record(ruleCode, v.pipe(overrideKeys, v.transform(toOverride))),
  checkKeys((rules) => Object.entries(rules).flatMap(([code, given]) => [...limitMistakes(code, given, [code])])),
)

/** Takes the key `rules` from the parsed file. */
export const declaredRules = (config: object): Overrides => (Reflect.get(config, 'rules') ?? {}) as Overrides

/** Returns what differs from the defaults, by code. A cluster exports its own rules. */
const changedDefaults = (specs: readonly Spec[]): Spec =>
  Object.fromEntries(
    specs.flatMap(({ name, cluster, unit: _unit, ...keys }) => {
      const rule = RULES.get(String(name))
      if (rule === undefined || cluster !== undefined) return []
      const defaults = writtenKeys(valuesOf(rule))
      const changed = Object.entries(keys).filter(([key, value]) => value !== defaults[key])
      return changed.length === 0 ? [] : [[rule.code, Object.fromEntries(changed)]]
    }),
  )

export const ruleResource = defineResource<RuleSpec, RuleEntry>({
  kind: 'rule',
  plural: 'rules',
  description: 'Alert rules, named CODE for all clusters, or CLUSTER/CODE for one.',
  schema: (source) =>
    v.pipe(
      v.strictObject({
        name: required(marked(ruleCode, 'audited'), 'The code of the rule.'),
        cluster: optional(clusterReference(source), 'Only for this cluster. It is then named CLUSTER/CODE.'),
        ...overrideKeys.entries,
        unit: optional(marked(v.string(), 'text'), 'The unit of the limit, which cannot be changed.'),
      }),
      checkKeys(function* (given) {
        const rule = typeof given['name'] === 'string' ? RULES.get(given['name']) : undefined
        if (rule === undefined) return
        yield* limitMistakes(rule.code, given, [])
        if ('unit' in given && given['unit'] !== rule.limit?.unit) yield ['unit', t`The unit cannot be changed.`]
      }),
      v.transform(({ name, cluster = null, unit: _unit, ...keys }) => ({
        code: name,
        cluster,
        override: toOverride(keys),
      })),
    ),
  columns: ['limit', 'unit', 'pendingFor', 'resolveAfter', 'notify'],
  stored: {
    file: 'alert-rules',
    entry: v.pipe(
      v.object({
        // Earlier versions stored none.
        id: v.exactOptional(v.string()),
        clusterId: v.nullish(v.string(), null),
        code: v.optional(v.string()),
        set: v.optional(v.picklist(RULE_SET_NAMES)),
        ...overrideSchema.entries,
      }),
      v.transform((entry) => ({ id: ruleKey(entry.clusterId, entry.code), ...entry })),
    ),
  },
  key: ({ clusterId, code }) => ruleKey(clusterId, code),
  name: ({ name, code = 'preset' }) => name ?? code,
  countMax: 20_000,
  sharing: 'all-servers',
  onDetach: 'with-history',
  access: { read: 'read', write: 'admin', scope: 'cluster' },
  canDisable: true,
  removal: { done: 'Reset', help: 'reset a rule to the values that it inherits' },
  section: {
    keys: () => ({ rules: optional(rulesSection, 'Changes to the alert rules for all clusters, by code.') }),
    read: (config) =>
      Object.entries(declaredRules(config)).map(([code, override = {}]) => ({ code, cluster: null, override })),
    write: (stored, { rules }) => ({ rules: { ...changedDefaults(stored), ...(isMapping(rules) && rules) } }),
  },
  specOf: (entry, clusters) => ({
    name: entry.code,
    cluster: entry.clusterId === null ? undefined : clusters.nameOf(entry.clusterId),
    ...writtenKeys(entry),
    unit: RULES.get(entry.code ?? '')?.limit?.unit,
  }),
})
