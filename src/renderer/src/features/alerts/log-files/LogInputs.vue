<script setup lang="ts">
/** Chooses log files, and how they are read. */
import { computed, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import type { LogFilesReport } from '#contract/log-files'
import { useEngines } from '#renderer/composables'
import { useLogFiles } from '#renderer/composables/incidents/log-files'
import { Button, Select } from '#renderer/ui'

defineProps<{ report: LogFilesReport | null | undefined }>()

const { t } = useI18n()
const engines = useEngines()
const chosen = useLogFiles()
const picker = useTemplateRef<HTMLInputElement>('picker')

const engineOptions = computed(() => [
  { value: '', text: t('logFiles.detect') },
  ...engines.value.map(({ id, name }) => ({ value: id, text: name })),
])
const zones = [...new Set([chosen.timeZone, 'UTC', ...Intl.supportedValuesOf('timeZone')])].map((value) => ({
  value,
  text: value,
}))

function onPicked(): void {
  if (!picker.value?.files?.length) return
  chosen.files = Array.from(picker.value.files)
  picker.value.value = ''
}
</script>

<template>
  <Select v-model="chosen.engine" :label="t('logFiles.engine')" :options="engineOptions" />
  <Select v-model="chosen.timeZone" :label="t('logFiles.zone')" :options="zones" />
  <Button variant="primary" @press="picker?.click()">{{ t('logFiles.choose') }}</Button>
  <input ref="picker" type="file" multiple hidden :aria-label="t('logFiles.choose')" @change="onPicked" />
</template>
