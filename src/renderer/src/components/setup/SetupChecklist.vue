<script setup lang="ts">
/** What Quorate can see of a cluster and do to it. The slot `action` stands at the end of each item. */
import { useI18n } from 'vue-i18n'
import { Circle, CircleAlert, CircleCheck, CircleMinus } from 'lucide-vue-next'
import type { ChecklistItem } from '#contract/setup'
import { useTranslation } from '../../composables'
import { Panel } from '../../ui'

defineProps<{ items: readonly ChecklistItem[] }>()
const ICONS = { done: CircleCheck, partial: CircleAlert, missing: Circle, off: CircleMinus } as const
const TONES = { done: 'q-ok', partial: 'q-risk', missing: 'q-muted', off: 'q-muted' } as const
const { t } = useI18n()
const translate = useTranslation()
</script>

<template>
  <Panel
    flush
    :heading="t('setup.checklist')"
    :note="t('setup.progress', { done: items.filter(({ state }) => state === 'done').length, all: items.length })"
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
          :aria-label="t(`setup.states.${item.state}`)"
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
