/** What the calls on resources do with rules and silences. */
import type { AlertRule } from '#contract/health'
import type { Silence } from '#contract/silences'
import { diff, fail, ok, t, type Result } from '#core/base'
import type { Clusters, Controller } from '../../platform/resources'
import type { Health } from './health'
import type { RuleRegistry } from './rule-registry'
import { ruleKey, valuesOf, type RuleEntry, type RuleSpec } from './rule-resource'
import type { SilenceSpec } from './silence-resource'

/** An unknown name must not widen to all clusters. */
function scopeOf(clusters: Clusters, name: string | null): Result<string | null> {
  const clusterId = name === null ? null : clusters.idOf(name)
  return name !== null && clusterId === null ? fail('not-found', t`There is no such cluster.`) : ok(clusterId)
}

/** Its entries hold the effective values. `isOwn` is false for a cluster that only another server knows. */
export function ruleController(
  rules: RuleRegistry,
  clusters: Clusters,
  isOwn: (clusterId: string) => boolean,
): Controller<RuleSpec, RuleEntry> {
  const entryOf = (clusterId: string | null, rule: AlertRule): RuleEntry => ({
    id: ruleKey(clusterId, rule.code),
    name: ruleKey(clusterId && clusters.nameOf(clusterId), rule.code),
    clusterId,
    code: rule.code,
    ...valuesOf(rule),
  })
  const differs = (rule: AlertRule): boolean =>
    rule.isChanged === true || diff(valuesOf(rule), valuesOf(rules.rulesFor(null).get(rule.code) ?? rule)) !== undefined
  return {
    all: () =>
      [null, ...rules.tunedClusterIds().filter(isOwn)].flatMap((clusterId) =>
        [...rules.rulesFor(clusterId).values()]
          .filter((rule) => clusterId === null || differs(rule))
          .map((rule) => entryOf(clusterId, rule)),
      ),
    implied(name) {
      const [, cluster = '', code = ''] = /^(.+)\/([^/]+)$/.exec(name) ?? []
      const clusterId = clusters.idOf(cluster) ?? cluster
      const rule = isOwn(clusterId) ? rules.rulesFor(clusterId).get(code.toLowerCase()) : undefined
      return rule && entryOf(clusterId, rule)
    },
    isDeclared: ({ clusterId, code = '' }) => rules.rulesFor(clusterId).get(code)?.isDeclared === true,
    put({ code, cluster, override }, previous) {
      const [scope, name] = [scopeOf(clusters, cluster), ruleKey(cluster, code)]
      if (!scope.ok) return scope
      if (previous && previous.id !== ruleKey(scope.value, code))
        return fail(
          'invalid-input',
          t`A rule’s code and cluster cannot be changed.`,
          t`Change the rule ${name} instead.`,
        )
      const current = rules.rulesFor(scope.value).get(code)
      if (!previous && current?.isChanged && !current.isDeclared)
        return fail(
          'name-taken',
          t`The rule ${name} has already been modified.`,
          t`Edit the modified rule, or reset it first.`,
        )
      const saved = rules.put(scope.value, code, override)
      return saved.ok ? ok({ entry: entryOf(scope.value, saved.value) }) : saved
    },
    setEnabled(entry, enabled) {
      const saved = rules.change(entry.clusterId, entry.code ?? '', { enabled })
      return saved.ok ? ok({ ...entry, enabled }) : saved
    },
    remove: ({ clusterId, code = '' }) => rules.change(clusterId, code, null),
  }
}

export const silenceController = (health: Health, clusters: Clusters): Partial<Controller<SilenceSpec, Silence>> => ({
  all: () => health.silences.unexpired(),
  put({ cluster = null, members = [], rule = null, reason, from = null, until, enabled = true }, previous, { caller }) {
    const scope = scopeOf(clusters, cluster)
    if (!scope.ok) return scope
    const wanted = { clusterId: scope.value, members, rule, reason, fromMs: from, untilMs: until, enabled }
    const saved = health.silence(wanted, previous, caller.name)
    return saved.ok ? ok({ entry: saved.value }) : saved
  },
  setEnabled: (silence, enabled, { caller }) => health.silences.put({ ...silence, enabled }, silence, caller.name),
  remove: ({ id }) => health.silences.end(id),
})
