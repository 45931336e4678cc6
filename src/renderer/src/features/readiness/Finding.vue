<script setup lang="ts">
/** One finding, which opens to its values, fix and source. */
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { ChevronDown, ChevronRight } from 'lucide-vue-next'
import { Badge } from '../../ui'

const props = defineProps<{
  tone: 'lost' | 'risk' | 'neutral'
  text: string
  area: string
  hint?: string
  startsOpen?: boolean
}>()
const { t } = useI18n()
const isOpen = ref(props.startsOpen)
</script>

<template>
  <li>
    <button type="button" :aria-expanded="isOpen" @click="isOpen = !isOpen">
      <span><Badge :tone="tone">{{ t(`readiness.severities.${tone}`) }}</Badge></span>
      <span :title="hint">{{ text }}</span>
      <small>{{ t(`readiness.areas.${area}`) }}</small>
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
  grid-template-columns: 72px minmax(0, 1fr) auto auto;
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
.details {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: var(--space-2);
  padding: 0 var(--space-3) var(--space-3) 96px;
}
</style>
