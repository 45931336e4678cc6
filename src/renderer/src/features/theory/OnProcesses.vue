<script setup lang="ts">
/** A scenario on real processes: its steps with the time left, the live cluster, and then the verdict. */
import { computed, onMounted, onScopeDispose, shallowRef, useTemplateRef, watch } from 'vue'
import { Check, Cpu, Square } from 'lucide-vue-next'
import type { Scenario, Shared } from '../../../../theory'
import { needsProcesses, stepsOnProcesses } from '../../../../theory/processes/offer'
import { lineOf, useConsole, useFailure, useKeys } from '../../composables'
import { Button, EmptyState, Notice, Panel, Progress, Spinner } from '../../ui'
import LiveCluster from './LiveCluster.vue'
import { halfOf } from './model'
import { NOT_BEGUN, runOnProcesses, type RealRun } from './processes'
import Stage from './Stage.vue'
import { useResults } from './useResults'
import type { Run } from './useRun'
import VerdictPanel from './VerdictPanel.vue'
import { useWords } from './words'

/** `wasAsked`: the reader has pressed the button of a simulated scenario. */
const props = defineProps<{ scenario: Scenario; shared: Shared; wasAsked: boolean }>()
const emit = defineEmits<{ begin: []; leave: [] }>()
const { say } = useWords()
const client = useConsole()
const tell = useFailure()
const store = useResults()
const list = useTemplateRef<HTMLElement>('list')
const state = shallowRef<RealRun>(NOT_BEGUN)
const running = shallowRef<AbortController | null>(null)
/** The last one that ended. Its verdict stays, grey, when the assumptions change. */
const ended = shallowRef<Run | null>(null)
const steps = computed(() =>
  state.value.steps.length > 0
    ? state.value.steps
    : stepsOnProcesses(props.scenario, props.shared.settings).map((text) => ({ text, state: 'waiting' })),
)
const doneCount = computed(() => steps.value.filter((step) => step.state === 'done').length)

function cancel(): void {
  running.value?.abort()
  running.value = null
  state.value = NOT_BEGUN
}
async function start(): Promise<void> {
  cancel()
  emit('begin')
  const {
    scenario,
    shared: { id, seed, settings },
  } = props
  const half = halfOf(scenario, settings)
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
  ended.value = { scenario, settings, verdict, forks: [], reels: [], endMs: 0 }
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
  () => say('title'),
  () => [{ keys: 'R', text: say('runOrCancel'), run: toggle }],
)
</script>

<template>
  <div class="real">
    <div class="tools">
      <Button :variant="running ? 'default' : 'primary'" @press="toggle">
        <template #icon><component :is="running ? Square : Cpu" :size="14" aria-hidden="true" /></template
        >{{ say(running ? 'cancel' : 'runOnReal') }}
      </Button>
      <template v-if="running">
        <Progress class="wide" :label="say('steps')" :value="doneCount" :max="steps.length" />
        <span class="left tabular" role="timer">{{
          state.leftMs === null ? say('starting') : say('timeLeft', { n: Math.max(1, Math.ceil(state.leftMs / 1_000)) })
        }}</span>
      </template>
      <small v-else class="wide">{{ say('realHint') }}</small>
      <Button v-if="wasAsked" @press="emit('leave')">{{ say('toSimulation') }}</Button>
    </div>
    <div v-if="state.verdict && ended" class="stage">
      <Stage :run="ended" :frames="[]" :now-ms="0" :is-veiled="false" />
    </div>
    <div v-else class="stage pair">
      <Panel :heading="say('steps')" flush>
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
            {{ say(step.text) }}
          </li>
        </ol>
      </Panel>
      <Panel flush
        ><LiveCluster v-if="state.moment" :moment="state.moment" /><EmptyState
          v-else
          :title="say(running ? 'starting' : 'noProcess')"
      /></Panel>
    </div>
    <Notice v-if="state.failure" severity="critical">{{
      say('broke', { message: lineOf(tell(state.failure)) })
    }}</Notice>
    <VerdictPanel
      v-else-if="ended"
      class="below"
      :verdict="ended.verdict"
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
