/** The newest probe of a cluster, and the settings of the next one. */
import { computed, reactive, shallowRef, watchEffect, type Ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { PROBE_DEFAULTS, type ProbeRun, type ProbeSettings } from '../../../../../contract/probe'
import type { SandboxState } from '../../../../../contract/sandbox'
import { LEVELS } from '../../../../../core/machine'
import { levelsOf, PROTOCOLS } from '../../../../../core/protocols'
import { useConsole, useStream, useToasts } from '../../../composables'

export type Probe = ReturnType<typeof useProbe>

export function useProbe(clusterId: string, state: Readonly<Ref<SandboxState | null>>) {
  const { t } = useI18n()
  const client = useConsole()
  const toasts = useToasts()
  const run = shallowRef<ProbeRun | null>(null)
  const settings = shallowRef(PROBE_DEFAULTS)
  const choose = (change: Partial<ProbeSettings>): void => void (settings.value = { ...settings.value, ...change })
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
    else toasts.fail(t('probe.notStarted'), started.error, `${clusterId} probe`)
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
