<script setup lang="ts">
/** The parameters of the run and its active faults; at its end, its outcome. */
import { computed } from 'vue'
import { StateMark } from '../../ui'
import { summarizePlan } from './plan-summary'
import type { SimulatorFrame } from '../../composables/simulation/messages'
import { faultText } from '../../composables/simulation/event-messages'
import { tr } from '../../ui/i18n'

const props = defineProps<{ frame: SimulatorFrame; isBeyond: boolean }>()
const facts = computed(() => summarizePlan(props.frame.plan))
const activeFaults = computed(() =>
  props.frame.faults
    .filter((fault) => fault.isInForce)
    .map((fault) => faultText(fault.what))
    .join(' · '),
)
const outcome = computed(() => {
  const { isDone, verdict } = props.frame
  if (!isDone || verdict === null) return null
  return [
    verdict === 'linearizable'
      ? tr`No violations: every invariant held, and the client history is linearizable.`
      : verdict === 'not-checked'
        ? tr`No violations: every invariant held. This run does not guarantee linearizability.`
        : tr`No invariant was violated. The linearizability check was inconclusive.`,
    ...(props.isBeyond ? [tr`Another seed may show it.`] : []),
  ].join(' ')
})
</script>

<template>
  <ul class="facts" :aria-label="tr`Run parameters`">
    <li v-for="fact of facts" :key="fact">{{ fact }}</li>
  </ul>
  <p v-if="outcome" class="line" role="status">
    <StateMark
      bare
      :state="frame.verdict === 'inconclusive' ? 'unknown' : 'quorate'"
      :size-px="14"
      aria-hidden="true"
    />
    {{ outcome }}
  </p>
  <p v-else class="line" :title="activeFaults">
    <template v-if="activeFaults"><b>{{ tr`Active faults:` }}</b> {{ activeFaults }}</template
    ><template v-else>{{ tr`No active faults.` }}</template>
  </p>
</template>

<style scoped>
.facts {
  display: flex;
  flex-wrap: wrap;
  margin-top: var(--space-2);
  font-size: var(--text-s);
  color: var(--text-3);
}
.facts li:not(:last-child)::after {
  content: '·';
  margin: 0 var(--space-2);
}
.line {
  display: flex;
  align-items: center;
  gap: var(--space-2);
  min-height: 20px;
  margin-top: var(--space-1);
  overflow: hidden;
  font-size: var(--text-s);
  color: var(--text-2);
  white-space: nowrap;
  text-overflow: ellipsis;
}
.line b {
  font-weight: var(--weight-medium);
}
</style>
