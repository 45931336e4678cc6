/** A cluster's latest consistency test, and the settings of the next one. */
import { computed, reactive, shallowRef, watchEffect, type Ref } from 'vue'
import {
  CONSISTENCY_TEST_DEFAULTS,
  type ConsistencyTestRun,
  type ConsistencyTestSettings,
} from '#contract/consistency-test'
import type { ManagedClusterState } from '#contract/managed'
import { LEVELS } from '#managed/core/machine'
import { levelsOf, PROTOCOLS } from '#managed/core/protocols'
import { useConsole, useStream, useToasts } from '#renderer/composables'
import { tr } from '#renderer/ui/i18n'

export type ConsistencyTestControls = ReturnType<typeof useConsistencyTest>

export function useConsistencyTest(clusterId: string, state: Readonly<Ref<ManagedClusterState | null>>) {
  const client = useConsole()
  const toasts = useToasts()
  const run = shallowRef<ConsistencyTestRun | null>(null)
  const settings = shallowRef(CONSISTENCY_TEST_DEFAULTS)
  const choose = (change: Partial<ConsistencyTestSettings>): void =>
    void (settings.value = { ...settings.value, ...change })
  useStream('probe.watch', { clusterId }, (next) => {
    if (next !== null && next.prefix !== run.value?.prefix) choose(next.settings)
    run.value = next
  })
  const offered = computed(() =>
    state.value ? levelsOf(state.value.protocol, state.value.options, state.value.nodes.length) : LEVELS,
  )
  watchEffect(() => {
    const [strongest] = offered.value
    if (strongest && !offered.value.includes(settings.value.consistency))
      choose({ consistency: strongest, model: 'kv' })
  })

  async function start(isConfirmed: boolean): Promise<void> {
    const started = await client.call('probe.start', { clusterId, settings: settings.value, isConfirmed })
    if (started.ok) toasts.withdraw(`${clusterId} probe`)
    else toasts.fail(tr`Could not start the test`, started.error, `${clusterId} probe`)
  }
  return reactive({
    run,
    settings,
    offered,
    choose,
    start,
    hasTransactions: computed(
      () => offered.value.includes('strong') && (!state.value || PROTOCOLS[state.value.protocol].leaderless !== true),
    ),
    hosts: computed(() => [...new Set(state.value?.nodes.flatMap(({ host }) => host ?? []))]),
    isRunning: computed(() => run.value !== null && run.value.phase !== 'done'),
    cancel: () => void client.call('probe.cancel', { clusterId }),
  })
}
