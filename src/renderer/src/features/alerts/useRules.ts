import { shallowRef, watch } from 'vue'
import type { AlertRule, RuleChange, RuleSetName } from '#contract/health'
import { allClustersBeside } from '#contract/sites'
import { ok, type Failure, type Result } from '#core/base'
import { useConsole, useSites, useToasts } from '../../composables'
import { tr } from '../../ui/i18n'

/**
 * Loads and edits the alert rules of a cluster, or the defaults of all clusters if the id is null. Each change is saved
 * immediately.
 */
export function useRules(clusterId: () => string | null) {
  const [client, sites, toasts] = [useConsole(), useSites(), useToasts()]
  const rules = shallowRef<readonly AlertRule[] | null>(null)
  const set = shallowRef<RuleSetName | null>(null)
  const failure = shallowRef<Failure | null>(null)
  const scope = (id = clusterId()) => (id === null ? {} : { clusterId: id })

  async function read(): Promise<void> {
    const id = clusterId()
    const [listed, ruleSet] = await Promise.all([
      client.call('health.rules', scope(id)),
      id === null || id === allClustersBeside(id) ? ok(null) : client.call('health.ruleSet', { clusterId: id }),
    ])
    if (id !== clusterId()) return
    failure.value = listed.ok ? null : listed.error
    if (listed.ok) rules.value = listed.value
    if (ruleSet.ok) set.value = ruleSet.value
  }
  watch(
    [clusterId, () => sites.connectionsOf(clusterId() ?? '')],
    () => {
      // The rules of the previous cluster must not be edited as this one's.
      rules.value = set.value = failure.value = null
      void read()
    },
    { immediate: true },
  )

  async function save(call: Promise<Result<null>>): Promise<void> {
    const result = await call
    if (!result.ok) toasts.fail(tr`Could not change the rule`, result.error)
    await read()
  }
  return {
    rules,
    set,
    failure,
    change: (code: string, part: Partial<RuleChange>) =>
      save(client.call('health.setRule', { ...scope(), code, ...part })),
    reset: (code: string) => save(client.call('health.resetRule', { ...scope(), code })),
    useSet: (id: string, name: RuleSetName | null) =>
      save(client.call('health.useRuleSet', { clusterId: id, set: name })),
  }
}
