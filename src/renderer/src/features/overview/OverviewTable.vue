<script setup lang="ts">
/** The overview table. Only the visible rows are rendered. */
import { computed, nextTick, shallowRef, useTemplateRef } from 'vue'
import { ArrowDown } from 'lucide-vue-next'
import type { Span } from '#contract/availability'
import { PEAK_FIGURES, type PeakFigure } from '#contract/peaks'
import { useHeight, useRanking } from '../../composables'
import { labelIn, tr } from '../../ui/i18n'
import { OVERVIEW_FIGURE_LABELS, OVERVIEW_HINTS } from './labels'
import { figureOf, type Line, type Order } from './model'
import OverviewRow from './OverviewRow.vue'
import type { Figures } from './peaks'
import { DAYS } from './useAvailability'

const order = defineModel<Order>('order', { required: true })
const props = defineProps<{
  lines: readonly Line[]
  peaks: ReadonlyMap<string, Figures>
  /** The figure of the comparison, and the colours that clusters have there. */
  compared: PeakFigure
  colours: ReadonlyMap<string, number>
}>()
defineEmits<{ open: [clusterId: string, atMs?: number]; inspect: [clusterId: string, period: Span] }>()
const OVERSCAN_PX = 120
const STEPS: Readonly<Record<string, number>> = {
  ArrowDown: 1,
  ArrowUp: -1,
  PageDown: 20,
  PageUp: -20,
  End: Infinity,
  Home: -Infinity,
}
const ranking = useRanking()
const scroller = useTemplateRef<HTMLElement>('scroller')
const heightPx = useHeight(scroller)
const scrolledPx = shallowRef(0)
const rows = computed(() => props.lines.filter(({ size }) => size !== 'heading'))
/** The one sparkline of a narrow window. `data-leaves` is the order in which columns are hidden as it narrows. */
const kept = computed(() => figureOf(order.value) ?? 'lag')
const leavesOf = (figure: PeakFigure): string => (figure === kept.value ? 'last' : 'first')
const activeKey = shallowRef('')
/** The row that is the tab stop. It stays rendered off screen, so that the focus is never lost. */
const active = computed(() => rows.value.find(({ key }) => key === activeKey.value) ?? rows.value[0])
const bottomOf = (line: Line | undefined): number => (line === undefined ? 0 : line.topPx + line.heightPx)
const shown = computed(() => {
  const byId = new Map(ranking.ranked.map((each) => [each.cluster.id, each]))
  const visible = props.lines.filter(
    (line) =>
      line === active.value ||
      (bottomOf(line) > scrolledPx.value - OVERSCAN_PX && line.topPx < scrolledPx.value + heightPx.value + OVERSCAN_PX),
  )
  return visible.map((line, at) => ({
    ...line,
    number: props.lines.indexOf(line) + 2,
    ranked: byId.get(line.key),
    gapPx: line.topPx - bottomOf(visible[at - 1]),
  }))
})

async function walk(by: number): Promise<void> {
  activeKey.value =
    rows.value[Math.max(0, Math.min(rows.value.length - 1, rows.value.findIndex((row) => row === active.value) + by))]
      ?.key ?? ''
  await nextTick()
  const row = scroller.value?.querySelector<HTMLElement>('tr[tabindex="0"]')
  row?.focus({ preventScroll: true })
  row?.scrollIntoView({ block: 'nearest' })
}
function onKey(event: KeyboardEvent): void {
  const row = event.currentTarget as HTMLElement
  const stops = [row, ...[...row.querySelectorAll('button')].filter(({ offsetParent }) => offsetParent !== null)]
  const step = STEPS[event.key]
  if (step !== undefined) void walk(step)
  else if (event.key === 'ArrowRight' || event.key === 'ArrowLeft')
    stops
      .at((stops.indexOf(event.target as HTMLElement) + (event.key === 'ArrowRight' ? 1 : -1)) % stops.length)
      ?.focus()
  else return
  event.preventDefault()
  event.stopPropagation()
}
defineExpose({ walk })
</script>

