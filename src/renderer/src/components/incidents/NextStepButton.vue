<script setup lang="ts">
/** The one button that takes a next step. */
import { computed } from 'vue'
import type { AlertState } from '#contract/health'
import type { NextStep } from '#contract/judgement'
import { useOperations } from '../../composables'
import { useAcknowledgement } from '../../composables/incidents/useAcknowledgement'
import { Button } from '../../ui'
import { tr } from '../../ui/i18n'
import HostAccessButton from '../hosts/HostAccessButton.vue'
import AdviceLink from '../operations/AdviceLink.vue'
import VerbButton from '../operations/VerbButton.vue'

/** `primary` fills it, which one button of a page may be. */
const props = defineProps<{ step: NextStep; alerts: readonly AlertState[]; incidentId?: string; primary?: boolean }>()
const [operations, acknowledgement] = [useOperations(), useAcknowledgement()]
const action = computed(() => props.step.action)
const variant = computed(() => (props.primary ? 'primary' : 'default'))
const place = computed(() => ({
  clusterId: props.step.clusterId,
  memberId: props.step.member?.nodeId,
  memberName: props.step.member?.name,
  incidentId: props.incidentId,
  primary: props.primary,
}))
const run = computed(() => (action.value.kind === 'wait' ? operations.runs.get(action.value.runId ?? '') : undefined))
</script>

<template>
  <VerbButton
    v-if="action.kind === 'operation'"
    :key="step.clusterId"
    :cluster-id="step.clusterId"
    :verb-id="action.verb"
    :input="action.input"
    :member="step.member"
    :primary="primary"
  >
    <AdviceLink v-bind="place" :target="step.member ? 'member' : 'topology'" />
  </VerbButton>
  <HostAccessButton
    v-else-if="action.kind === 'open' && action.target === 'host-access'"
    :cluster-id="step.clusterId"
    size="s"
    :variant="variant"
  />
  <AdviceLink v-else-if="action.kind === 'open'" v-bind="place" :target="action.target" />
  <Button
    v-else-if="action.kind === 'acknowledge' && acknowledgement.isPossible(alerts)"
    size="s"
    :variant="variant"
    @press="acknowledgement.sendNow(alerts)"
    >{{ tr`Acknowledge` }}</Button
  >
  <Button v-else-if="run" size="s" :variant="variant" @press="operations.show(run)">{{ tr`Show progress` }}</Button>
</template>
