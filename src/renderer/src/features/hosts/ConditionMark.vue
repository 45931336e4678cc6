<script setup lang="ts">
/** The state of a host, as a shape before its text. */
import { Unplug, Wrench } from 'lucide-vue-next'
import { StateMark } from '../../ui'
import { CONDITIONS, type Condition } from './model'

defineProps<{ condition: Condition }>()
</script>

<template>
  <span class="condition" :class="condition">
    <Wrench v-if="condition === 'maintenance'" :size="14" aria-hidden="true" />
    <Unplug v-else-if="condition === 'no-access'" :size="14" aria-hidden="true" />
    <StateMark v-else bare :state="CONDITIONS[condition]" aria-hidden="true" />
    <slot />
  </span>
</template>

<style scoped>
.condition {
  display: flex;
  align-items: center;
  gap: 6px;
  white-space: nowrap;
}
.maintenance {
  color: var(--accent);
}
</style>
