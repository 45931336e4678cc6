<script setup lang="ts">
/** What Quorate can see of a cluster and do to it. The slot `action` stands at the end of each item. */
import { Circle, CircleAlert, CircleCheck, CircleMinus } from 'lucide-vue-next'
import type { ChecklistItem } from '#contract/setup'
import { Panel } from '../../ui'
import { labelIn, tr, translate } from '../../ui/i18n'
import { SETUP_STATE_LABELS } from './labels'

defineProps<{ items: readonly ChecklistItem[] }>()
const ICONS = { done: CircleCheck, partial: CircleAlert, missing: Circle, off: CircleMinus } as const
const TONES = { done: 'q-ok', partial: 'q-risk', missing: 'q-muted', off: 'q-muted' } as const
</script>

<template>
  <Panel
    flush
    :heading="tr`Setup`"
    :note="tr`${items.filter(({ state }) => state === 'done').length} of ${items.length} in place`"
  >
    <template #tools><slot name="tools" /></template>
    <ul class="q-divided">
      <li v-for="item of items" :key="item.id">
        <component
          :is="ICONS[item.state]"
          :class="TONES[item.state]"
          :size="15"
          role="img"
          aria-hidden="false"
          :aria-label="labelIn(SETUP_STATE_LABELS, item.state)"
        />
        <b>{{ translate(item.title) }}</b>
        <span :class="{ faint: item.state === 'missing' || item.state === 'off' }">{{ translate(item.text) }}</span>
        <slot name="action" :item="item" />
      </li>
    </ul>
  </Panel>
</template>

<style scoped>
li {
  display: grid;
  grid-template-columns: 15px 123px minmax(0, 1fr) auto;
  align-items: center;
  gap: var(--space-3);
  min-height: 36px;
  padding: var(--space-1) var(--space-3);
  overflow-wrap: anywhere;
}
b {
  font-weight: var(--weight-medium);
}
@media (max-width: 700px) {
  li {
    display: flex;
    flex-wrap: wrap;
  }
}
</style>
