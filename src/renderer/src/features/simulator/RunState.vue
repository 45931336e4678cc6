<script setup lang="ts">
/** The parameters of the run and its active faults; at its end, its outcome. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { StateMark } from '../../ui'
import { summarizePlan } from './plan-summary'
import type { SimulatorFrame } from '../../composables/simulation/messages'
import { faultPhrase, translatePhrase } from '../../composables/simulation/event-messages'

const props = defineProps<{ frame: SimulatorFrame; isBeyond: boolean }>()
const { t } = useI18n()
const facts = computed(() => summarizePlan(props.frame.plan).map((fact) => translatePhrase(fact, t)))
const activeFaults = computed(() =>
  props.frame.faults
    .filter((fault) => fault.isInForce)
    .map((fault) => translatePhrase(faultPhrase(fault.what), t))
    .join(' · '),
)
const outcome = computed(() => {
  const { isDone, verdict } = props.frame
  if (!isDone || verdict === null) return null
  return [
    t(`simulator.force.${verdict === 'linearizable' ? 'clean' : verdict === 'not-checked' ? 'held' : 'undecided'}`),
    ...(props.isBeyond ? [t('simulator.force.another')] : []),
  ].join(' ')
})
</script>

<template>
  <ul class="facts" :aria-label="t('simulator.facts.label')">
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
    <template v-if="activeFaults"><b>{{ t('simulator.force.label') }}</b> {{ activeFaults }}</template
    ><template v-else>{{ t('simulator.force.none') }}</template>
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
