<script setup lang="ts">
/** One finding, which opens to its values, fix and source. */
import { ref } from 'vue'
import { ChevronDown, ChevronRight } from 'lucide-vue-next'
import { READINESS_SEVERITY_LABELS } from '../../composables/labels/incidents'
import { Badge } from '../../ui'
import { findLabel, labelIn } from '../../ui/i18n'
import { READINESS_AREA_LABELS } from './labels'

const props = defineProps<{
  status: 'critical' | 'warning' | 'info' | 'accepted' | 'unchecked'
  text: string
  consequence?: string
  area?: string
  hint?: string
  startsOpen?: boolean
}>()
const TONES = { critical: 'lost', warning: 'risk', info: 'neutral', accepted: 'neutral', unchecked: 'unknown' } as const
const isOpen = ref(props.startsOpen)
</script>

<template>
  <li>
    <button type="button" :aria-expanded="isOpen" @click="isOpen = !isOpen">
      <span><Badge :tone="TONES[status]">{{ labelIn(READINESS_SEVERITY_LABELS, status) }}</Badge></span>
      <span class="texts" :title="hint"
        ><span :class="status">{{ text }}</span> <span v-if="consequence" class="consequence">{{
          consequence
        }}</span></span
      >
      <small>{{ area && (findLabel(READINESS_AREA_LABELS, area) ?? area) }}</small>
      <component :is="isOpen ? ChevronDown : ChevronRight" :size="14" aria-hidden="true" />
    </button>
    <div v-if="isOpen" class="details"><slot /></div>
  </li>
</template>

<style scoped>
li + li {
  border-top: 1px solid var(--line);
}
button {
  display: grid;
  grid-template-columns: 92px minmax(0, 1fr) 100px auto;
  align-items: center;
  gap: var(--space-3);
  width: 100%;
  padding: var(--space-2) var(--space-3);
  border: 0;
  background: none;
  text-align: start;
  outline-offset: -2px;
}
button:hover {
  background: var(--surface-hover);
}
.texts {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(min(320px, 100%), 1fr));
  column-gap: var(--space-6);
  overflow-wrap: anywhere;
}
.critical,
.warning,
.info {
  font-weight: var(--weight-medium);
}
.consequence {
  color: var(--text-2);
}
.details {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: var(--space-2);
  padding: 0 var(--space-3) var(--space-3) 116px;
}
</style>
