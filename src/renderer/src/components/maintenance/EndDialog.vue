<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { MAINTENANCE_LIMITS } from '#contract/maintenance'
import { useConsole, useFailureFormatter, useRequest } from '../../composables'
import { Button, Checkbox, Dialog, FailureNotice } from '../../ui'
import ExplanationNotice from '../operations/ExplanationNotice.vue'

const props = defineProps<{ host: string }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const [client, formatFailure] = [useConsole(), useFailureFormatter()]
const force = ref(false)
const {
  run,
  busy,
  failure,
  value: reply,
} = useRequest((signal) =>
  client.call(
    'maintenance.end',
    { host: props.host, force: force.value },
    { signal, timeoutMs: MAINTENANCE_LIMITS.callTimeoutMs },
  ),
)
async function end(): Promise<void> {
  const result = await run()
  if (result?.ok && 'maintenance' in result.value) emit('close')
}
</script>

<template>
  <Dialog
    :open="true"
    :title="t('maintenance.endOf', { host })"
    :description="t('maintenance.endText')"
    @update:open="emit('close')"
  >
    <Checkbox v-model="force" :label="t('maintenance.force')" />
    <FailureNotice v-if="failure" :words="formatFailure(failure)" />
    <ExplanationNotice v-else-if="reply && 'refusal' in reply" :explanation="reply.refusal" />
    <template #foot>
      <Button @press="emit('close')">{{ t('ui.close') }}</Button>
      <Button data-first :variant="force ? 'danger' : 'primary'" :busy="busy" @press="end">{{
        t(force ? 'maintenance.release' : 'maintenance.end')
      }}</Button>
    </template>
  </Dialog>
</template>
