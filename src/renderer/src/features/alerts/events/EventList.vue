<script setup lang="ts">
/** The active alerts of a cluster, or of all, then its events up to the selected time, newest first. */
import { computed, ref, shallowRef, useTemplateRef, watch } from 'vue'
import { useVirtualizer } from '@tanstack/vue-virtual'
import { ArrowUp, History, SearchX } from 'lucide-vue-next'
import { saveFile } from '#renderer/bridge/desktop'
import {
  useClusters,
  useDerivation,
  useFailureFormatter,
  useFormat,
  useIncidents,
  useKeys,
  useTime,
  useToasts,
} from '#renderer/composables'
import { Button, DropdownMenu, EmptyState, FailureNotice, LoadingState } from '#renderer/ui'
import { tr } from '#renderer/ui/i18n'
import ActiveAlerts from './ActiveAlerts.vue'
import EventRow from './EventRow.vue'
import FilterBar from './FilterBar.vue'
import IncidentRow from './IncidentRow.vue'
import { groupByIncident } from './incident-grouping'
import { isFiltering, NO_FILTERS, ROWS_MAX, toggled, type Filters } from './model'
import { useEvents } from './useEvents'

const props = defineProps<{ clusterId: string | undefined }>()
const text = defineModel<string>('text', { required: true })
const describeFailure = useFailureFormatter()
const time = useTime()
const format = useFormat()
const toasts = useToasts()
const derivation = useDerivation(() => props.clusterId ?? '')
const clusters = useClusters()
const members = computed(() => derivation.value?.topology.nodes ?? [])
const nameOf = (id: string | null): string | null =>
  id === null ? null : (members.value.find((node) => node.id === id)?.name ?? id)

const ROW_PX = 30
const OVERSCAN_ROWS = 4
const NEAR_END_ROWS = 40
const chips = shallowRef<Filters>(NO_FILTERS)
const filters = computed({
  get: (): Filters => ({ ...chips.value, text: text.value }),
  set: (next) => {
    chips.value = next
    text.value = next.text
  },
})
const scroller = useTemplateRef<HTMLElement>('scroller')
const atTop = ref(true)
const paused = ref(false)
/**
 * Set when a row is opened: the list is frozen and marks the selected time, so that the user can step from row to row.
 */
const pinnedUntilMs = ref<number | null>(null)
const untilMs = (): number | null => (time.viewMs === null ? null : Math.max(time.viewMs, pinnedUntilMs.value ?? 0))
const events = useEvents(props.clusterId ?? null, filters, untilMs, () => atTop.value && !paused.value)
const rows = computed(() => events.list.value.rows)
const incidents = useIncidents()
const collapsedIds = shallowRef<readonly string[]>([])
const lines = computed(() => groupByIncident(rows.value, incidents.of(props.clusterId ?? ''), collapsedIds.value))

const virtual = useVirtualizer(
  computed(() => ({
    count: lines.value.length,
    getScrollElement: () => scroller.value,
    estimateSize: () => ROW_PX,
    overscan: OVERSCAN_ROWS,
  })),
)
const items = computed(() =>
  virtual.value.getVirtualItems().map((item) => ({ ...item, line: lines.value.at(item.index) })),
)
/** Size of the element pool: rows that scroll in reuse the elements of rows that scroll out. */
const elements = computed<number>((before = 0) =>
  items.value.length > before ? items.value.length + OVERSCAN_ROWS + 1 : before,
)
/** The newest row at or before the selected time. */
const currentId = computed(() =>
  time.viewMs === null ? null : (rows.value.find((row) => row.atMs <= (time.viewMs ?? 0))?.id ?? null),
)

function onScroll(): void {
  const element = scroller.value
  if (!element) return
  atTop.value = element.scrollTop < ROW_PX
  if (element.scrollHeight - element.scrollTop - element.clientHeight < NEAR_END_ROWS * ROW_PX) void events.more()
}
// Collapsing may leave too few lines to scroll.
watch([collapsedIds, rows], () => collapsedIds.value.length > 0 && onScroll(), { flush: 'post' })
function open(atMs: number): void {
  pinnedUntilMs.value = Math.max(pinnedUntilMs.value ?? 0, rows.value[0]?.atMs ?? atMs)
  time.goTo(atMs)
}
function toTop(): void {
  paused.value = false
  atTop.value = true
  events.showWaiting()
  scroller.value?.scrollTo({ top: 0 })
}
async function exportAs(kind: string): Promise<void> {
  const result = await events.exportAs(kind === 'csv' ? 'csv' : 'ndjson')
  if (!result.ok) return toasts.fail(tr`Could not export the events`, result.error)
  const saved = await saveFile(`events-${props.clusterId ?? 'all'}.${kind}`, result.value.text)
  if (!saved.ok) return toasts.fail(tr`Could not save the file`, saved.error)
  if (saved.value.path !== null)
    toasts.show(
      result.value.rows === 1
        ? tr`${format.value.number(result.value.rows)} event saved`
        : tr`${format.value.number(result.value.rows)} events saved`,
      result.value.truncated
        ? tr`The file contains only some of the events. Narrow the filters to export the rest.`
        : undefined,
    )
}
function onKey(event: KeyboardEvent): void {
  const step = event.key === 'ArrowDown' ? 1 : event.key === 'ArrowUp' ? -1 : 0
  if (step === 0) return
  event.preventDefault()
  event.stopPropagation()
  const from = (document.activeElement as HTMLElement | null)?.closest<HTMLElement>('[data-index]')?.dataset['index']
  const next = Math.min(lines.value.length - 1, Math.max(0, from === undefined ? 0 : Number(from) + step))
  virtual.value.scrollToIndex(next)
  requestAnimationFrame(() => scroller.value?.querySelector<HTMLElement>(`[data-index="${next}"] button`)?.focus())
}
useKeys(
  () => tr`Events`,
  () => [
    { keys: 'P', text: tr`Pause or resume the list`, run: () => (paused.value ? toTop() : (paused.value = true)) },
  ],
)
</script>

