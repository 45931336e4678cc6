<script setup lang="ts">
/** A message that is shown for as long as it applies. `band` makes it a full-width banner. */
import { computed } from 'vue'
import { CircleAlert, Info, OctagonAlert, X } from 'lucide-vue-next'
import { tr } from './i18n'
import IconButton from './IconButton.vue'

const props = withDefaults(
  defineProps<{ severity?: 'info' | 'warning' | 'critical'; title?: string; dismissible?: boolean; band?: boolean }>(),
  { severity: 'info' },
)
defineEmits<{ dismiss: [] }>()
const icon = computed(() => ({ info: Info, warning: CircleAlert, critical: OctagonAlert })[props.severity])
</script>

<template>
  <div class="notice" :class="[severity, { band }]" :role="severity === 'critical' ? 'alert' : 'status'">
    <component :is="icon" class="icon" :size="15" aria-hidden="true" />
    <div class="words">
      <strong v-if="title">{{ title }}</strong><span><slot /></span>
      <p v-if="$slots['detail']" class="detail"><slot name="detail" /></p>
    </div>
    <div v-if="$slots['actions']" class="actions"><slot name="actions" /></div>
    <IconButton v-if="dismissible" :label="tr`Dismiss`" size="s" @press="$emit('dismiss')"><X :size="14" /></IconButton>
  </div>
</template>

<style scoped>
.notice {
  display: flex;
  align-items: flex-start;
  gap: var(--space-2);
  padding: 7px var(--space-3);
  border: 1px solid var(--line-strong);
  border-left-width: 3px;
  border-radius: var(--radius-m);
  background: var(--surface-2);
}
.icon {
  margin-top: 2px;
}
.words {
  display: flex;
  flex-wrap: wrap;
  column-gap: var(--space-2);
  flex: 1;
  min-width: 0;
  overflow-wrap: anywhere;
}
/* Untranslated details from the source of the failure. */
.detail {
  flex-basis: 100%;
  color: var(--text-2);
  font-size: var(--text-s);
}
strong {
  font-weight: var(--weight-strong);
}
.actions {
  display: flex;
  gap: var(--space-2);
  align-items: center;
}
.info {
  border-left-color: var(--accent);
}
.info .icon {
  color: var(--accent);
}
.warning {
  border-color: var(--state-risk);
  background: var(--state-risk-soft);
}
.warning .icon {
  color: var(--state-risk);
}
.critical {
  border-color: var(--state-lost);
  background: var(--state-lost-soft);
}
.critical .icon {
  color: var(--state-lost);
}
.band {
  border-width: 0 0 1px;
  border-radius: 0;
  align-items: center;
}
.band .icon {
  margin-top: 0;
}
</style>
