<script setup lang="ts">
import { ref, shallowRef } from 'vue'
import { MAINTENANCE_LIMITS } from '#contract/maintenance'
import type { Refusal } from '#contract/operations'
import { useConsole } from '../../composables'
import { Checkbox } from '../../ui'
import { tr } from '../../ui/i18n'
import FormDialog from '../editing/FormDialog.vue'
import ExplanationNotice from '../operations/ExplanationNotice.vue'

const props = defineProps<{ host: string }>()
const emit = defineEmits<{ close: [] }>()
const client = useConsole()
const force = ref(false)
const refusal = shallowRef<Refusal | null>(null)

async function send(signal: AbortSignal) {
  const options = { signal, timeoutMs: MAINTENANCE_LIMITS.callTimeoutMs }
  const result = await client.call('maintenance.end', { host: props.host, force: force.value }, options)
  refusal.value = result.ok && 'refusal' in result.value ? result.value.refusal : null
  return refusal.value ? null : result
}
</script>

<template>
  <FormDialog
    :title="tr`End maintenance of ${host}`"
    :description="
      tr`Waits for the host, starts the members that were running before, and releases the host once they have caught up.`
    "
    :action="force ? tr`Release now` : tr`End maintenance`"
    :danger="force"
    :send="send"
    @close="emit('close')"
  >
    <Checkbox v-model="force" :label="tr`The host will not return: release it now without starting its members`" />
    <ExplanationNotice v-if="refusal" :explanation="refusal" />
  </FormDialog>
</template>
