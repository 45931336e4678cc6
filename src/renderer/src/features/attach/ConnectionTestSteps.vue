<script setup lang="ts">
/** Shows the result of a connection test for each endpoint and step. */
import { computed } from 'vue'
import { Check, X } from 'lucide-vue-next'
import type { EngineDescription, ConnectionTestReport, ConnectionTestStep } from '#contract/engines'
import { fail, textOf } from '#core/base'
import { useMessageFormatter } from '../../composables'
import FailureAdvice from '../../components/engines/FailureAdvice.vue'
import { Button, Notice } from '../../ui'
import { labelIn, tr, translate } from '../../ui/i18n'
import { ATTACH_STEP_LABELS } from './labels'

const props = defineProps<{ report: ConnectionTestReport; engines: readonly EngineDescription[] }>()
const emit = defineEmits<{ instead: [found: NonNullable<ConnectionTestStep['instead']>] }>()
const formatMessage = useMessageFormatter()
const endpoints = computed(() => {
  const byEndpoint = new Map<string, ConnectionTestStep[]>()
  for (const step of props.report.steps) byEndpoint.set(step.endpoint, [...(byEndpoint.get(step.endpoint) ?? []), step])
  return [...byEndpoint]
})
const summary = computed(() =>
  props.report.reachable
    ? tr`${props.report.engine ?? ''} responded. Members found: ${props.report.membersFound.length}.`
    : tr`No member could be queried.`,
)
</script>

<template>
  <div class="q-stack" role="status">
    <Notice :severity="report.reachable ? 'info' : 'critical'">{{ summary }}</Notice>
    <section v-for="[endpoint, steps] in endpoints" :key="endpoint" class="q-stack tight">
      <h3 class="mono">{{ endpoint }}</h3>
      <ol>
        <li v-for="(step, at) in steps" :key="at" class="step" :class="{ failed: !step.ok }">
          <component
            :is="step.ok ? Check : X"
            class="mark"
            :size="14"
            role="img"
            :aria-label="step.ok ? tr`passed` : tr`failed`"
          />
          <span class="what">{{ labelIn(ATTACH_STEP_LABELS, step.step) }}</span>
          <FailureAdvice
            v-if="step.code"
            :failure="fail(step.code, textOf(step, 'text'), textOf(step, 'hint')).error"
          />
          <span v-else-if="step.sentence" class="text">{{ formatMessage(step.sentence) }}</span>
          <span v-else class="text">{{ translate(textOf(step, 'text')) }} {{ translate(textOf(step, 'hint')) }}</span>
          <Button v-if="step.instead" class="instead" size="s" @press="emit('instead', step.instead)">{{
            tr`Retry as ${engines.find(({ id }) => id === step.instead?.engine)?.name ?? ''}`
          }}</Button>
        </li>
      </ol>
    </section>
  </div>
</template>

<style scoped>
.step {
  display: grid;
  grid-template-columns: 16px 104px minmax(0, 1fr);
  gap: var(--space-2);
  padding: 6px 0;
  border-top: 1px solid var(--line);
}
.mark {
  margin-top: 3px;
  color: var(--state-ok);
}
.failed .mark {
  color: var(--state-lost);
}
.what {
  font-weight: var(--weight-medium);
}
.text {
  color: var(--text-2);
  overflow-wrap: anywhere;
}
.instead {
  grid-column: 3;
  justify-self: start;
}
</style>
