<script setup lang="ts">
/** What a run has changed without its plan saying so, and what could not be compared. */
import type { ResultCheck } from '#contract/result-check'
import { Notice } from '../../ui'
import { tr, translate } from '../../ui/i18n'

defineProps<{ check: ResultCheck }>()
</script>

<template>
  <Notice v-if="check.findings.length > 0" severity="warning" :title="tr`These changes were not in the plan`">
    <span v-for="{ message } of check.findings" :key="message.en" class="finding">{{ translate(message) }}</span>
  </Notice>
  <p v-for="{ message } of check.unchecked" :key="message.en" class="faint">{{ translate(message) }}</p>
</template>

<style scoped>
.finding {
  display: block;
}
</style>
