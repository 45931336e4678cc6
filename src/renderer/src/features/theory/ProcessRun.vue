<script setup lang="ts">
/**
 * Runs a scenario on real processes: shows its steps with the remaining time, the live cluster, and then the verdict.
 */
import { computed, onMounted, onScopeDispose, shallowRef, useTemplateRef, watch } from 'vue'
import { Check, Cpu, Square } from 'lucide-vue-next'
import type { Scenario, SharedScenario } from '#managed/theory'
import { needsProcesses, stepsOnProcesses } from '#managed/theory/processes/procedure'
import { useAccess, failureTextWithDetail, useConsole, useFailureFormatter, useKeys } from '../../composables'
import { Button, EmptyState, Notice, Panel, Progress, Spinner } from '../../ui'
import { tr, translate } from '../../ui/i18n'
import { formatFigure } from './figure'
import LiveCluster from './LiveCluster.vue'
import { variantOf } from './model'
import { NOT_STARTED, runOnProcesses, type RealRun } from './processes'
import RunSides from './RunSides.vue'
import { useResults } from './useResults'
import type { Run } from './useRun'
import VerdictPanel from './VerdictPanel.vue'

/** `wasAsked`: the user requested real processes for a simulated scenario. */
const props = defineProps<{ scenario: Scenario; shared: SharedScenario; wasAsked: boolean }>()
const emit = defineEmits<{ begin: []; leave: [] }>()
const access = useAccess()
const client = useConsole()
const describeFailure = useFailureFormatter()
const store = useResults()
const list = useTemplateRef<HTMLElement>('list')
const state = shallowRef<RealRun>(NOT_STARTED)
const running = shallowRef<AbortController | null>(null)
/** The last finished run. Its verdict stays visible, greyed out, when the assumptions change. */
const lastRun = shallowRef<Run | null>(null)
const steps = computed(() =>
  state.value.steps.length > 0
    ? state.value.steps
    : stepsOnProcesses(props.scenario, props.shared.settings).map((text) => ({ text, state: 'waiting' })),
)
const doneCount = computed(() => steps.value.filter((step) => step.state === 'done').length)

function cancel(): void {
  running.value?.abort()
  running.value = null
  state.value = NOT_STARTED
}
async function start(): Promise<void> {
  if (!access.canAll('operate')) return
  cancel()
  emit('begin')
  const {
    scenario,
    shared: { id, seed, settings },
  } = props
  const half = variantOf(scenario, settings)
  running.value = new AbortController()
  const { verdict } = await runOnProcesses(
    client,
    { id, half: half ?? 'holds', seed, settings },
    running.value.signal,
    (next) => {
      state.value = next
    },
  )
  running.value = null
  if (!verdict) return
  lastRun.value = { scenario, settings, verdict, forks: [], recordings: [], endMs: 0 }
  store.seen.add(id)
  if (half && needsProcesses(scenario)) store.note(id, half, verdict)
}
const toggle = (): void => (running.value ? cancel() : void start())
watch(() => props.shared, cancel)
watch(doneCount, (count) => list.value?.children[count]?.scrollIntoView({ block: 'nearest' }))
onMounted(() => {
  if (props.wasAsked) void start()
})
onScopeDispose(cancel)
useKeys(
  () => tr`Theory`,
  () => [{ keys: 'R', text: tr`Run it on real processes, or cancel`, run: toggle }],
)
</script>

<template>
  <div class="real">
    <div class="tools">
      <Button :variant="running ? 'default' : 'primary'" :disabled="!access.canAll('operate')" @press="toggle">
        <template #icon><component :is="running ? Square : Cpu" :size="14" aria-hidden="true" /></template
        >{{ running ? tr`Cancel` : tr`Run it on real processes` }}
      </Button>
      <template v-if="running">
        <Progress class="wide" :label="tr`Steps`" :value="doneCount" :max="steps.length" />
        <span class="left tabular" role="timer">{{
          state.leftMs === null
            ? tr`The cluster is starting.`
            : tr`about ${formatFigure(Math.max(1, Math.ceil(state.leftMs / 1_000)))} s left`
        }}</span>
      </template>
      <small v-else class="wide">{{
        tr`A cluster will be started in a temporary directory on this machine, and removed afterwards.`
      }}</small>
      <Button v-if="wasAsked" @press="emit('leave')">{{ tr`Back to the simulation` }}</Button>
    </div>
    <div v-if="state.verdict && lastRun" class="stage">
      <RunSides :run="lastRun" :frames="[]" :now-ms="0" :is-veiled="false" />
    </div>
    <div v-else class="stage pair">
      <Panel :heading="tr`Steps`" flush>
        <ol ref="list" tabindex="0">
          <li
            v-for="(step, at) of steps"
            :key="at"
            :class="step.state"
            :aria-current="step.state === 'running' ? 'step' : undefined"
          >
            <span class="mark tabular"
              ><Check v-if="step.state === 'done'" :size="14" aria-hidden="true" /><Spinner
                v-else-if="running && step.state === 'running'"
              /><template v-else>{{ at + 1 }}</template></span
            >
            {{ translate(step.text) }}
          </li>
        </ol>
      </Panel>
      <Panel flush
        ><LiveCluster v-if="state.moment" :moment="state.moment" /><EmptyState
          v-else
          :title="running ? tr`The cluster is starting.` : tr`No process is running yet.`"
      /></Panel>
    </div>
    <Notice v-if="state.failure" severity="critical">{{
      tr`The run failed: ${failureTextWithDetail(describeFailure(state.failure))}`
    }}</Notice>
    <VerdictPanel
      v-else-if="lastRun"
      class="below"
      :verdict="lastRun.verdict"
      :progress="null"
      :is-old="!state.verdict"
      :can-seek="false"
      ><slot
    /></VerdictPanel>
  </div>
</template>

<style scoped>
.real {
  display: flex;
  flex-direction: column;
  gap: var(--space-2);
}
.tools {
  display: flex;
  flex: none;
  align-items: center;
  gap: var(--space-3);
  min-height: 34px;
  padding: 2px;
}
.wide {
  flex: 1;
}
.left {
  min-width: 9em;
  color: var(--text-2);
}
.stage {
  position: relative;
  flex: 1;
  min-height: 200px;
  overflow-y: auto;
}
.pair {
  display: grid;
  grid-template: minmax(0, 1fr) / minmax(0, 1fr) minmax(0, 2fr);
  gap: var(--space-3);
}
ol {
  height: 100%;
  padding: var(--space-1) 0;
  overflow-y: auto;
  outline-offset: -2px;
}
li {
  display: flex;
  gap: var(--space-2);
  padding: var(--space-1) var(--space-3);
  color: var(--text-2);
}
li.running {
  background: var(--surface-selected);
  color: var(--text-1);
}
.mark {
  display: flex;
  flex: none;
  align-items: center;
  justify-content: end;
  width: 1.3em;
  height: 1.45em;
  color: var(--text-3);
}
.done .mark {
  color: var(--state-ok);
}
.below {
  flex: none;
  max-height: 38%;
}
</style>
