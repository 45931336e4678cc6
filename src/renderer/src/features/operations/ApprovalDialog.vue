<script setup lang="ts">
/** Shows what an approval covers. Somebody else approves it here, and an approved plan can be applied. */
import { computed, ref } from 'vue'
import { isSamePerson, personOf, type Approval } from '#contract/approvals'
import { useAccess, useConsole, useFailureFormatter, useFormat, useOperations, useRequest } from '../../composables'
import { PREFLIGHT } from '../../composables/operations/usePlanning'
import ExplanationNotice from '../../components/operations/ExplanationNotice.vue'
import PlanDetails from '../../components/operations/PlanDetails.vue'
import { Button, Dialog, FailureNotice, Field, LoadingState, Notice, TextInput } from '../../ui'
import { tr, translate } from '../../ui/i18n'

const props = defineProps<{ approval: Approval }>()
const emit = defineEmits<{ close: [] }>()
const [access, client, operations] = [useAccess(), useConsole(), useOperations()]
const [format, formatFailure] = [useFormat(), useFailureFormatter()]
const { id, clusterId, author, digest } = props.approval

const loading = useRequest((signal) => client.call('operations.get', { id }, { signal, ...PREFLIGHT }))
if (digest === null) void loading.run()
const plan = computed(() => loading.value.value?.plan)
const waived = computed(() => plan.value?.conditions.flatMap(({ code, isWaived }) => (isWaived ? [code] : [])) ?? [])
const isAllowed = computed(() => access.can(props.approval.access, clusterId))
const isOwn = computed(() => isSamePerson(author, access.identity?.name ?? ''))
const approving = useRequest(() => client.call('approvals.approve', { id, clusterId }))

const typedName = ref('')
const isConfirmed = computed(() => !plan.value?.needsConfirmation || typedName.value.trim() === plan.value.clusterName)
const applying = useRequest(async () => {
  const store = operations.expectRuns()
  const confirm = typedName.value.trim()
  const result = await client.call('operations.apply', { id, ...(confirm !== '' && { confirm }) }, PREFLIGHT)
  if (result.ok && 'run' in result.value) {
    store([result.value.run])
    emit('close')
    operations.show(result.value.run)
  }
  return result
})
const refusal = computed(() => {
  const answer = applying.value.value
  return answer && 'refusal' in answer ? answer.refusal : null
})
const failure = computed(() => loading.failure.value ?? approving.failure.value ?? applying.failure.value)
</script>

<template>
  <Dialog
    :open="true"
    :width-px="760"
    :title="`${tr`Requests for approval`} · ${id}`"
    :description="tr`Requested by ${personOf(author)}, valid until ${format.clock(approval.expiresAtMs)}`"
    @update:open="emit('close')"
  >
    <fieldset v-if="plan" disabled><PlanDetails :plan="plan" :waived="waived" /></fieldset>
    <LoadingState v-else-if="loading.busy.value" :rows="6" />
    <code v-else>{{ translate(approval.summary) }}</code>
    <template #foot>
      <div class="q-stack q-grow">
        <FailureNotice v-if="failure" :words="formatFailure(failure)" />
        <ExplanationNotice v-if="refusal" :explanation="refusal" />
        <Notice v-if="approval.approvedBy">
          {{ tr`Approved by ${personOf(approval.approvedBy)}` }}
          <template v-if="digest !== null" #detail>{{
            tr`${personOf(author)} can now retry this change. The approval is valid for one use.`
          }}</template>
        </Notice>
        <Notice v-else-if="isOwn">{{ tr`Someone else must approve your request.` }}</Notice>
        <Field
          v-if="approval.approvedBy && isAllowed && plan?.needsConfirmation"
          :label="tr`Type “${plan.clusterName}” to confirm`"
          ><TextInput v-model="typedName" mono @enter="isConfirmed && !applying.busy.value && applying.run()"
        /></Field>
        <div class="q-row end">
          <Button @press="emit('close')">{{ tr`Close` }}</Button>
          <Button
            v-if="isAllowed && !approval.approvedBy"
            variant="primary"
            :disabled="isOwn || (digest === null && !plan)"
            :busy="approving.busy.value"
            @press="approving.run()"
            >{{ tr`Approve` }}</Button
          >
          <Button
            v-else-if="isAllowed && plan"
            :variant="plan.risk === 'can-lose-data' ? 'danger' : 'primary'"
            :disabled="!isConfirmed"
            :busy="applying.busy.value"
            @press="applying.run()"
            >{{ tr.context('operate')`Apply` }}</Button
          >
        </div>
      </div>
    </template>
  </Dialog>
</template>
