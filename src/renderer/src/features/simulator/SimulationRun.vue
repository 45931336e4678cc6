<script setup lang="ts">
/** One simulation run: the production protocols on simulated clocks, networks and disks, drawn like a real cluster. */
import { computed, onBeforeUnmount, onMounted, ref, useTemplateRef, watch } from 'vue'
import { derive, NO_LEADER } from '#core/observe'
import { useKeys } from '../../composables'
import MatrixTable from '../../components/consensus/MatrixTable.vue'
import { Badge, EmptyState, FormattedNumber, Notice, Panel, Segmented } from '../../ui'
import BranchTimelines from '../../components/simulation/BranchTimelines.vue'
import EventList from '../../components/simulation/EventList.vue'
import FaultTools from '../../components/simulation/FaultTools.vue'
import LogColumns from '../../components/simulation/LogColumns.vue'
import RunDrawing from '../../components/simulation/RunDrawing.vue'
import RunState from './RunState.vue'
import SetupPanel from './SetupPanel.vue'
import PlaybackControls from '../../components/simulation/PlaybackControls.vue'
import { PROTOCOL_LABELS } from '../../composables/labels/managed'
import ViolationPanel from './ViolationPanel.vue'
import { partitionFault } from '../../composables/simulation/faults'
import { labelIn, tr } from '../../ui/i18n'
import { SIMULATOR_COUNT_LABELS } from './labels'
import { useSimulator } from './useSimulator'

const simulator = useSimulator()
const tool = ref<'look' | 'partition'>('look')
const selected = ref<string | null>(null)
const FORK_DURATION_MS = 5_000
/** The seek distance of an arrow key, without and with Shift. */
const SMALL_STEP_MS = 100
const LARGE_STEP_MS = 1_000

const frame = computed(() => simulator.frame)
const derivation = computed(() => (frame.value ? derive(frame.value.moment, frame.value.moment.atMs) : null))
const ids = computed(() => (frame.value?.nodes ?? []).map((node) => node.id))
const badges = computed(() => {
  const now = frame.value
  const { isShortened } = simulator.origin
  const { number = 1, added = 0 } = simulator.branches.find(({ isShown }) => isShown)?.name ?? {}
  return now === null
    ? []
    : [
        tr`${labelIn(PROTOCOL_LABELS, now.plan.protocol)} · ${now.plan.nodes} nodes · seed ${now.plan.seed}`,
        ...(simulator.branches.length > 1 ? [tr`Branch ${number}`] : []),
        ...(isShortened ? [tr`shortest run`] : []),
        ...(added > 0 ? [added === 1 ? tr`1 fault added` : tr`${added} faults added`] : []),
      ]
})
const busy = computed(() => frame.value === null && simulator.failure === null)
/** After a fork, the branches replace the logs beside the diagram. */
const isForked = computed(() => simulator.branches.length > 1)
/** The members of a leaderless cluster share no log. */
const areEventsBeside = computed(() => !isForked.value && frame.value?.plan.store !== undefined)
const timelines = useTemplateRef<{ $el: HTMLElement }>('timelines')
watch(
  () => simulator.branches.at(-1)?.name.number,
  () => {
    if (isForked.value) timelines.value?.$el.scrollIntoView({ block: 'nearest' })
  },
  { flush: 'post' },
)

function start(): void {
  selected.value = null
  simulator.start()
}
onMounted(() => {
  if (!simulator.isBegun) start()
})
onBeforeUnmount(simulator.pause)
const seek = (atMs: number): void => {
  simulator.pause()
  simulator.goTo(Math.max(0, atMs))
}
const move = (byMs: number): void => seek((frame.value?.nowMs ?? 0) + byMs)
const split = (groups: readonly (readonly string[])[]): void =>
  simulator.inject(partitionFault(groups, Math.ceil(frame.value?.nowMs ?? 0), FORK_DURATION_MS))
useKeys(
  () => tr`Simulator`,
  () => [
    {
      keys: 'Space',
      text: tr`Play or pause the simulation`,
      run: () => (simulator.isPlaying ? simulator.pause() : simulator.play()),
    },
    { keys: 'N', text: tr`Next event`, run: simulator.step },
    {
      keys: 'ArrowLeft',
      shown: 'ArrowLeft ArrowRight',
      text: tr`Back or forward 0.1 seconds`,
      run: () => move(-SMALL_STEP_MS),
    },
    {
      keys: 'Shift+ArrowLeft',
      shown: 'Shift+ArrowLeft Shift+ArrowRight',
      text: tr`Back or forward 1 second`,
      run: () => move(-LARGE_STEP_MS),
    },
    { keys: 'Home', text: tr`To the start`, run: () => seek(0) },
    { keys: 'End', text: tr`Run to the end`, run: () => seek(frame.value?.endMs ?? 0) },
  ],
)
useKeys('', [
  { keys: 'ArrowRight', text: '', run: () => move(SMALL_STEP_MS) },
  { keys: 'Shift+ArrowRight', text: '', run: () => move(LARGE_STEP_MS) },
])
</script>

