<script setup lang="ts">
/** The buttons that follow the advice of an incident or alert: the plans that its rules name, or else a place. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { AlertState } from '#contract/health'
import { useAccess, useEngines, useOperations } from '../../composables'
import { adviceByCluster, advisedPlace, memberNameOf } from '../../composables/operations/advice'
import { Button } from '../../ui'
import AdviceButtons from './AdviceButtons.vue'
import AdviceLink from './AdviceLink.vue'

/** `advice` is the message key of the advice that is shown. */
const props = defineProps<{
  clusterId: string
  advice: string
  alerts: readonly AlertState[]
  formerPrimaryIds?: readonly (string | null)[] | undefined
  primary?: boolean
}>()
const { t } = useI18n()
const [access, engines, operations] = [useAccess(), useEngines(), useOperations()]
const rules = computed(() => engines.value.flatMap((engine) => engine.rules))
const operable = computed(() => props.alerts.filter(({ clusterId }) => access.can('operate', clusterId)))
const plans = computed(() => adviceByCluster(operable.value, rules.value, props.formerPrimaryIds))
const damaged = computed(() => operable.value.filter(({ code }) => code === 'member-damaged'))
const link = computed(() => ({
  ...advisedPlace(props, rules.value),
  clusterId: props.clusterId,
  primary: props.primary && damaged.value.length === 0,
}))
/** The plan for a side effect must not outrank the advice about the cause. */
const isPlanAdvised = computed(() =>
  plans.value.get(props.clusterId)?.some(({ alert }) => alert.advice === props.advice),
)
</script>

<template>
  <Button
    v-for="(alert, at) of damaged"
    :key="alert.id"
    size="s"
    :variant="primary && at === 0 ? 'primary' : 'default'"
    @press="operations.plan(alert.clusterId, 'rebuild', { member: alert.nodeId ?? '' })"
    >{{ damaged.length > 1 ? `${memberNameOf(alert)}: ` : '' }}{{ t('lab.members.rebuild') }}</Button
  >
  <AdviceLink v-if="!isPlanAdvised" v-bind="link" />
  <AdviceButtons
    v-for="[id, own] of plans"
    :key="id"
    :cluster-id="id"
    :advice="own"
    :primary-advice="link.primary && id === clusterId ? advice : undefined"
  >
    <AdviceLink v-if="isPlanAdvised && id === clusterId" v-bind="link" />
  </AdviceButtons>
</template>
