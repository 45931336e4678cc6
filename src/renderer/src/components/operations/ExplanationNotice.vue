<script setup lang="ts">
/** Shows what happened and what to do about it. */
import type { Explanation } from '#contract/plans'
import { Notice } from '../../ui'
import { translate } from '../../ui/i18n'

withDefaults(defineProps<{ explanation: Explanation; severity?: 'warning' | 'critical' }>(), { severity: 'warning' })
</script>

<template>
  <Notice :severity="severity" :title="translate(explanation.message)">
    <span v-if="explanation.advice" class="advice">{{ translate(explanation.advice) }}</span>
    <template v-if="$slots['actions']" #actions><slot name="actions" /></template>
  </Notice>
</template>

<style scoped>
.advice {
  white-space: pre-wrap;
}
</style>
