<script setup lang="ts">
/** What happened to each member, with the line that proves it, and the errors that belong to no incident. */
import { computed, ref, toRef } from 'vue'
import type { LogFilesReport } from '#contract/log-files'
import { EVENT_WEIGHTS, weightiestErrors, weightiestEvents, type Repeated } from '#contract/log-timeline'
import { useFormat } from '#renderer/composables'
import { DataTable, Panel, type Column } from '#renderer/ui'
import { tr } from '#renderer/ui/i18n'
import TimelineLanes from './TimelineLanes.vue'
import { useTimelineText } from './useTimelineText'

const props = defineProps<{ report: LogFilesReport }>()
const FIRST_SHOWN = { eventsMax: 50, errorsMax: 20 }
const WEIGHT_CLASSES = { grave: 'strong q-lost', major: 'strong', plain: '', minor: '' }
const format = useFormat()
const text = useTimelineText(toRef(props, 'report'))

const showsAllEvents = ref(false)
const showsAllErrors = ref(false)
const keyed = <Row>(rows: readonly Row[]) => rows.map((row, at) => ({ ...row, key: String(at) }))
const timeline = computed(() => props.report.timeline)
const events = computed(() =>
  keyed(weightiestEvents(timeline.value.events, showsAllEvents.value ? Infinity : FIRST_SHOWN.eventsMax)),
)
const errors = computed(() =>
  keyed(weightiestErrors(props.report.otherErrors, showsAllErrors.value ? Infinity : FIRST_SHOWN.errorsMax)),
)

const leading = (time: string): Column<Repeated>[] => [
  { id: 'time', text: time, value: ({ atMs }) => text.time(atMs), mono: true, width: '1%' },
  { id: 'member', text: tr.context('log-timeline')`Member`, value: ({ member }) => member, width: '1%' },
]
const eventColumns = computed(() => [...leading(tr`Time`), { id: 'event', text: tr`Event and its log line` }])
const errorColumns = computed((): Column<Repeated>[] => [
  ...leading(tr.context('log-timeline')`First`),
  { id: 'count', text: tr`Count`, value: ({ count }) => format.value.number(count), align: 'end', width: '1%' },
  { id: 'line', text: tr`Line` },
])
</script>

<template>
  <Panel v-if="timeline.events.length + timeline.lanes.length > 0" :heading="tr`Timeline`" flush>
    <TimelineLanes v-if="timeline.lanes.length > 0" :report="report" />
    <DataTable
      v-if="events.length > 0"
      class="rows"
      :rows="events"
      :columns="eventColumns"
      :row-key="({ key }) => key"
      :label="tr`Events, each with its log line`"
    >
      <template #cell-event="{ row }">
        <div class="event" :data-event="row.kind">
          <p>
            <span :class="WEIGHT_CLASSES[EVENT_WEIGHTS[row.kind]]">{{ text.event(row) }}</span>
            <span v-if="row.cause" class="meaning">{{ text.meaning(row) }}</span>
          </p>
          <code class="q-muted">{{ row.line }}</code>
        </div>
      </template>
    </DataTable>
    <p v-if="timeline.events.length > FIRST_SHOWN.eventsMax" class="q-row q-inset">
      <button type="button" class="q-link" :aria-expanded="showsAllEvents" @click="showsAllEvents = !showsAllEvents">
        {{ showsAllEvents ? tr`Show only the most important` : tr`Show all ${timeline.events.length}` }}
      </button>
      <span v-if="timeline.omittedEvents > 0" class="q-muted">{{ tr`Left out: ${timeline.omittedEvents}` }}</span>
    </p>
  </Panel>
  <Panel v-if="errors.length > 0" :heading="tr`Other errors and warnings`" :note="tr`not linked to an incident`" flush>
    <DataTable
      class="rows"
      :rows="errors"
      :columns="errorColumns"
      :row-key="({ key }) => key"
      :label="tr`Other errors and warnings`"
    >
      <template #cell-line="{ row }">
        <code class="q-muted">{{ row.severity && `${row.severity.toUpperCase()}: ` }}{{ row.line }}</code>
        <span v-if="row.cause" class="meaning">{{ text.meaning(row) }}</span>
      </template>
    </DataTable>
    <p v-if="report.otherErrors.length > FIRST_SHOWN.errorsMax" class="q-row q-inset">
      <button type="button" class="q-link" :aria-expanded="showsAllErrors" @click="showsAllErrors = !showsAllErrors">
        {{ showsAllErrors ? tr`Show only the most important` : tr`Show all ${report.otherErrors.length}` }}
      </button>
      <span v-if="report.omittedErrors > 0" class="q-muted">{{ tr`Left out: ${report.omittedErrors}` }}</span>
    </p>
  </Panel>
</template>

<style scoped>
.rows :deep(td:not(:last-child)) {
  white-space: nowrap;
}
.event {
  display: grid;
  grid-template-columns: minmax(0, 2fr) minmax(0, 3fr);
  align-items: center;
  column-gap: var(--space-4);
}
.strong {
  font-weight: var(--weight-strong);
}
.meaning {
  display: block;
}
code {
  font-size: var(--text-s);
  overflow-wrap: anywhere;
}
@media (max-width: 1100px) {
  .event {
    grid-template-columns: minmax(0, 1fr);
  }
}
</style>
