<script setup lang="ts">
/** The incidents and the timeline in log files, for somebody who cannot attach the cluster. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { FileText } from 'lucide-vue-next'
import { caveatsOf } from '#contract/log-files'
import { calmText } from '#contract/log-timeline-texts'
import { textOf } from '#core/base'
import { useFormat } from '#renderer/composables'
import { useTranslation } from '#renderer/composables/message/useTranslation'
import { EmptyState, Notice, Panel, Progress } from '#renderer/ui'
import LoggedIncident from './LoggedIncident.vue'
import LoggedTimeline from './LoggedTimeline.vue'
import LogInputs from './LogInputs.vue'
import LogReportButton from './LogReportButton.vue'
import { useLogReport } from './useLogReport'

const { t } = useI18n()
const format = useFormat()
const translate = useTranslation()
const { busy, failure, report, readBytes, totalBytes } = useLogReport()
const shown = computed(() => (busy.value || failure.value ? null : report.value))
const summary = computed(() => {
  const { engine, members = [] } = shown.value ?? {}
  const periods = members.flatMap(({ period }) => period ?? [])
  const times = [Math.min(...periods.map(({ fromMs }) => fromMs)), Math.max(...periods.map(({ toMs }) => toMs))]
  const period = periods.length > 0 ? [times.map((atMs) => format.value.when(atMs)).join(' – ')] : []
  return engine && [engine.name, t('logTimeline.members', members.length), ...period].join(' · ')
})
</script>

<template>
  <div class="q-page q-stack">
    <div class="q-row">
      <h1>{{ t('logFiles.title') }}</h1>
      <p class="q-grow q-muted summary">{{ summary }}</p>
      <LogInputs :report="report" />
      <LogReportButton v-if="shown" :report="shown" />
    </div>
    <Progress v-if="busy" :label="t('logFiles.reading')" :value="readBytes" :max="totalBytes || 1" />
    <Notice v-else-if="failure" severity="critical" :title="translate(textOf(failure, 'message'))">{{
      translate(textOf(failure, 'hint'))
    }}</Notice>
    <template v-else-if="report">
      <Panel v-if="report.incidents.length === 0"><h2>{{ translate(calmText(report)) }}</h2></Panel>
      <LoggedIncident v-for="(each, at) of report.incidents" :key="at" :found="each" />
      <LoggedTimeline :report="report" />
      <Panel :heading="t('logFiles.readAs', { engine: report.engine.name })">
        <p v-for="{ name, lineCount, period } of report.members" :key="name" class="tabular">
          <b>{{ name }}</b> · {{ t('logFiles.lines', { count: format.number(lineCount) }) }}
          <template v-if="period">· {{ format.when(period.fromMs) }} – {{ format.when(period.toMs) }}</template>
        </p>
        <p v-for="(caveat, at) of caveatsOf(report)" :key="at" class="q-muted">{{ translate(caveat) }}</p>
      </Panel>
    </template>
    <EmptyState v-else :icon="FileText" :title="t('logFiles.drop')" :text="t('logFiles.formats')" />
  </div>
</template>

<style scoped>
.summary {
  min-width: fit-content;
}
</style>
