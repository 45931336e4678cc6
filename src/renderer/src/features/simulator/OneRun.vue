<script setup lang="ts">
/** One run: the production protocols on simulated clocks, networks and disks, drawn as a real cluster is. */
import { computed, onBeforeUnmount, onMounted, ref, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { derive, NO_LEADER } from '../../../../core/observe'
import { useKeys, useSentence } from '../../composables'
import MatrixTable from '../../composables/consensus/MatrixTable.vue'
import { drawingNodes, kindText } from '../../composables/drawing/drawing'
import { Badge, EmptyState, Figure, Notice, Panel, Segmented, StateMark } from '../../ui'
import ClusterDrawing from '../../ui/drawing/ClusterDrawing.vue'
import { hueOfKind, MESSAGE_SHAPE, type DrawingLink, type DrawingMessage } from '../../ui/drawing/glyphs'
import BranchTimelines from './BranchTimelines.vue'
import EventList from './EventList.vue'
import FaultTools from './FaultTools.vue'
import LogColumns from './LogColumns.vue'
import RunState from './RunState.vue'
import SetupPanel from './SetupPanel.vue'
import Transport from './Transport.vue'
import ViolationPanel from './ViolationPanel.vue'
import { cutLinks, processesOf, splitFault } from './choices'
import { useSimulator } from './useSimulator'

const { t } = useI18n()
const say = useSentence()
const simulator = useSimulator()
const tool = ref<'look' | 'partition'>('look')
const selected = ref<string | null>(null)
const FORK_LASTS_MS = 5_000
/** How far an arrow key goes, and one with Shift. */
const NEAR_MS = 100
const FAR_MS = 1_000

const frame = computed(() => simulator.frame)
const derivation = computed(() => (frame.value ? derive(frame.value.moment, frame.value.moment.atMs) : null))
const ids = computed(() => (frame.value?.nodes ?? []).map((node) => node.id))
const processes = computed(() => processesOf(frame.value?.nodes ?? []))
const liars = computed(() => new Set((frame.value?.nodes ?? []).filter((node) => node.isByzantine).map((node) => node.id)))
const nodes = computed(() => drawingNodes(derivation.value?.topology.nodes ?? [], processes.value, t).map((node) => (
  liars.value.has(node.id) ? { ...node, roleText: `${node.roleText} · ${t('simulator.lies')}`, description: `${node.description}, ${t('simulator.lies')}` } : node)))
const links = computed((): readonly DrawingLink[] => {
  const now = frame.value
  const cut = cutLinks((now?.faults ?? []).filter((fault) => fault.isInForce).map((fault) => fault.what), ids.value)
  return ids.value.flatMap((from) => ids.value.filter((to) => to !== from).map((to) => {
    const isCut = cut.has(`${from}>${to}`)
    return { from, to, state: isCut ? 'down' as const : 'up' as const, weight: 1, rttText: null, rateText: null, faulted: isCut, description: t('drawing.linkTitle', { from, to }) }
  }))
})
const messages = computed((): readonly DrawingMessage[] => {
  const now = frame.value
  return now === null ? [] : now.messages.map((one) => ({
    key: String(one.id), from: one.from, to: one.to, kind: kindText(one.message, t), lost: one.lost, progress: (now.nowMs - one.sentMs) / Math.max(1, one.arrivesMs - one.sentMs),
  }))
})
const sentence = computed(() => (derivation.value ? say(derivation.value.sentence) : ''))
const kinds = computed(() => [...new Set(messages.value.map((message) => message.kind))].sort())
const badges = computed(() => {
  const now = frame.value
  const { isShortened } = simulator.origin
  const { number = 1, added = 0 } = simulator.branches.find(({ isShown }) => isShown)?.name ?? {}
  return now === null ? [] : [
    t('simulator.run', { protocol: t(`simulator.protocols.${now.plan.protocol}`), nodes: now.plan.nodes, seed: now.plan.seed }),
    ...(simulator.branches.length > 1 ? [t('simulator.branches.name', { number })] : []),
    ...(isShortened ? [t('simulator.shortened')] : []), ...(added > 0 ? [t('simulator.forked', { n: added }, added)] : []),
  ]
})
const busy = computed(() => frame.value === null && simulator.failure === null)
/** After a fork the branches take the place of the logs, beside the drawing. */
const isForked = computed(() => simulator.branches.length > 1)
/** The members of a store share no log. */
const areEventsBeside = computed(() => !isForked.value && frame.value?.plan.store !== undefined)
const timelines = useTemplateRef<{ $el: HTMLElement }>('timelines')
watch(() => simulator.branches.at(-1)?.name.number, () => { if (isForked.value) timelines.value?.$el.scrollIntoView({ block: 'nearest' }) }, { flush: 'post' })

function start(): void {
  selected.value = null
  simulator.start()
}
onMounted(() => { if (!simulator.isBegun) start() })
onBeforeUnmount(simulator.pause)
const seek = (atMs: number): void => { simulator.pause(); simulator.goTo(Math.max(0, atMs)) }
const move = (byMs: number): void => seek((frame.value?.nowMs ?? 0) + byMs)
const split = (groups: readonly (readonly string[])[]): void => simulator.inject(splitFault(groups, Math.ceil(frame.value?.nowMs ?? 0), FORK_LASTS_MS))
useKeys(() => t('simulator.title'), () => [
  { keys: 'Space', text: t('simulator.keys.play'), run: () => (simulator.isPlaying ? simulator.pause() : simulator.play()) },
  { keys: 'N', text: t('simulator.keys.step'), run: simulator.step },
  { keys: 'ArrowLeft', shown: 'ArrowLeft ArrowRight', text: t('simulator.keys.near'), run: () => move(-NEAR_MS) },
  { keys: 'Shift+ArrowLeft', shown: 'Shift+ArrowLeft Shift+ArrowRight', text: t('simulator.keys.far'), run: () => move(-FAR_MS) },
  { keys: 'Home', text: t('simulator.keys.start'), run: () => seek(0) },
  { keys: 'End', text: t('simulator.keys.end'), run: () => seek(frame.value?.endMs ?? 0) },
])
useKeys('', [
  { keys: 'ArrowRight', text: '', run: () => move(NEAR_MS) },
  { keys: 'Shift+ArrowRight', text: '', run: () => move(FAR_MS) },
])
</script>

<template>
  <div class="columns">
    <Panel :heading="t('simulator.setup.heading')" class="side"><SetupPanel v-model="simulator.choices" :busy="busy" @start="start" /></Panel>
    <div class="main">
      <Notice v-if="simulator.failure" severity="critical">{{ t('simulator.broke', { message: simulator.failure }) }}</Notice>
      <EmptyState v-if="!frame" :title="t('simulator.waiting')" />
      <template v-else>
        <Panel :heading="t('simulator.transport.label')" class="run">
          <template #tools><Badge v-for="badge of badges" :key="badge" outline>{{ badge }}</Badge></template>
          <Transport v-model:speed="simulator.speed" :frame="frame" :is-playing="simulator.isPlaying" @play="simulator.play" @pause="simulator.pause" @step="simulator.step" @seek="seek" />
          <RunState :frame="frame" :is-beyond="simulator.origin.isBeyond" />
        </Panel>
        <Panel v-if="frame.violation" :heading="t('simulator.violation.heading')">
          <ViolationPanel :violation="frame.violation" :shortest="simulator.shortest" :is-explaining="simulator.isExplaining" @explain="simulator.explain" @stop="simulator.stopExplaining" @open="simulator.openShortest" @seek="seek" />
        </Panel>
        <div class="pair wide">
          <Panel :heading="t('simulator.drawing')" flush>
            <template #tools><Segmented v-model="tool" :label="t('lab.tool')" :options="[{ value: 'look', text: t('simulator.look') }, { value: 'partition', text: t('lab.tools.partition') }]" /></template>
            <p class="state" :class="derivation?.state"><StateMark bare :state="derivation?.state ?? 'unknown'" :size-px="14" aria-hidden="true" /> {{ sentence }}</p>
            <div class="stage"><ClusterDrawing :label="t('simulator.drawing')" :nodes="nodes" :links="links" :messages="messages" :selected-node="selected" :draws-line="tool === 'partition'" @select="selected = $event" @clear="selected = null" @split="split" /></div>
            <ul class="kinds" :aria-label="t('simulator.kinds')"><li v-for="kind of kinds" :key="kind"><svg viewBox="-7 -6 16 12" width="12" height="9" aria-hidden="true"><path :d="MESSAGE_SHAPE" :fill="hueOfKind(kind)" /></svg>{{ kind }}</li></ul>
          </Panel>
          <Panel v-if="areEventsBeside" :heading="t('simulator.eventList.heading')" flush><EventList :events="frame.events" :protocol="frame.plan.protocol" @seek="seek" /></Panel>
          <Panel v-else-if="!isForked" :heading="t('simulator.logs.heading')" flush><LogColumns :logs="frame.logs" /></Panel>
          <Panel :heading="t('simulator.fork.heading')" :class="{ across: !isForked }"><FaultTools :ids="ids" :now-ms="frame.nowMs" :disabled="frame.isDone" :selected="selected" @inject="simulator.inject" /></Panel>
          <Panel ref="timelines" :heading="t('consensus.timeline.heading')" :class="isForked ? 'beside' : 'across'">
            <BranchTimelines :branches="simulator.branches" :ids="ids" :origin-ms="simulator.originMs" :now-ms="frame.nowMs" :disabled="simulator.isExplaining" @seek="seek" @show="simulator.show" />
          </Panel>
        </div>
        <Panel v-if="isForked && !frame.plan.store" :heading="t('simulator.logs.heading')" flush><LogColumns :logs="frame.logs" /></Panel>
        <Panel v-if="derivation" :heading="t('consensus.matrix.heading')" flush><MatrixTable :matrix="derivation.matrix" :now-ms="frame.moment.atMs" :no-leader="NO_LEADER" /></Panel>
        <div class="pair">
          <Panel v-if="!areEventsBeside" :heading="t('simulator.eventList.heading')" flush><EventList :events="frame.events" :protocol="frame.plan.protocol" @seek="seek" /></Panel>
          <Panel :heading="t('simulator.counts.heading')" :class="{ across: areEventsBeside }">
            <div class="counts">
              <Figure v-for="name of ['messagesSent', 'messagesDelivered', 'messagesDropped', 'messagesDuplicated', 'crashes', 'flushes', 'operationsOk', 'operationsUnknown', 'invariantEvaluations'] as const" :key="name" :label="t(`simulator.counts.${name}`)" :value="frame.counts[name]" size="m" />
            </div>
          </Panel>
        </div>
      </template>
    </div>
  </div>
</template>

<style scoped>
.columns { display: grid; grid-template-columns: 280px minmax(0, 1fr); gap: var(--space-4); align-items: start; }
.main { display: flex; flex-direction: column; gap: var(--space-4); min-width: 0; }
.pair { display: grid; grid-template-columns: repeat(2, minmax(0, 1fr)); gap: var(--space-4); }
.pair.wide { grid-template-columns: minmax(0, 5fr) minmax(0, 7fr); }
.across { grid-column: 1 / -1; }
@media (min-width: 1181px) { .beside { grid-area: 1 / 2 / 3; } }
@media (min-width: 861px) { .columns .side { position: sticky; top: 0; max-height: calc(100vh - 56px); overflow-y: auto; } }
.stage { height: 380px; }
.state { display: flex; align-items: center; gap: var(--space-2); min-height: 40px; padding: var(--space-2) var(--space-3) 0; font-size: var(--text-s); }
.kinds { display: flex; flex-wrap: wrap; gap: 0 var(--space-3); height: 40px; padding: 0 var(--space-3); overflow: hidden; font-size: var(--text-s); color: var(--text-2); white-space: nowrap; }
.kinds li { display: inline-flex; align-items: center; gap: 5px; }
.counts { display: grid; grid-template-columns: repeat(3, minmax(0, 1fr)); gap: var(--space-3); }
@media (min-height: 800px) and (min-width: 1181px) {
  .run { position: sticky; top: calc(-1 * var(--space-3)); z-index: 1; }
}
@media (max-width: 1180px) { .pair, .pair.wide { grid-template-columns: minmax(0, 1fr); } }
@media (max-width: 860px) { .columns { grid-template-columns: minmax(0, 1fr); } }
</style>
