<script setup lang="ts">
/** The foot of the dialog while planning: what stands in the way, the reason and confirmation, and the buttons. */
import { computed, onScopeDispose, ref, useTemplateRef, watch } from 'vue'
import { personOf } from '#contract/approvals'
import { isDecision } from '#contract/plans'
import { keysOf, useFailureFormatter, useFormat } from '../../composables'
import { useOperationSettings } from '../../composables/operations/useOperationSettings'
import { useApprovals } from '../../composables/operations/useApprovals'
import type { Planning } from '../../composables/operations/usePlanning'
import { Button, FailureNotice, Field, KeyHint, Notice, TextInput } from '../../ui'
import { tr } from '../../ui/i18n'
import AllowOperations from './AllowOperations.vue'
import ExplanationNotice from './ExplanationNotice.vue'
import SetupButtons from './SetupButtons.vue'

const props = defineProps<{ clusterId: string; planning: Planning }>()
const emit = defineEmits<{ close: []; settings: [] }>()
const REASON_CHARACTERS_MAX = 1_000
const format = useFormat()
const formatFailure = useFailureFormatter()
const { settings, failure: modeFailure, reload } = useOperationSettings(props.clusterId)
// The mode may have been changed elsewhere since the last plan.
watch(() => props.planning.isPlanning, reload, { immediate: true })
const reason = ref('')
const typedName = ref('')

const plan = computed(() => props.planning.plan)
const failure = computed(() => props.planning.failure ?? modeFailure.value)
const isReadOnly = computed(() => settings.value?.mode === 'read-only' && !isDecision(plan.value?.verb))
const asksMode = computed(
  () => isReadOnly.value && (plan.value !== null || props.planning.refusal?.code === 'read-only'),
)
const isConfirmed = computed(() => !plan.value?.needsConfirmation || typedName.value.trim() === plan.value.clusterName)
const isApplicable = computed(() => props.planning.isCurrent && plan.value?.canApply === true)
const approvals = useApprovals(props.clusterId)
const approver = computed(() => approvals.value.find(({ id }) => id === plan.value?.id)?.approvedBy)
const awaitsApproval = computed(() => plan.value?.needsApproval === true && !approver.value)
const canApply = computed(() => isApplicable.value && !isReadOnly.value && isConfirmed.value && !awaitsApproval.value)
const status = computed(() => {
  const { isPlanning, isApplying, isExpired, isCurrent } = props.planning
  if (isPlanning || isApplying)
    return isPlanning ? tr`Querying the members. This changes nothing.` : tr`Checking the conditions again…`
  if (plan.value === null) return ''
  if (!isCurrent) return isExpired ? tr`This plan has expired. Plan again.` : tr`This plan is out of date. Plan again.`
  return plan.value.canApply
    ? tr`Nothing has changed yet. The plan is valid until ${format.value.clock(plan.value.expiresAtMs)}.`
    : tr`This plan cannot be applied: a condition is not met, or could not be verified.`
})

async function apply(): Promise<void> {
  if (!canApply.value) return
  await props.planning.apply(typedName.value.trim(), reason.value.trim())
  if (props.planning.refusal?.code === 'read-only') await reload()
}

const [bar, confirmation] = [useTemplateRef<HTMLElement>('bar'), useTemplateRef<{ focus(): void }>('confirmation')]
/** Acts like the button, and only within this dialog: another may lie on top. A key that is held down does nothing. */
function onKey(event: KeyboardEvent): void {
  const isInside = event.target instanceof Node && bar.value?.closest('[role="dialog"]')?.contains(event.target)
  if (!isInside || event.isComposing || keysOf(event) !== 'Mod+Enter') return
  // The focused field or button must not take it for Enter.
  event.preventDefault()
  event.stopPropagation()
  if (event.repeat) return
  if (isConfirmed.value) void apply()
  else confirmation.value?.focus()
}
window.addEventListener('keydown', onKey, true)
onScopeDispose(() => window.removeEventListener('keydown', onKey, true))
</script>

<template>
  <div ref="bar" class="bar">
    <template v-if="planning.refusal && !asksMode">
      <ExplanationNotice v-if="plan" :explanation="planning.refusal" />
      <SetupButtons
        v-else
        v-slot="{ advice }"
        :cluster-id="clusterId"
        :advice="planning.refusal.advice"
        @changed="planning.makePlan()"
      >
        <ExplanationNotice :explanation="{ ...planning.refusal, ...(advice && { advice }) }" />
      </SetupButtons>
    </template>
    <FailureNotice v-if="failure" :words="formatFailure(failure)" />
    <Notice v-if="approver">{{ tr`Approved by ${personOf(approver)}` }}</Notice>
    <Notice v-else-if="plan && isApplicable && awaitsApproval" :title="tr`Awaiting approval`"
      >{{ tr`Somebody else must approve this plan, either in the Operations tab or by running this command:` }}
      <code>quorate approve {{ plan.id }}</code></Notice
    >
    <AllowOperations
      v-if="asksMode"
      :cluster-ids="[clusterId]"
      :title="tr`This cluster is read-only.`"
      @changed="planning.makePlan()"
    />
    <div v-else-if="plan?.canApply" class="fields">
      <Field :label="tr`Reason`">
        <TextInput
          v-model="reason"
          :maxlength="REASON_CHARACTERS_MAX"
          :placeholder="tr`Optional; recorded in the audit log`"
        />
      </Field>
      <Field v-if="plan.needsConfirmation" :label="tr`Type “${plan.clusterName}” to confirm`">
        <TextInput ref="confirmation" v-model="typedName" mono @enter="apply" />
      </Field>
    </div>
    <div class="buttons">
      <span class="status" :class="{ blocked: plan && !isApplicable && !planning.isPlanning }" role="status">{{
        status
      }}</span>
      <Button v-if="plan?.canApply === false" variant="quiet" @press="emit('settings')">{{
        tr`Operation settings`
      }}</Button>
      <Button @press="emit('close')">{{ tr`Close` }}</Button>
      <Button
        :variant="isApplicable || planning.isPlanning ? 'default' : 'primary'"
        :disabled="!planning.canPlan"
        :busy="planning.isPlanning"
        @press="planning.makePlan()"
        >{{ plan ? tr`Plan again` : tr`Plan` }}</Button
      >
      <Button
        :variant="plan?.risk === 'can-lose-data' ? 'danger' : 'primary'"
        :disabled="!canApply"
        :busy="planning.isApplying"
        aria-keyshortcuts="Control+Enter Meta+Enter"
        @press="apply"
        >{{ tr.context('operate')`Apply` }}</Button
      >
      <KeyHint keys="Mod+Enter" />
    </div>
  </div>
</template>

<style scoped>
.bar {
  display: grid;
  flex: 1;
  gap: var(--space-3);
  min-width: 0;
}
.fields,
.buttons {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  justify-content: flex-end;
  gap: var(--space-2);
}
.fields {
  align-items: flex-end;
  gap: var(--space-3);
}
.fields > *,
.status {
  flex: 1 1 200px;
}
.status {
  color: var(--text-3);
  font-size: var(--text-s);
}
@media (max-width: 640px) {
  .status {
    flex-basis: 100%;
  }
}
.blocked {
  color: var(--state-risk);
  font-weight: var(--weight-medium);
}
</style>
