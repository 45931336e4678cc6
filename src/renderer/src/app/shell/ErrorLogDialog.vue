<script setup lang="ts">
/** Shows the log that the message of an unexpected error refers to. */
import { useI18n } from 'vue-i18n'
import { present } from '#core/base'
import { desktopApi } from '../../bridge'
import { useFailureFormatter, useRequest } from '../../composables'
import { CopyButton, Dialog, FailureNotice, LoadingState } from '../../ui'

const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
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
    :title="t('errorLog.title')"
    :description="t('errorLog.text')"
    :width-px="860"
    @update:open="emit('close')"
  >
    <FailureNotice v-if="failure" :words="describe(failure)" />
    <pre v-else-if="text" class="mono" lang="en">{{ text }}</pre>
    <p v-else-if="text === ''">{{ t('errorLog.empty') }}</p>
    <LoadingState v-else />
    <template v-if="text" #foot><CopyButton :text="text" :label="t('ui.copy')" /></template>
  </Dialog>
</template>

<style scoped>
pre {
  font-size: var(--text-s);
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}
</style>
