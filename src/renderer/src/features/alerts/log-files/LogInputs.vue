<script setup lang="ts">
/** Chooses log files or a folder, and opens the dialog that tells how they are read. */
import { ref, useTemplateRef } from 'vue'
import type { LogFilesReport } from '#contract/log-files'
import { useLogFiles } from '#renderer/composables/incidents/log-files'
import { Button } from '#renderer/ui'
import { tr } from '#renderer/ui/i18n'
import FilesDialog from './FilesDialog.vue'

defineProps<{ report: LogFilesReport | null | undefined }>()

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
  <Button v-if="chosen.files.length > 0" @press="isCorrecting = true">{{ tr`Files and time zones…` }}</Button>
  <Button @press="folderPicker?.click()">{{ tr`Choose a folder…` }}</Button>
  <Button :variant="report ? undefined : 'primary'" @press="filePicker?.click()">{{ tr`Choose files…` }}</Button>
  <input ref="filePicker" type="file" multiple hidden :aria-label="tr`Choose files…`" @change="onPicked" />
  <input ref="folderPicker" type="file" webkitdirectory hidden :aria-label="tr`Choose a folder…`" @change="onPicked" />
  <FilesDialog v-if="isCorrecting" :report="report" @close="isCorrecting = false" />
</template>
