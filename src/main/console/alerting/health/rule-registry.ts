/**
 * Resolves the effective alert rules from four layers, each overriding the previous one: the built-in rules, the user's
 * global overrides, the cluster's preset rule set, and the user's overrides for that cluster. An override stores only
 * the fields that differ; the others are inherited.
 */
import { declaredError } from '#contract/declared'
import type { CommonErrorCode } from '#contract/define'
import { raisesAlert, type EngineRule } from '#contract/engines'
import type { AlertRule, RuleSetName } from '#contract/health'
import { diff, fail, ok, t, type Result } from '#core/base'
import { sharedRule } from '#core/observe'
import type { Collection } from '../../platform/resources'
import {
  declaredRules,
  isDeclaredIn,
  overridesOf,
  ruleEntries,
  ruleKey,
  valuesOf,
  type ClusterRules,
  type Override,
  type RuleEntry,
} from './rule-resource'
import { asAlertRule, DEFAULT_RULES } from './rules'

/** A rule without a limit ignores an override of the limit. */
const applyOverride = (rule: AlertRule, change: Override = {}): AlertRule => ({
  ...(rule.source !== undefined && { source: rule.source }),
  code: rule.code,
  enabled: change.enabled ?? rule.enabled,
  notify: change.notify ?? rule.notify,
  pendingForMs: change.pendingForMs ?? rule.pendingForMs,
  resolveAfterMs: change.resolveAfterMs ?? rule.resolveAfterMs,
  limit: rule.limit && { ...rule.limit, value: change.limit ?? rule.limit.value },
})

function differences(before: AlertRule, after: AlertRule) {
  const old = new Map(Object.entries(valuesOf(before)))
  return Object.entries(valuesOf(after)).filter(([field, value]) => old.get(field) !== value)
}

export const noSuchRule = (code: string, rules: Iterable<AlertRule>) =>
  fail(
    'not-found',
    t`There is no rule called ${code}.`,
    t`Choose from: ${Array.from(rules, (each) => each.code).join(', ')}.`,
  )

/** A `clusterId` of null stands for all clusters. */
export class RuleRegistry {
  private readonly entries: Collection<RuleEntry>
  private readonly engineRules: (clusterId: string | null) => readonly EngineRule[]
  private readonly resolved = new Map<string | null, ReadonlyMap<string, AlertRule>>()
  private shared: { readonly from: unknown; readonly rules: ReadonlyMap<string, AlertRule> }[] = []
  private file = ''

  constructor(entries: Collection<RuleEntry>, engineRules: RuleRegistry['engineRules']) {
    this.entries = entries
    this.engineRules = engineRules
    entries.watch(() => this.invalidate())
  }

  /** `clusters` has each declared cluster, by id. */
  declare(config: { readonly file: string }, clusters: ReadonlyMap<string, ClusterRules>): void {
    const scopes = [[null, { rules: declaredRules(config), ruleSet: null }] as const, ...clusters]
    const entries = scopes.flatMap(([clusterId, keys]) => ruleEntries(clusterId, keys))
    this.file = config.file
    this.entries.declare(
      config.file,
      entries,
      [...clusters.keys()].map((clusterId) => ruleKey(clusterId)),
    )
    // A cluster's engine may have changed.
    this.invalidate()
  }

  rulesFor(clusterId: string | null): ReadonlyMap<string, AlertRule> {
    const rules = this.resolved.get(clusterId) ?? this.resolveShared(clusterId)
    this.resolved.set(clusterId, rules)
    return rules
  }

  /** The clusters that have an override or a preset. */
  tunedClusterIds(): string[] {
    return [...new Set(this.entries.all().flatMap(({ clusterId }) => clusterId ?? []))]
  }

  setOf(clusterId: string): RuleSetName | null {
    return this.entries.get(ruleKey(clusterId))?.set ?? null
  }

  useSet(clusterId: string, set: RuleSetName | null): Result<null, CommonErrorCode> {
    const entry = { id: ruleKey(clusterId), clusterId }
    const saved = set === null ? this.entries.remove(entry) : this.entries.set({ ...entry, set })
    return saved.ok ? ok(null) : saved
  }

  /** Replaces a rule's override, and returns the effective rule. */
  put(clusterId: string | null, code: string, override: Override): Result<AlertRule, CommonErrorCode> {
    const base = this.inherited(clusterId).find((each) => each.code === code)
    if (base === undefined) return noSuchRule(code, this.inherited(clusterId))
    if (isDeclaredIn(this.entries, clusterId, code)) return declaredError(t`The rule ${code}`, this.file)
    const rule = applyOverride(base, override)
    const fields = differences(base, rule)
    const entry = { id: ruleKey(clusterId, code), clusterId, code, ...Object.fromEntries(fields) }
    const saved = fields.length === 0 ? this.entries.remove(entry) : this.entries.set(entry)
    return saved.ok ? ok(rule) : saved
  }

  /** Omitted fields are unchanged. A null `change` resets the rule to its inherited values. */
  change(clusterId: string | null, code: string, change: Override | null): Result<null, CommonErrorCode> {
    const current = this.rulesFor(clusterId).get(code)
    const saved = this.put(clusterId, code, current && change ? valuesOf(applyOverride(current, change)) : {})
    return saved.ok ? ok(null) : saved
  }

  forget(clusterId: string): void {
    this.resolved.delete(clusterId)
  }

  private invalidate(): void {
    this.resolved.clear()
    this.shared = []
  }

  /** The clusters of one engine and preset share their rules, unless they override one. */
  private resolveShared(clusterId: string | null): ReadonlyMap<string, AlertRule> {
    const engineRules = this.engineRules(clusterId)
    const isTuned = overridesOf(this.entries, clusterId).some(({ code }) => code !== undefined)
    // Without engine rules, the cluster's engine may not be known yet.
    if (clusterId === null || isTuned || engineRules.length === 0) return this.resolve(clusterId)
    const from = [engineRules, this.setOf(clusterId), isDeclaredIn(this.entries, clusterId)]
    const known = this.shared.find((each) => diff(each.from, from) === undefined)
    if (known !== undefined) return known.rules
    const rules = this.resolve(clusterId)
    this.shared.push({ from, rules })
    return rules
  }

  private resolve(clusterId: string | null): ReadonlyMap<string, AlertRule> {
    const overrides = new Map(overridesOf(this.entries, clusterId).map((each) => [each.code, each]))
    return new Map(
      this.inherited(clusterId).map((base) => {
        const rule = applyOverride(base, overrides.get(base.code))
        const isChanged = overrides.has(base.code) && differences(base, rule).length > 0
        const isDeclared = isDeclaredIn(this.entries, clusterId, base.code)
        return [rule.code, { ...rule, isChanged, ...(isDeclared && { isDeclared }) }]
      }),
    )
  }

  private inherited(clusterId: string | null): readonly AlertRule[] {
    const builtIn = [...DEFAULT_RULES, ...this.engineRules(clusterId).filter(raisesAlert).map(asAlertRule)]
    if (clusterId === null) return builtIn
    const set = this.setOf(clusterId)
    return builtIn.map((rule) =>
      applyOverride(
        this.rulesFor(null).get(rule.code) ?? rule,
        set === null ? {} : sharedRule(rule.code)?.presets?.[set],
      ),
    )
  }
}
