<script setup lang="ts">
/** The incidents and the timeline in log files, for somebody who cannot attach the cluster. */
import { computed } from 'vue'
import { FileText } from 'lucide-vue-next'
import { caveatsOf } from '#contract/log-files'
import { calmText } from '#contract/log-timeline-texts'
import { textOf } from '#core/base'
import { useFormat } from '#renderer/composables'
import { EmptyState, Notice, Panel, Progress } from '#renderer/ui'
import { tr, translate } from '#renderer/ui/i18n'
import LoggedIncident from './LoggedIncident.vue'
import LoggedTimeline from './LoggedTimeline.vue'
import LogInputs from './LogInputs.vue'
import LogReportButton from './LogReportButton.vue'
import { useLogReport } from './useLogReport'

const format = useFormat()
const { busy, failure, report, readBytes, totalBytes } = useLogReport()
const shown = computed(() => (busy.value || failure.value ? null : report.value))
const summary = computed(() => {
  const { engine, members = [] } = shown.value ?? {}
  const periods = members.flatMap(({ period }) => period ?? [])
  const times = [Math.min(...periods.map(({ fromMs }) => fromMs)), Math.max(...periods.map(({ toMs }) => toMs))]
  const period = periods.length > 0 ? [times.map((atMs) => format.value.when(atMs)).join(' – ')] : []
  return (
    engine && [engine.name, members.length === 1 ? tr`1 member` : tr`${members.length} members`, ...period].join(' · ')
  )
})
</script>

<template>
  <div class="q-page q-stack">
    <div class="q-row">
      <h1>{{ tr`Diagnose log files` }}</h1>
      <p class="q-grow q-muted summary">{{ summary }}</p>
      <LogInputs :report="report" />
      <LogReportButton v-if="shown" :report="shown" />
    </div>
    <Progress v-if="busy" :label="tr`Reading the logs`" :value="readBytes" :max="totalBytes || 1" />
    <Notice v-else-if="failure" severity="critical" :title="translate(textOf(failure, 'message'))">{{
      translate(textOf(failure, 'hint'))
    }}</Notice>
    <template v-else-if="report">
      <Panel v-if="report.incidents.length === 0"><h2>{{ translate(calmText(report)) }}</h2></Panel>
      <LoggedIncident v-for="(each, at) of report.incidents" :key="at" :found="each" />
      <LoggedTimeline :report="report" />
      <Panel :heading="tr`Read as ${report.engine.name} logs`">
        <p v-for="{ name, lineCount, period } of report.members" :key="name" class="tabular">
          <b>{{ name }}</b> · {{ tr`Lines: ${format.number(lineCount)}` }}
          <template v-if="period">· {{ format.when(period.fromMs) }} – {{ format.when(period.toMs) }}</template>
        </p>
        <p v-for="(caveat, at) of caveatsOf(report)" :key="at" class="q-muted">{{ translate(caveat) }}</p>
      </Panel>
    </template>
    <EmptyState
      v-else
      :icon="FileText"
      :title="tr`Drop the members’ log files here`"
      :text="tr`Files, folders, archives, or the export of a log service. Nothing is stored.`"
    />
  </div>
</template>

<style scoped>
.summary {
  min-width: fit-content;
}
</style>