<template>
  <div ref="scroller" class="board" @scroll.passive="scrolledPx = scroller?.scrollTop ?? 0">
    <table :aria-label="tr.context('overview')`All clusters`" :aria-rowcount="lines.length + 1">
      <thead>
        <tr aria-rowindex="1">
          <th scope="col" class="state">{{ tr`State` }}</th>
          <th scope="col" class="cluster">{{ tr`Cluster` }}</th>
          <th scope="col">{{ tr`Status` }}</th>
          <th
            scope="col"
            class="end"
            data-leaves="second"
            :title="tr`How many more members can fail before writes stop`"
          >
            {{ tr.context('overview')`Tolerates` }}
          </th>
          <th
            v-for="figure of PEAK_FIGURES"
            :key="figure"
            scope="col"
            class="end figure"
            :data-leaves="leavesOf(figure)"
            :aria-sort="order === figure ? 'descending' : undefined"
          >
            <button
              type="button"
              :title="labelIn(OVERVIEW_HINTS, figure)"
              @click="order = order === figure ? 'need' : figure"
            >
              {{ labelIn(OVERVIEW_FIGURE_LABELS, figure) }}
              <span><ArrowDown v-if="order === figure" :size="12" aria-hidden="true" />{{ tr`peak` }}</span>
            </button>
          </th>
          <th scope="col" class="readiness" data-leaves="third">{{ tr`Readiness` }}</th>
          <th
            scope="col"
            class="days"
            data-leaves="second"
            :title="tr`The share of the observed time in which writes were accepted`"
          >
            {{ tr`Availability, ${DAYS} days` }}
          </th>
        </tr>
      </thead>
      <tbody>
        <template v-for="line in shown" :key="line.key">
          <tr v-if="line.gapPx > 0" aria-hidden="true" :style="{ height: `${line.gapPx}px` }" />
          <OverviewRow
            v-if="line.ranked"
            :ranked="line.ranked"
            :figures="peaks.get(line.key)"
            :kept="kept"
            :compared="compared"
            :colour="colours.get(line.key)"
            :style="{ height: `${line.heightPx}px` }"
            :aria-rowindex="line.number"
            :tabindex="line.key === active?.key ? 0 : -1"
            @open="$emit('open', line.key, $event)"
            @inspect="$emit('inspect', line.key, $event)"
            @focusin="activeKey = line.key"
            @keydown="onKey"
          />
          <tr
            v-else-if="line.size === 'heading'"
            class="heading"
            :style="{ height: `${line.heightPx}px` }"
            :aria-rowindex="line.number"
          >
            <td colspan="3">
              <b>{{ line.section || (order === 'site' ? tr`This console` : tr`No group`) }}</b> {{ line.count }}
            </td>
            <td data-leaves="second" />
            <td v-for="figure of PEAK_FIGURES" :key="figure" :data-leaves="leavesOf(figure)" />
            <td data-leaves="third" />
            <td data-leaves="second" />
          </tr>
          <tr v-else aria-hidden="true" :style="{ height: `${line.heightPx}px` }" />
        </template>
      </tbody>
    </table>
    <div :style="{ height: `${bottomOf(lines.at(-1)) - bottomOf(shown.at(-1))}px` }" />
  </div>
</template>

<style scoped>
.board {
  min-height: 130px;
  overflow: hidden auto;
  overflow-anchor: none;
  will-change: scroll-position;
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
  background: var(--surface-2);
}
table {
  width: 100%;
  table-layout: fixed;
  border-collapse: collapse;
}
table :deep(:is(th, td)) {
  padding: var(--space-1) var(--space-3) var(--space-1) 0;
}
table :deep(tr > :first-child) {
  padding-left: var(--space-3);
}
table :deep(.end) {
  text-align: end;
  font-variant-numeric: tabular-nums;
}
thead {
  position: sticky;
  top: 0;
  z-index: 2;
  background: var(--surface-2);
  box-shadow: 0 1px var(--line);
}
thead th {
  height: 30px;
  color: var(--text-2);
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
  line-height: 15px;
  text-align: start;
}
thead .end {
  width: 88px;
}
thead .figure {
  width: 160px;
}
.figure button {
  padding: 0;
  border: 0;
  background: none;
  color: inherit;
  font: inherit;
  text-align: end;
  cursor: pointer;
}
.figure button:hover,
.figure[aria-sort] {
  color: var(--text-1);
}
.figure span {
  display: flex;
  align-items: center;
  justify-content: end;
  gap: 2px;
  font-weight: normal;
}
.reading :deep(.peak) {
  color: var(--text-3);
}
table :deep(.readiness) {
  width: 104px;
  padding-left: var(--space-2);
}
.state {
  width: 120px;
}
.cluster {
  width: 14%;
}
.days {
  width: 180px;
  text-align: end;
}
.heading {
  background: var(--surface-1);
  box-shadow: inset 0 -1px var(--line);
  color: var(--text-3);
  font-size: var(--text-s);
}
b {
  margin-right: var(--space-1);
  color: var(--text-1);
  font-weight: var(--weight-strong);
}
@media (max-width: 1560px) {
  .days {
    width: 104px;
  }
  table :deep(.strip) {
    display: none;
  }
}
@media (1340px < width <= 1560px) {
  .cluster {
    width: 12%;
  }
  thead .figure {
    width: 124px;
  }
}
@media (max-width: 1340px) {
  table :deep([data-leaves='first']) {
    display: none;
  }
}
@media (max-width: 1120px) {
  table :deep([data-leaves='second']) {
    display: none;
  }
}
@media (max-width: 960px) {
  table :deep([data-leaves='third']) {
    display: none;
  }
}
@media (max-width: 640px) {
  table :deep([data-leaves='last']) {
    display: none;
  }
  .cluster {
    width: 34%;
  }
}
</style>
