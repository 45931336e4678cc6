<script setup lang="ts">
/** Shows the log that the message of an unexpected error refers to. */
import { present } from '#core/base'
import { desktopApi } from '../../bridge'
import { useFailureFormatter, useRequest } from '../../composables'
import { CopyButton, Dialog, FailureNotice, LoadingState } from '../../ui'
import { tr } from '../../ui/i18n'

const emit = defineEmits<{ close: [] }>()
const describe = useFailureFormatter()
const {
  value: text,
  failure,
  run,
} = useRequest(() => present(desktopApi(), 'only the desktop app offers its log').readLog())
void run()
</script>

<template>
  <Dialog
    open
    :title="tr`Error log`"
    :description="tr`The latest entries of desktop.log in the data directory, newest first.`"
    :width-px="860"
    @update:open="emit('close')"
  >
    <FailureNotice v-if="failure" :words="describe(failure)" />
    <pre v-else-if="text" class="mono" lang="en">{{ text }}</pre>
    <p v-else-if="text === ''">{{ tr`No errors have been logged.` }}</p>
    <LoadingState v-else />
    <template v-if="text" #foot><CopyButton :text="text" :label="tr`Copy`" /></template>
  </Dialog>
</template>

<style scoped>
pre {
  font-size: var(--text-s);
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}
</style>