<template>
  <div class="columns">
    <Panel :heading="tr.context('simulator')`Setup`" class="side"
      ><SetupPanel v-model="simulator.choices" :busy="busy" @start="start"
    /></Panel>
    <div class="main">
      <Notice v-if="simulator.failure" severity="critical">{{
        tr`The simulator stopped: ${simulator.failure}`
      }}</Notice>
      <EmptyState v-if="!frame" :title="tr`Preparing the simulation`" />
      <template v-else>
        <Panel :heading="tr`Run`" class="run">
          <template #tools><Badge v-for="badge of badges" :key="badge" outline>{{ badge }}</Badge></template>
          <PlaybackControls
            v-model:speed="simulator.speed"
            :frame="frame"
            :is-playing="simulator.isPlaying"
            @play="simulator.play"
            @pause="simulator.pause"
            @step="simulator.step"
            @seek="seek"
          />
          <RunState :frame="frame" :is-beyond="simulator.origin.isBeyond" />
        </Panel>
        <Panel v-if="frame.violation" :heading="tr`Invariant violation`">
          <ViolationPanel
            :violation="frame.violation"
            :shortest="simulator.shortest"
            :is-explaining="simulator.isExplaining"
            @explain="simulator.explain"
            @stop="simulator.stopExplaining"
            @open="simulator.openShortest"
            @seek="seek"
          />
        </Panel>
        <div class="pair wide">
          <Panel :heading="tr`Members and in-flight messages`" flush>
            <template #tools
              ><Segmented
                v-model="tool"
                :label="tr`Tool`"
                :options="[
                  { value: 'look', text: tr.context('simulator')`View` },
                  { value: 'partition', text: tr`Partition` },
                ]"
            /></template>
            <RunDrawing
              v-model:selected="selected"
              class="stage"
              :frame="frame"
              :draws-line="tool === 'partition'"
              @split="split"
            />
          </Panel>
          <Panel v-if="areEventsBeside" :heading="tr`Events`" flush
            ><EventList :events="frame.events" :protocol="frame.plan.protocol" @seek="seek"
          /></Panel>
          <Panel v-else-if="!isForked" :heading="tr`Logs`" flush><LogColumns :logs="frame.logs" /></Panel>
          <Panel :heading="tr`Add a fault now`" :class="{ across: !isForked }"
            ><FaultTools
              :ids="ids"
              :now-ms="frame.nowMs"
              :disabled="frame.isDone"
              :selected="selected"
              @inject="simulator.inject"
          /></Panel>
          <Panel ref="timelines" :heading="tr`Epoch timeline`" :class="isForked ? 'beside' : 'across'">
            <BranchTimelines
              :branches="simulator.branches"
              :ids="ids"
              :origin-ms="simulator.originMs"
              :now-ms="frame.nowMs"
              :disabled="simulator.isExplaining"
              @seek="seek"
              @show="simulator.show"
            />
          </Panel>
        </div>
        <Panel v-if="isForked && !frame.plan.store" :heading="tr`Logs`" flush><LogColumns :logs="frame.logs" /></Panel>
        <Panel v-if="derivation" :heading="tr`Disagreement matrix`" flush
          ><MatrixTable
            :matrix="derivation.matrix"
            :members="derivation.topology.nodes"
            :now-ms="frame.moment.atMs"
            :no-leader="NO_LEADER"
        /></Panel>
        <div class="pair">
          <Panel v-if="!areEventsBeside" :heading="tr`Events`" flush
            ><EventList :events="frame.events" :protocol="frame.plan.protocol" @seek="seek"
          /></Panel>
          <Panel :heading="tr`Counters`" :class="{ across: areEventsBeside }">
            <div class="counts">
              <FormattedNumber
                v-for="name of [
                  'messagesSent',
                  'messagesDelivered',
                  'messagesDropped',
                  'messagesDuplicated',
                  'crashes',
                  'flushes',
                  'operationsOk',
                  'operationsUnknown',
                  'invariantEvaluations',
                ] as const"
                :key="name"
                :label="labelIn(SIMULATOR_COUNT_LABELS, name)"
                :value="frame.counts[name]"
                size="m"
              />
            </div>
          </Panel>
        </div>
      </template>
    </div>
  </div>
</template>

<style scoped>
.columns {
  display: grid;
  grid-template-columns: 280px minmax(0, 1fr);
  gap: var(--space-4);
  align-items: start;
}
.main {
  display: flex;
  flex-direction: column;
  gap: var(--space-4);
  min-width: 0;
}
.pair {
  display: grid;
  grid-template-columns: repeat(2, minmax(0, 1fr));
  gap: var(--space-4);
}
.pair.wide {
  grid-template-columns: minmax(0, 5fr) minmax(0, 7fr);
}
.across {
  grid-column: 1 / -1;
}
@media (min-width: 1181px) {
  .beside {
    grid-area: 1 / 2 / 3;
  }
}
@media (min-width: 861px) {
  .columns .side {
    position: sticky;
    top: 0;
    max-height: calc(100vh - 56px);
    overflow-y: auto;
  }
}
.stage {
  height: 460px;
}
.counts {
  display: grid;
  grid-template-columns: repeat(3, minmax(0, 1fr));
  gap: var(--space-3);
}
@media (min-height: 800px) and (min-width: 1181px) {
  .run {
    position: sticky;
    top: calc(-1 * var(--space-3));
    z-index: 1;
  }
}
@media (max-width: 1180px) {
  .pair,
  .pair.wide {
    grid-template-columns: minmax(0, 1fr);
  }
}
@media (max-width: 860px) {
  .columns {
    grid-template-columns: minmax(0, 1fr);
  }
}
</style>
