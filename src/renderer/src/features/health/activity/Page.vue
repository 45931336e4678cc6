<script setup lang="ts">
/** Activity: whether the database is why an application is slow. Reads the reports, and holds what the user chose. */
import { computed, ref, toRef } from 'vue'
import { BUCKET_MS } from '#core/activity'
import SetupButton from '#renderer/components/setup/SetupButton.vue'
import { useAccess, useFailureFormatter, useKeys, useQueryValue, useTime } from '#renderer/composables'
import { useActivityReport } from '#renderer/composables/activity/useActivityReport'
import { Button, FailureNotice, LoadingState, Segmented } from '#renderer/ui'
import { labelIn, locale, tr } from '#renderer/ui/i18n'
import ActivityCharts from './ActivityCharts.vue'
import ClientTable from './ClientTable.vue'
import { ACTIVITY_VIEW_LABELS } from './labels'
import PeriodCard from './PeriodCard.vue'

const props = defineProps<{ clusterId: string }>()
const PRESENT_MS = 60_000
/** The series are read again when the range has moved by this share, so a long one is read seldom. */
const REREAD_SHARE = 1 / 200
const [access, describe, time] = [useAccess(), useFailureFormatter(), useTime()]
const floorTo = (stepMs: number, atMs: number): number => stepMs * Math.floor(atMs / stepMs)
const ceilTo = (stepMs: number, atMs: number): number => stepMs * Math.ceil(atMs / stepMs)

const range = computed(() => time.range)
const period = toRef(time, 'selection')
/** Activity is recorded in buckets, so the report covers every one that the selection touches. */
const buckets = computed(
  () => period.value && { fromMs: floorTo(BUCKET_MS, period.value.fromMs), toMs: ceilTo(BUCKET_MS, period.value.toMs) },
)
const view = ref<'charts' | 'table'>('charts')
const nodeId = useQueryValue('member')
const scope = computed(() => ({ clusterId: props.clusterId, ...(nodeId.value && { nodeId: nodeId.value }) }))

const { report, failure } = useActivityReport(() => {
  const toMs = floorTo(BUCKET_MS, time.atMs)
  return { ...scope.value, ...(buckets.value ?? { fromMs: toMs - PRESENT_MS, toMs }), series: true }
})
const { report: ofRange, failure: rangeFailure } = useActivityReport(() => {
  const stepMs = Math.max(BUCKET_MS, floorTo(BUCKET_MS, (range.value.toMs - range.value.fromMs) * REREAD_SHARE))
  const fromMs = floorTo(stepMs, range.value.fromMs)
  const toMs = Math.max(fromMs + stepMs, (time.isLive ? floorTo : ceilTo)(stepMs, range.value.toMs))
  // Only the series are used, so the period is the shortest.
  return { ...scope.value, fromMs: toMs - BUCKET_MS, toMs, range: { fromMs, toMs }, series: true }
})
const series = computed(() => ofRange.value?.series)
const problem = computed(() => failure.value ?? rangeFailure.value)

const nameIn = (read: typeof report, id: string) => read.value?.members.find((each) => each.id === id)?.name
/** The charts' own report comes first, so that they are not drawn again for the card's. */
const nameOf = (id: string): string => nameIn(ofRange, id) ?? nameIn(report, id) ?? id
const lacks = computed(() => new Intl.ListFormat(locale.value).format(report.value?.lacks ?? []))

useKeys(
  () => tr`Activity`,
  () => [
    {
      keys: 'V',
      text: tr`Switch between charts and table`,
      run: () => (view.value = view.value === 'table' ? 'charts' : 'table'),
    },
  ],
)
</script>

<template>
  <div class="q-page">
    <div class="q-row" role="toolbar" :aria-label="tr`Activity options`">
      <Segmented
        v-model="view"
        :label="tr`View`"
        :options="
          (['charts', 'table'] as const).map((value) => ({ value, text: labelIn(ACTIVITY_VIEW_LABELS, value) }))
        "
      />
      <small v-if="view === 'charts'">{{
        tr`To select a period, drag on a chart, or hold Shift and press the arrow keys there.`
      }}</small>
    </div>
    <FailureNotice v-if="problem" :words="describe(problem)" :title="tr`Could not load the activity`" />
    <p v-if="failure && period"><Button size="s" @press="period = null">{{ tr`Clear the selected period` }}</Button></p>
    <template v-if="report && series">
      <ActivityCharts
        v-model:period="period"
        :cluster-id="clusterId"
        :range="range"
        :series="series"
        :report="report"
        :name-of="nameOf"
        :as-table="view === 'table'"
      >
        <PeriodCard
          :cluster-id="clusterId"
          :node-id="scope.nodeId"
          :report="report"
          :is-selected="period !== null"
          @clear="period = null"
        />
      </ActivityCharts>
      <ClientTable v-if="report.clients" :rows="report.clients" :period="report.period" :name-of="nameOf" />
      <p v-else-if="series.active === null" class="q-row faint" data-testid="no-sessions">
        {{
          lacks
            ? tr`With ${lacks}, Quorate would show which clients write, and what they wait for.`
            : tr`No sessions were recorded in this time range. Not every engine lists them.`
        }}
        <SetupButton v-if="lacks && access.can('admin', clusterId)" :cluster-id="clusterId">{{
          tr`Open the setup`
        }}</SetupButton>
      </p>
      <p v-else-if="!access.canQuote(clusterId)" class="faint" data-testid="no-names">
        {{ tr`Only operators see the names and statements of clients.` }}
      </p>
    </template>
    <LoadingState v-else-if="!problem" />
  </div>
</template>
