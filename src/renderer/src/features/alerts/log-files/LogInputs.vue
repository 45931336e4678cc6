<script setup lang="ts">
/** Chooses log files or a folder, and opens the dialog that tells how they are read. */
import { ref, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import type { LogFilesReport } from '#contract/log-files'
import { useLogFiles } from '#renderer/composables/incidents/log-files'
import { Button } from '#renderer/ui'
import FilesDialog from './FilesDialog.vue'

defineProps<{ report: LogFilesReport | null | undefined }>()

const { t } = useI18n()
const chosen = useLogFiles()
const filePicker = useTemplateRef<HTMLInputElement>('filePicker')
const folderPicker = useTemplateRef<HTMLInputElement>('folderPicker')
const isCorrecting = ref(false)

function onPicked({ target }: Event): void {
  if (!(target instanceof HTMLInputElement) || !target.files?.length) return
  void chosen.choose(Array.from(target.files))
  target.value = ''
}
</script>

<template>
  <Button v-if="chosen.files.length > 0" @press="isCorrecting = true">{{ t('logInputs.open') }}</Button>
  <Button @press="folderPicker?.click()">{{ t('logInputs.chooseFolder') }}</Button>
  <Button :variant="report ? undefined : 'primary'" @press="filePicker?.click()">{{ t('logFiles.choose') }}</Button>
  <input ref="filePicker" type="file" multiple hidden :aria-label="t('logFiles.choose')" @change="onPicked" />
  <input
    ref="folderPicker"
    type="file"
    webkitdirectory
    hidden
    :aria-label="t('logInputs.chooseFolder')"
    @change="onPicked"
  />
  <FilesDialog v-if="isCorrecting" :report="report" @close="isCorrecting = false" />
</template>