<template>
  <div class="events">
    <header class="bar">
      <FilterBar v-model="filters" :members="members" />
      <span class="space" />
      <Button
        v-if="time.isLive"
        size="s"
        variant="quiet"
        :aria-pressed="paused"
        @press="paused ? toTop() : (paused = true)"
        >{{ paused ? tr`Resume` : tr`Pause` }}</Button
      >
      <DropdownMenu
        :entries="[
          { id: 'csv', text: 'CSV' },
          { id: 'ndjson', text: 'NDJSON' },
        ]"
        :heading="tr`Export the filtered events as`"
        @choose="exportAs"
      >
        <template #trigger><Button size="s">{{ tr`Export` }}…</Button></template>
      </DropdownMenu>
    </header>
    <ActiveAlerts :cluster-id="clusterId" :filters="filters" />
    <FailureNotice
      v-if="events.failure.value"
      :words="describeFailure(events.failure.value)"
      :title="tr`Could not load events`"
    >
      <template #actions><Button size="s" @press="events.retry">{{ tr`Try again` }}</Button></template>
    </FailureNotice>
    <p v-if="events.list.value.waiting.length > 0" class="waiting" role="status">
      <Button size="s" variant="primary" @press="toTop"
        ><template #icon><ArrowUp :size="13" aria-hidden="true" /></template
        >{{
          events.list.value.waiting.length === 1 ? tr`1 new event` : tr`${events.list.value.waiting.length} new events`
        }}</Button
      >
    </p>
    <LoadingState v-if="rows.length === 0 && events.loading.value" class="pad" :rows="8" />
    <EmptyState
      v-else-if="rows.length === 0 && isFiltering(filters)"
      :icon="SearchX"
      :title="tr`No event matches the filters`"
      ><Button @press="filters = NO_FILTERS">{{ tr`Clear filters` }}</Button></EmptyState
    >
    <EmptyState
      v-else-if="rows.length === 0 && !events.failure.value"
      :icon="History"
      :title="tr`No events yet`"
      :text="tr`Elections, failures, faults and alerts are listed here as they happen.`"
    />
    <div
      v-else
      ref="scroller"
      class="scroller"
      role="region"
      tabindex="-1"
      :aria-label="tr`Events`"
      @scroll.passive="onScroll"
      @keydown="onKey"
    >
      <ul class="rows" :style="{ height: `${virtual.getTotalSize()}px` }">
        <li
          v-for="{ line, ...item } of items"
          :key="item.index % elements"
          class="row"
          :data-severity="line?.incident?.judgement.severity"
          :data-index="item.index"
          :aria-setsize="lines.length"
          :aria-posinset="item.index + 1"
          :style="{ transform: `translateY(${item.start}px)` }"
        >
          <EventRow
            v-if="line?.event"
            :event="line.event"
            :name="clusterId ? nameOf(line.event.nodeId) : (clusters.byId(line.event.clusterId ?? '')?.name ?? null)"
            :day="line.day"
            :current="line.event.id === currentId"
            @open="open"
          />
          <IncidentRow
            v-else-if="line"
            :incident="line.incident"
            :view-ms="time.viewMs"
            :folded="collapsedIds.includes(line.incident.id)"
            @toggle="collapsedIds = toggled(collapsedIds, $event)"
          />
        </li>
      </ul>
      <p v-if="events.list.value.more" class="end">{{ tr`Loading…` }}</p>
      <p v-else-if="rows.length >= ROWS_MAX" class="end">
        {{ tr`The list ends here. For older events, use a filter or move the time bar.` }}
      </p>
    </div>
  </div>
</template>

<style scoped>
.events {
  position: relative;
  display: flex;
  flex-direction: column;
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
  overflow: hidden;
}
.bar {
  display: flex;
  align-items: flex-start;
  gap: var(--space-2);
  padding: var(--space-2) var(--space-4);
  border-bottom: 1px solid var(--line);
}
.bar > :first-child {
  min-width: 0;
}
.space {
  flex: 1;
}
.pad {
  padding: var(--space-4);
}
.scroller {
  flex: 1;
  min-height: 0;
  overflow-y: auto;
  overflow-anchor: none;
}
.rows {
  position: relative;
}
.row {
  position: absolute;
  inset: 0 0 auto;
  height: 30px;
  contain: size layout;
}
.row[data-severity] {
  background: var(--surface-2);
  box-shadow: inset 3px 0 var(--state-risk);
}
.row[data-severity='info'] {
  box-shadow: inset 3px 0 var(--line-strong);
}
.row[data-severity='critical'] {
  box-shadow: inset 3px 0 var(--state-lost);
}
.waiting {
  position: absolute;
  z-index: 1;
  left: 50%;
  bottom: var(--space-4);
  transform: translateX(-50%);
}
.end {
  padding: var(--space-2);
  text-align: center;
  font-size: var(--text-s);
  color: var(--text-3);
}
</style>
