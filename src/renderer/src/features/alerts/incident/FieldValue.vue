<script setup lang="ts">
/** The value of an incident's field, with its detail. The figure of an outage unfolds into its bounds. */
import { computed } from 'vue'
import type { WriteImpact } from '#contract/judgement'
import { boundsMessage, type IncidentField } from '#contract/judgement-fields'
import { useIncidentText } from '#renderer/composables/incidents/useIncidentText'
import { tr } from '#renderer/ui/i18n'

const props = defineProps<{ field: IncidentField; writes: WriteImpact }>()
const { phrase } = useIncidentText()
const value = computed(() => phrase(props.field.value))
const bounds = computed(() => {
  const { state, downtime, isStartUnknown, isProvisional } = props.writes
  if (props.field.id !== 'writes' || state !== 'resumed' || !downtime || isStartUnknown || isProvisional) return null
  const text = phrase(boundsMessage(downtime))
  return text === value.value ? null : text
})
</script>

<template>
  <div class="value">
    <details v-if="bounds">
      <summary :title="tr`Show the bounds`">
        <b>{{ value }}</b>
      </summary>
      <small>{{ bounds }}</small>
    </details>
    <b v-else class="q-brief" :data-tone="field.tone" :title="value">{{ value }}</b> <small v-if="field.detail">{{
      phrase(field.detail)
    }}</small>
  </div>
</template>

<style scoped>
.value {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 0 6px;
}
summary {
  cursor: pointer;
}
b {
  font-weight: var(--weight-strong);
}
small {
  font-size: var(--text-s);
}
[data-tone='critical'] {
  color: var(--state-lost);
}
[data-tone='none'] {
  color: var(--text-3);
  font-weight: var(--weight-normal);
}
</style>
