<script setup lang="ts">
/** Findings of a report of activity. Those in `also` name no cause. Each statement is shown once. */
import { computed } from 'vue'
import { ALSO_IN_PERIOD, type WordedFinding } from '#contract/activity-fields'
import { translate } from '../../ui/i18n'

const props = withDefaults(defineProps<{ findings: readonly WordedFinding[]; also?: readonly WordedFinding[] }>(), {
  also: () => [],
})
const all = computed(() => [...props.findings, ...props.also])
const isFirstWithStatement = (finding: WordedFinding): boolean =>
  finding.statement !== undefined && all.value.find(({ statement }) => statement === finding.statement) === finding
</script>

<template>
  <div class="q-stack tight">
    <template v-for="(finding, at) of all" :key="at">
      <h3 v-if="at === findings.length">{{ translate(ALSO_IN_PERIOD) }}</h3>
      <p :data-finding="finding.kind">
        {{ translate(finding.text) }}
        <code v-if="isFirstWithStatement(finding)">{{ finding.statement }}</code>
      </p>
    </template>
  </div>
</template>

<style scoped>
h3 {
  margin-top: var(--space-1);
  color: var(--text-3);
}
p {
  overflow-wrap: anywhere;
}
code {
  display: block;
  margin-top: var(--space-1);
  padding: var(--space-1) var(--space-2);
  border-radius: var(--radius-m);
  background: var(--surface-hover);
}
</style>
