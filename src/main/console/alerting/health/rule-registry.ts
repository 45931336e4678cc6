/**
 * Resolves the effective alert rules from four layers, each overriding the previous one: the built-in rules, the user's
 * global overrides, the cluster's preset rule set, and the user's overrides for that cluster. An override stores only
 * the fields that differ; the others are inherited.
 */
import * as v from 'valibot'
import { declaredError } from '../../../../contract/declared'
import type { CommonErrorCode } from '../../../../contract/define'
import type { EngineRule } from '../../../../contract/engines'
import { RULE_SET_NAMES, ruleFields, type AlertRule, type RuleSetName } from '../../../../contract/health'
import { fail, type Result } from '../../../../core/base'
import { writeList, type OpenStoredList, type StoredList } from './stored-list'
import { RULE_SETS } from './rule-sets'
import { asAlertRule, DEFAULT_RULES } from './rules'

/** An entry overrides the rule `code`, or selects the `set` of its cluster. */
export const entrySchema = v.object({
  clusterId: v.nullish(v.string(), null),
  ...v.partial(v.object({ code: v.string(), set: v.picklist(RULE_SET_NAMES), ...ruleFields })).entries,
})
type Entry = v.InferOutput<typeof entrySchema>
/** Overrides by rule code. */
type DeclaredRules = Readonly<Record<string, Partial<Entry> | undefined>>
interface Declared {
  readonly file: string
  readonly rules: DeclaredRules
  /** By the id of each declared cluster. */
  readonly clusters: ReadonlyMap<string, { readonly ruleSet: RuleSetName | null; readonly rules: DeclaredRules }>
}
const FIELDS = Object.keys(ruleFields) as (keyof typeof ruleFields)[]

/** A rule without a limit ignores an override of the limit. */
const applyOverride = (rule: AlertRule, change: Partial<Entry> = {}): AlertRule => ({
  ...(rule.source !== undefined && { source: rule.source }),
  code: rule.code,
  enabled: change.enabled ?? rule.enabled,
  notify: change.notify ?? rule.notify,
  pendingForMs: change.pendingForMs ?? rule.pendingForMs,
  resolveAfterMs: change.resolveAfterMs ?? rule.resolveAfterMs,
  limit: rule.limit && { ...rule.limit, value: change.limit ?? rule.limit.value },
})

function differences(before: AlertRule, after: AlertRule) {
  const valueOf = (rule: AlertRule, field: (typeof FIELDS)[number]) =>
    field === 'limit' ? rule.limit?.value : rule[field]
  return FIELDS.flatMap((field) =>
    valueOf(before, field) === valueOf(after, field) ? [] : [[field, valueOf(after, field)] as const],
  )
}

export const noSuchRule = (code: string, rules: Iterable<AlertRule>) =>
  fail(
    'not-found',
    `There is no rule called ${code}.`,
    `There are: ${Array.from(rules, (each) => each.code).join(', ')}.`,
  )

/** A `clusterId` of null stands for all clusters. */
export class RuleRegistry {
  private readonly stored: StoredList<Entry>
  private readonly engineRules: (clusterId: string | null) => readonly EngineRule[]
  private entries: readonly Entry[]
  private declared: Declared = { file: '', rules: {}, clusters: new Map() }
  private readonly resolved = new Map<string | null, ReadonlyMap<string, AlertRule>>()

  constructor(open: OpenStoredList, engineRules: RuleRegistry['engineRules']) {
    this.engineRules = engineRules
    this.stored = open('alert-rules', v.array(entrySchema))
    this.entries = this.stored.get()
  }

  /** The overrides of the configuration file replace the stored ones of the same rules, and of the same clusters. */
  declare(file: string, rules: Declared['rules'], clusters: Declared['clusters']): void {
    this.declared = { file, rules, clusters }
    this.resolved.clear()
  }

  rulesFor(clusterId: string | null): ReadonlyMap<string, AlertRule> {
    const rules =
      this.resolved.get(clusterId) ??
      new Map(
        this.inherited(clusterId).map((base) => {
          const rule = applyOverride(base, this.override(clusterId, base.code))
          return [
            rule.code,
            {
              ...rule,
              isChanged: differences(base, rule).length > 0,
              ...(this.isDeclared(clusterId, rule.code) && { isDeclared: true }),
            },
          ]
        }),
      )
    this.resolved.set(clusterId, rules)
    return rules
  }

  setOf(clusterId: string): RuleSetName | null {
    const declared = this.declared.clusters.get(clusterId)
    return declared ? declared.ruleSet : (this.entry(clusterId, undefined)?.set ?? null)
  }

  useSet(clusterId: string, set: RuleSetName | null): Result<null, CommonErrorCode> {
    return this.save([...this.entriesExcept(clusterId, undefined), ...(set === null ? [] : [{ clusterId, set }])])
  }

  /** A null `change` resets the rule to its inherited values. */
  change(clusterId: string | null, code: string, change: Partial<Entry> | null): Result<null, CommonErrorCode> {
    const base = this.inherited(clusterId).find((each) => each.code === code)
    if (base === undefined) return noSuchRule(code, this.inherited(clusterId))
    if (this.isDeclared(clusterId, code)) return declaredError(`The rule ${code}`, this.declared.file)
    const overrides =
      change === null ? [] : differences(base, applyOverride(this.rulesFor(clusterId).get(code) ?? base, change))
    return this.save([
      ...this.entriesExcept(clusterId, code),
      ...(overrides.length === 0 ? [] : [{ clusterId, code, ...Object.fromEntries(overrides) }]),
    ])
  }

  forget(clusterId: string): void {
    this.resolved.delete(clusterId)
    if (this.entries.some((each) => each.clusterId === clusterId))
      this.save(this.entries.filter((each) => each.clusterId !== clusterId))
  }

  private inherited(clusterId: string | null): readonly AlertRule[] {
    const builtIn = [
      ...DEFAULT_RULES,
      ...this.engineRules(clusterId)
        .filter(({ isLayout, isAdvice }) => !isLayout && !isAdvice)
        .map(asAlertRule),
    ]
    if (clusterId === null) return builtIn
    const set = this.setOf(clusterId)
    return builtIn.map((rule) =>
      applyOverride(this.rulesFor(null).get(rule.code) ?? rule, set === null ? {} : RULE_SETS[rule.code]?.[set]),
    )
  }

  private isDeclared(clusterId: string | null, code: string): boolean {
    return clusterId === null ? code in this.declared.rules : this.declared.clusters.has(clusterId)
  }

  private override(clusterId: string | null, code: string): Partial<Entry> | undefined {
    if (!this.isDeclared(clusterId, code)) return this.entry(clusterId, code)
    return (clusterId === null ? this.declared : this.declared.clusters.get(clusterId))?.rules[code]
  }

  private entry(clusterId: string | null, code: string | undefined): Entry | undefined {
    return this.entries.find((each) => each.clusterId === clusterId && each.code === code)
  }

  private entriesExcept(clusterId: string | null, code: string | undefined): Entry[] {
    return this.entries.filter((each) => each.clusterId !== clusterId || each.code !== code)
  }

  private save(entries: readonly Entry[]): Result<null, 'internal'> {
    const written = writeList(this.stored, entries)
    if (written.ok) this.entries = entries
    this.resolved.clear()
    return written
  }
}
