<script setup lang="ts">
/** The incidents in log files, for somebody who cannot attach the cluster. */
import { useI18n } from 'vue-i18n'
import { FileText } from 'lucide-vue-next'
import { caveatsOf } from '#contract/log-files'
import { textOf } from '#core/base'
import { useFormat } from '#renderer/composables'
import { useTranslation } from '#renderer/composables/message/useTranslation'
import { EmptyState, Notice, Panel, Progress } from '#renderer/ui'
import LoggedIncident from './LoggedIncident.vue'
import LogInputs from './LogInputs.vue'
import { useLogReport } from './useLogReport'

const { t } = useI18n()
const format = useFormat()
const translate = useTranslation()
const { busy, failure, report, readBytes, totalBytes } = useLogReport()
</script>

<template>
  <div class="q-page q-stack">
    <div class="q-row">
      <h1 class="q-grow">{{ t('logFiles.title') }}</h1>
      <LogInputs :report="report" />
    </div>
    <Progress v-if="busy" :label="t('logFiles.reading')" :value="readBytes" :max="totalBytes || 1" />
    <Notice v-else-if="failure" severity="critical" :title="translate(textOf(failure, 'message'))">{{
      translate(textOf(failure, 'hint'))
    }}</Notice>
    <template v-else-if="report">
      <EmptyState v-if="report.incidents.length === 0" :title="t('logFiles.none')" />
      <LoggedIncident v-for="each of report.incidents" :key="each.incident.id" :found="each" />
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
