<script setup lang="ts">
/** The buttons that cancel, continue, undo or abandon a run. The slot holds further ones. */
import { computed, ref, shallowRef, watch } from 'vue'
import { HA_CONDITION } from '#contract/ha'
import type { Refusal } from '#contract/operations'
import { isRunning, needsDecision, type Run } from '#contract/plans'
import {
  useAccess,
  useConnection,
  useConsole,
  useFailureFormatter,
  useOperations,
  useRequest,
  useSystem,
} from '../../composables'
import type { RunAction } from '../../composables/operations/operations'
import { isPastPointOfNoReturn } from '../../composables/operations/runs'
import { PREFLIGHT } from '../../composables/operations/usePlanning'
import { Button, Checkbox, ConfirmDialog, FailureNotice } from '../../ui'
import { tr } from '../../ui/i18n'
import ExplanationNotice from './ExplanationNotice.vue'

const props = defineProps<{ run: Run; suggested?: RunAction }>()
const access = useAccess()
const client = useConsole()
const connection = useConnection()
const operations = useOperations()
const formatFailure = useFailureFormatter()
const refusal = shallowRef<Refusal | null>(null)
const pending = ref<RunAction | null>(null)
const isAbandoning = ref(false)
const isCancelled = ref(false)
const system = useSystem()
const isWaived = ref(false)
const needsWaiver = computed(
  () =>
    props.run.canContinue &&
    system.status?.ha?.role === 'isolated' &&
    props.run.plan.conditions.some(({ code }) => code === HA_CONDITION),
)

const { run: act, failure } = useRequest(async (_signal, action: RunAction) => {
  const store = operations.expectRuns()
  pending.value = action
  refusal.value = null
  const input = { id: props.run.plan.id, ...(needsWaiver.value && isWaived.value && { waive: [HA_CONDITION] }) }
  const result = await client.call(`operations.${action}`, input, PREFLIGHT)
  pending.value = null
  isAbandoning.value = false
  isCancelled.value = action === 'cancel' && result.ok && 'run' in result.value
  if (result.ok && 'refusal' in result.value) refusal.value = result.value.refusal
  else if (result.ok && 'run' in result.value) store([result.value.run])
  return result
})

// The journal of an interrupted run may lag behind the members, which this call asks.
const { run: check, busy: isChecking } = useRequest(async (signal) => {
  const store = operations.expectRuns()
  const result = await client.call('operations.get', { id: props.run.plan.id }, { signal, ...PREFLIGHT })
  if (result.ok && result.value.run) store([result.value.run])
  return result
})
watch(
  () => props.run.state === 'interrupted' && connection.state === 'connected',
  (isDue) => {
    if (isDue) void check()
  },
  { immediate: true },
)

const isAllowed = computed(() => access.can('operate', props.run.plan.clusterId))
const buttonOf = (action: RunAction) => ({
  busy: pending.value === action,
  disabled:
    !isAllowed.value || connection.state !== 'connected' || (pending.value !== null && pending.value !== action),
  'data-first': props.suggested === action ? '' : undefined,
})
const note = computed(() => {
  if (isChecking.value) return tr`Checking the steps against the members’ current state…`
  if (!isRunning(props.run) || connection.state !== 'connected') return ''
  return isCancelled.value
    ? tr`The operation will stop at the next safe point, if there is one.`
    : tr`The operation will continue even if you leave this view.`
})
</script>

<template>
  <div class="actions">
    <ExplanationNotice v-if="refusal" class="whole" :explanation="refusal" />
    <FailureNotice v-if="failure" class="whole" :words="formatFailure(failure)" />
    <Checkbox
      v-if="needsWaiver"
      v-model="isWaived"
      class="whole"
      :label="tr`This server is isolated. I have made sure that no other server is running this operation.`"
    />
    <!-- At the far end, so that a double click on Apply or Continue cannot cancel the run. -->
    <template v-if="run.canCancel">
      <Button v-if="isRunning(run)" v-bind="buttonOf('cancel')" @press="act('cancel')">{{
        isPastPointOfNoReturn(run) ? tr`Stop when safe` : tr`Cancel and roll back`
      }}</Button>
      <Button v-else :disabled="!isAllowed || pending !== null" @press="isAbandoning = true">{{ tr`Abandon` }}…</Button>
    </template>
    <span class="q-grow faint">{{ note }}</span>
    <Button v-if="run.canUndo" v-bind="buttonOf('undo')" @press="act('undo')">{{ tr`Undo` }}</Button>
    <Button
      v-if="run.canContinue"
      v-bind="buttonOf('continue')"
      :variant="needsDecision(run) ? 'primary' : 'default'"
      @press="act('continue')"
      >{{ tr`Continue` }}</Button
    >
    <slot />
    <ConfirmDialog
      v-model:open="isAbandoning"
      :title="tr`Abandon this operation?`"
      :description="
        tr`Quorate will send no more commands, and will leave the cluster as it is. Writes may stay paused, and changed settings will not be restored. Do this only if you will repair the cluster yourself.`
      "
      :confirm="tr`Abandon`"
      :busy="pending === 'cancel'"
      @confirm="act('cancel')"
    />
  </div>
</template>

<style scoped>
.actions {
  display: flex;
  flex: 1;
  flex-wrap: wrap;
  align-items: center;
  justify-content: flex-end;
  gap: var(--space-2);
}
.whole {
  flex-basis: 100%;
}
</style>
