/**
 * Which rules hold where. Four layers, each over the one before: the built-in rules, the user's changes for all
 * clusters, the ready set of a cluster, and the user's changes for that cluster. A change holds only the fields that
 * differ, so the others go on following the layers below.
 */
import * as v from 'valibot'
import type { CommonErrorCode } from '../../../contract/define'
import type { EngineRule } from '../../../contract/engines'
import { RULE_SET_NAMES, ruleFields, type AlertRule, type RuleSetName } from '../../../contract/health'
import { fail, type Result } from '../../../core/base'
import { readList, writeList, type KeptList } from './kept-list'
import { RULE_SETS } from './rule-sets'
import { asAlertRule, DEFAULT_RULES } from './rules'

/** An entry changes the rule `code`, or names the `set` of its cluster. */
const entrySchema = v.object({
  clusterId: v.nullish(v.string(), null),
  ...v.partial(v.object({ code: v.string(), set: v.picklist(RULE_SET_NAMES), ...ruleFields })).entries,
})
type Entry = v.InferOutput<typeof entrySchema>
const FIELDS = Object.keys(ruleFields) as (keyof typeof ruleFields)[]

/** A rule without a limit gets none. */
const changed = (rule: AlertRule, change: Partial<Entry> = {}): AlertRule => ({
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
export class RuleBook {
  private readonly kept: KeptList
  private readonly engineRules: (clusterId: string | null) => readonly EngineRule[]
  private entries: readonly Entry[]
  private readonly resolved = new Map<string | null, ReadonlyMap<string, AlertRule>>()

  constructor(kept: KeptList, engineRules: RuleBook['engineRules']) {
    this.engineRules = engineRules
    this.kept = kept
    this.entries = readList(kept, entrySchema)
  }

  of(clusterId: string | null): ReadonlyMap<string, AlertRule> {
    const rules =
      this.resolved.get(clusterId) ??
      new Map(
        this.inherited(clusterId).map((below) => {
          const rule = changed(below, this.entry(clusterId, below.code))
          return [rule.code, { ...rule, isChanged: differences(below, rule).length > 0 }]
        }),
      )
    this.resolved.set(clusterId, rules)
    return rules
  }

  setOf(clusterId: string): RuleSetName | null {
    return this.entry(clusterId, undefined)?.set ?? null
  }

  useSet(clusterId: string, set: RuleSetName | null): Result<null, CommonErrorCode> {
    return this.keep([...this.without(clusterId, undefined), ...(set === null ? [] : [{ clusterId, set }])])
  }

  /** With null the rule follows the layers below again. */
  change(clusterId: string | null, code: string, change: Partial<Entry> | null): Result<null, CommonErrorCode> {
    const below = this.inherited(clusterId).find((each) => each.code === code)
    if (below === undefined) return noSuchRule(code, this.inherited(clusterId))
    const own = change === null ? [] : differences(below, changed(this.of(clusterId).get(code) ?? below, change))
    return this.keep([
      ...this.without(clusterId, code),
      ...(own.length === 0 ? [] : [{ clusterId, code, ...Object.fromEntries(own) }]),
    ])
  }

  forget(clusterId: string): void {
    this.resolved.delete(clusterId)
    if (this.entries.some((each) => each.clusterId === clusterId))
      this.keep(this.entries.filter((each) => each.clusterId !== clusterId))
  }

  private inherited(clusterId: string | null): readonly AlertRule[] {
    const built = [
      ...DEFAULT_RULES,
      ...this.engineRules(clusterId)
        .filter(({ isLayout }) => !isLayout)
        .map(asAlertRule),
    ]
    if (clusterId === null) return built
    const set = this.setOf(clusterId)
    return built.map((rule) =>
      changed(this.of(null).get(rule.code) ?? rule, set === null ? {} : RULE_SETS[rule.code]?.[set]),
    )
  }

  private entry(clusterId: string | null, code: string | undefined): Entry | undefined {
    return this.entries.find((each) => each.clusterId === clusterId && each.code === code)
  }

  private without(clusterId: string | null, code: string | undefined): Entry[] {
    return this.entries.filter((each) => each.clusterId !== clusterId || each.code !== code)
  }

  private keep(entries: readonly Entry[]): Result<null, 'internal'> {
    const written = writeList(this.kept, entries)
    if (written.ok) this.entries = entries
    this.resolved.clear()
    return written
  }
}
