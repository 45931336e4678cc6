<script setup lang="ts">
/** What a poll, a host or a log showed, with its time if it has one. */
import { isUndated } from '#contract/logs'
import type { LocalizedMessage } from '#core/observe'
import { useFormat, useMessageFormatter } from '#renderer/composables'

defineProps<{ atMs: number | null; sentence: LocalizedMessage }>()
const format = useFormat()
const formatMessage = useMessageFormatter()
</script>

<template>
  <p>
    <time v-if="atMs !== null && !isUndated(atMs)" class="faint tabular">{{ format.clock(atMs) }}</time>
    {{ formatMessage(sentence) }}
  </p>
</template>

<style scoped>
p {
  padding: 2px var(--space-2);
  font-size: var(--text-s);
}
time {
  margin-right: var(--space-2);
}
</style>
