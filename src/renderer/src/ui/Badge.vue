<script setup lang="ts">
/** A short label or count. */
withDefaults(defineProps<{ tone?: 'neutral' | 'accent' | 'ok' | 'risk' | 'lost' | 'unknown'; outline?: boolean }>(), {
  tone: 'neutral',
})
</script>

<template>
  <span class="badge" :class="[tone, { outline }]"><slot /></span>
</template>

<style scoped>
.badge {
  display: inline-flex;
  align-items: center;
  gap: 4px;
  height: 18px;
  padding: 0 6px;
  border-radius: var(--radius-s);
  border: 1px solid transparent;
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
  line-height: 1;
  white-space: nowrap;
}
.neutral {
  background: var(--surface-pressed);
  color: var(--text-1);
}
.accent {
  background: var(--surface-selected);
  color: var(--accent);
}
.ok {
  background: var(--state-ok-soft);
  color: var(--state-ok);
}
.risk {
  background: var(--state-risk-soft);
  color: var(--state-risk);
}
.lost {
  background: var(--state-lost-soft);
  color: var(--state-lost);
}
.unknown {
  background: var(--state-unknown-soft);
  color: var(--state-unknown);
}
.outline {
  background: transparent;
  border-color: currentColor;
}
</style>
