<script setup lang="ts">
/** Every member that still needs a repair. The judgement names each with its cluster. */
import { computed } from 'vue'
import type { Judgement } from '#contract/judgement'
import { incidentFields } from '#contract/judgement-fields'
import { judgementMessage } from '#contract/judgement-messages'
import { useIncidentText } from '#renderer/composables/incidents/useIncidentText'
import { Panel } from '#renderer/ui'
import { tr } from '#renderer/ui/i18n'

const props = defineProps<{ judgement: Judgement }>()
const { phrase } = useIncidentText()
const lines = computed(() => {
  const { toRepair } = props.judgement
  return toRepair.length > 0
    ? toRepair.map(({ name, state }) => judgementMessage(`field.repair.${state}`, { names: name, count: 1 }))
    : incidentFields(props.judgement, 0).flatMap(({ id, value }) => (id === 'to-repair' ? value : []))
})
</script>

<template>
  <Panel :heading="tr`Still to repair`">
    <ul class="q-stack tight" data-field="to-repair">
      <li v-for="(line, at) of lines" :key="at">{{ phrase(line) }}</li>
    </ul>
  </Panel>
</template>
