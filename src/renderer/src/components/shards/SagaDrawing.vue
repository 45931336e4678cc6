<script setup lang="ts">
/** Diagram of a saga: steps run down the left side, and compensations run up the right side from the failed step. */
import { computed } from 'vue'
import { Check, Undo2, X } from 'lucide-vue-next'
import type { SagaSummary, SagaStepSummary } from '#core/observation'
import { waitParameters } from '#core/observe'
import { useMessageFormatter } from '../../composables/message/useMessageFormatter'
import { labelIn, tr } from '../../ui/i18n'
import { SAGA_FAILED_LABELS, SAGA_SEEN_LABELS, SAGA_STEP_LABELS, sagaWaitLabels } from './labels'

/** `names` replace the default labels "Step 1", "Step 2" and so on. */
const props = defineProps<{
  saga: Pick<SagaSummary, 'state' | 'steps' | 'failure' | 'waitsFor'>
  names?: readonly string[]
}>()
const formatMessage = useMessageFormatter()
const failedIndex = computed(() => props.saga.steps.findIndex(({ state }) => state === 'failed'))
const isActive = ({ state }: SagaStepSummary): boolean => state === 'doing' || state === 'undoing'

function stepStatusText(step: SagaStepSummary): string {
  const { waitsFor, failure } = props.saga
  if (step.state === 'failed') return labelIn(SAGA_FAILED_LABELS, failure ?? 'mismatch')
  if (step.state === 'waiting' && failedIndex.value >= 0) return tr`Never started.`
  if (step.state === 'done' && failedIndex.value >= 0) return tr`Done; compensation pending.`
  if ((step.state !== 'doing' && step.state !== 'undoing') || waitsFor === null)
    return labelIn(SAGA_STEP_LABELS, step.state)
  const { waitsKey, ...parameters } = waitParameters(waitsFor)
  return labelIn(sagaWaitLabels(formatMessage({ key: String(waitsKey), parameters })), step.state)
}
</script>

<template>
  <ol class="saga">
    <li
      v-for="(step, at) of saga.steps"
      :key="at"
      :class="[
        step.state,
        {
          stuck: isActive(step) && saga.waitsFor !== null,
          back: at < failedIndex,
          beyond: failedIndex >= 0 && at > failedIndex,
        },
      ]"
    >
      <div class="rails" aria-hidden="true">
        <i v-if="at === failedIndex" class="turn" />
        <template v-else><i class="rail down" /><i v-if="at < failedIndex" class="rail up" /></template>
        <span class="mark forth"
          ><X v-if="step.state === 'failed'" :size="12" :stroke-width="3" /><Check
            v-else-if="step.state !== 'waiting' && step.state !== 'doing'"
            :size="12"
            :stroke-width="3"
        /></span>
        <span v-if="at < failedIndex" class="mark return"
          ><Undo2 v-if="step.state === 'undone'" :size="11" :stroke-width="3"
        /></span>
      </div>
      <div class="words">
        <p><b>{{ names?.[at] ?? tr`Step ${at + 1}` }}</b> <small>{{ tr`in group ${step.group}` }}</small></p>
        <p class="mono keys">{{ step.keys.join(', ') }}</p>
        <p class="how">{{ stepStatusText(step) }}</p>
      </div>
      <small class="seen">{{ labelIn(SAGA_SEEN_LABELS, step.state) }}</small>
    </li>
  </ol>
</template>

<style scoped>
li {
  display: grid;
  grid-template-columns: 72px minmax(0, 1fr) minmax(0, 30%);
  column-gap: var(--space-2);
  align-items: center;
  padding: 0 var(--space-3);
}
li + li {
  border-top: 1px solid var(--line);
}
.rails {
  position: relative;
  align-self: stretch;
}
.rail {
  position: absolute;
  inset: -1px auto 0 14px;
  border-left: 2px solid var(--text-3);
}
.waiting .down {
  border-left: 2px dotted var(--line-strong);
}
li:last-child .down {
  bottom: 50%;
}
.beyond .down {
  display: none;
}
.up {
  left: 46px;
  border-left: 2px dotted var(--line-strong);
}
.undone .up {
  border-left: 2px solid var(--text-3);
}
.turn {
  position: absolute;
  inset: -1px auto 50% 14px;
  width: 34px;
  border: 2px solid var(--text-3);
  border-top: 0;
  border-radius: 0 0 17px 17px;
}
.mark {
  position: absolute;
  top: calc(50% - 9px);
  left: 6px;
  display: grid;
  place-items: center;
  width: 18px;
  height: 18px;
  border-radius: 50%;
  background: var(--text-3);
  color: var(--surface-2);
}
.return {
  left: 38px;
}
.waiting .forth,
.done .return {
  border: 1.5px solid var(--line-control);
  background: var(--surface-2);
}
.doing .forth,
.undoing .return {
  border: 2px dashed var(--tone);
  background: var(--surface-2);
}
.failed .forth,
.beyond .forth {
  left: 22px;
}
.failed .forth {
  border-radius: var(--radius-s);
  background: var(--tone);
}
.undone .return {
  background: var(--tone);
}
.doing,
.undoing {
  --tone: var(--accent);
}
.undone {
  --tone: var(--state-ok);
}
.failed,
.stuck {
  --tone: var(--state-lost);
}
.words {
  padding: var(--space-2) 0;
  overflow-wrap: anywhere;
}
.keys {
  color: var(--text-2);
}
.how {
  color: var(--tone, var(--text-2));
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
.seen {
  text-align: right;
}
</style>
