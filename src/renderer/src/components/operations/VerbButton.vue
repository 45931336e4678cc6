<script setup lang="ts">
/** A button that opens the plan of an advised verb. Its slot stands in if this user has no such verb. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { NamedMember } from '#contract/judgement'
import { isDecision, type VerbInput } from '#contract/plans'
import { useAccess, useMoments, useOperations, useTranslation } from '../../composables'
import { isRepairVerb } from '../../composables/operations/useRepair'
import { useVerbs } from '../../composables/operations/useVerbs'
import { Button } from '../../ui'
import BlockerButtons from '../sessions/BlockerButtons.vue'

const props = defineProps<{
  clusterId: string
  verbId: string
  input: VerbInput
  member: NamedMember | null
  primary: boolean
}>()
const { t } = useI18n()
const [access, translate, operations] = [useAccess(), useTranslation(), useOperations()]
const [verbs, summary] = [useVerbs(props.clusterId), useMoments().summaryOf(props.clusterId)]
const verb = computed(() => verbs.value.find(({ id }) => id === props.verbId))
/** Sessions come and go, so the member is asked for its blocker. */
const blockedId = computed(() =>
  verb.value?.inputs.session ? (props.member?.nodeId ?? summary.value?.leaderId) : null,
)
const button = computed(() => {
  if (!verb.value) return null
  const { id, title, inputs, risk } = verb.value
  const subject = (inputs.slot ? props.input.slot : inputs.member && props.input.member && props.member?.name) ?? ''
  const action = isRepairVerb(id) && id !== 'start' ? t('operate.repair.title') : translate(title)
  const key = id === 'confirm-primary' ? 'operate.confirmPrimary' : 'operate.declareLost'
  const named = isDecision(id) ? t(key, { name: subject }) : `${action} ${subject}`
  // A rejoin first saves what it overwrites.
  const [filled, outlined] =
    risk === 'can-lose-data' && id !== 'rejoin'
      ? (['destructive', 'danger'] as const)
      : (['primary', 'default'] as const)
  return { text: `${subject ? named : action}…`, variant: props.primary ? filled : outlined }
})
</script>

<template>
  <BlockerButtons v-if="blockedId" :key="blockedId" :cluster-id="clusterId" :node-id="blockedId" :primary="primary" />
  <Button v-else-if="button" size="s" :variant="button.variant" @press="operations.plan(clusterId, verbId, input)">{{
    button.text
  }}</Button>
  <slot v-else-if="verbs.length > 0 || !access.can('operate', clusterId)" />
</template>
