<script setup lang="ts">
/** What a plan does. Only its first sentence is a headline. */
import { computed } from 'vue'
import type { Plan } from '#contract/plans'
import { translate } from '../../ui/i18n'

const props = defineProps<{ plan: Plan }>()
const sentences = computed(() => translate(props.plan.summary).split(/(?<=\. |。)/))
</script>

<template>
  <p><b>{{ sentences[0] }}</b>{{ sentences.slice(1).join('') }}</p>
</template>

<style scoped>
b {
  display: block;
  font-size: var(--text-l);
  font-weight: var(--weight-medium);
}
</style>
