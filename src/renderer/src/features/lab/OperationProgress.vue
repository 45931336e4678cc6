<script setup lang="ts">
/**
 * Shows the progress of the current operation for each member, or why it failed. Announces its completion regardless of
 * where it was started.
 */
import { computed, watch } from 'vue'
import {
  CANCELLABLE_OPERATIONS,
  isOperationInProgress,
  type CancellableOperation,
  type Operation,
} from '#contract/managed-change'
import type { ManagedClusterState } from '#contract/managed'
import { useFailureFormatter, useToasts } from '../../composables'
import { Button, FailureNotice, Progress } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { OPERATION_STEP_LABELS, operationKindLabels, operationPhaseLabels } from './labels'
import { outdatedMembers } from './options'

const props = defineProps<{ state: ManagedClusterState; disabled: boolean; busy: boolean }>()
const emit = defineEmits<{ cancel: [kind: CancellableOperation] }>()
const toasts = useToasts()
const describeFailure = useFailureFormatter()
/** The operation to show. A failed change of options stays visible while any member is still outdated. */
const operation = computed(() => {
  const { operation: last } = props.state
  return isOperationInProgress(last) ||
    (last?.phase === 'failed' && (last.kind !== 'options' || outdatedMembers(props.state).length > 0))
    ? last
    : null
})
const cancellable = computed(() => CANCELLABLE_OPERATIONS.find((kind) => kind === operation.value?.kind))
const slots = computed(() => (operation.value?.steps.length === 0 ? operation.value.shards : undefined))
const all = computed(() => slots.value?.slots ?? operation.value?.steps.length ?? 0)
const done = computed(
  () => slots.value?.slotsMoved ?? operation.value?.steps.filter(({ step }) => step === 'done').length ?? 0,
)
const titleOf = ({ kind, phase, steps: [first, second] }: Operation): string =>
  labelIn(
    operationPhaseLabels(labelIn(operationKindLabels({ old: second?.nodeId ?? '', name: first?.nodeId ?? '' }), kind)),
    phase,
  )
watch(
  () => props.state.operation,
  (now, before) => {
    if (!now || isOperationInProgress(now) || !isOperationInProgress(before)) return
    if (now.phase === 'failed') toasts.withdraw('operation')
    else toasts.update('operation', titleOf(now))
  },
)
</script>

<template>
  <section v-if="operation" class="operation" :aria-label="tr`Change in progress`">
    <FailureNotice v-if="operation.failure" :words="describeFailure(operation.failure)" :title="titleOf(operation)" />
    <template v-else>
      <div class="line">
        <p role="status">
          {{ titleOf(operation) }}
          <span v-if="all > 0">{{
            slots ? tr.context('shards')`${done} of ${all} slots have moved.` : tr`${done} of ${all} members are done.`
          }}</span>
        </p>
        <Button
          v-if="cancellable"
          size="s"
          :disabled="disabled || operation.phase !== 'running'"
          :busy="busy"
          @press="emit('cancel', cancellable)"
          >{{ tr`Cancel` }}</Button
        >
      </div>
      <Progress :label="tr`Change in progress`" :value="all > 0 ? done : null" :max="all" />
    </template>
    <ol>
      <li v-for="{ nodeId, step } of operation.steps" :key="nodeId" :class="step">
        <strong>{{ nodeId }}</strong> {{ labelIn(OPERATION_STEP_LABELS, step) }}
      </li>
    </ol>
  </section>
</template>

<style scoped>
.operation {
  display: grid;
  gap: var(--space-2);
  padding: var(--space-3);
  border: 1px solid var(--line);
  border-radius: var(--radius-m);
  background: var(--surface-1);
}
.line {
  display: flex;
  align-items: center;
  justify-content: space-between;
  gap: var(--space-3);
}
ol {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-1) var(--space-4);
  color: var(--text-2);
}
strong {
  color: var(--text-1);
}
.waiting {
  color: var(--text-3);
}
.done {
  color: var(--state-ok);
}
.awaiting-member,
.awaiting-quorum {
  color: var(--state-risk);
}
.failed {
  color: var(--state-lost);
}
.handing-over,
.restarting,
.catching-up,
.changing,
.removing {
  color: var(--accent);
}
</style>
