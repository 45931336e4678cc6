<script setup lang="ts">
/** Placeholder for content that has loaded and is empty. Describes what would appear and offers the next step. */
import type { Component } from 'vue'

defineProps<{ title: string; text?: string; icon?: Component }>()
</script>

<template>
  <div class="empty">
    <component :is="icon" v-if="icon" class="icon" :size="22" :stroke-width="1.5" aria-hidden="true" />
    <p class="title">{{ title }}</p>
    <p v-if="text" class="text">{{ text }}</p>
    <div v-if="$slots['default']" class="actions"><slot /></div>
  </div>
</template>

<style scoped>
.empty {
  display: grid;
  justify-items: center;
  align-content: center;
  gap: var(--space-1);
  padding: var(--space-8) var(--space-4);
  text-align: center;
  min-height: 140px;
}
.icon {
  color: var(--text-3);
  margin-bottom: var(--space-1);
}
.title {
  font-weight: var(--weight-medium);
}
.text {
  max-width: 52ch;
  color: var(--text-2);
}
.actions {
  display: flex;
  flex-wrap: wrap;
  justify-content: center;
  gap: var(--space-2);
  margin-top: var(--space-3);
}
</style>
