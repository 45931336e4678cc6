<script setup lang="ts">
/** The outcome of losing a failure domain, as a shape and its name. */
import { useI18n } from 'vue-i18n'
import type { ImpactOutcome } from '../../../../core/observe'
import { StateMark, type StateName } from '../../ui'

const STATES: Readonly<Record<ImpactOutcome, StateName>> = {
  unaffected: 'quorate',
  'keeps-quorum': 'quorate',
  'leader-change': 'at-risk',
  unknown: 'unknown',
  'needs-promotion': 'no-quorum',
  'stops-writes': 'no-quorum',
}
defineProps<{ outcome: ImpactOutcome }>()
const { t } = useI18n()
</script>

<template>
  <span class="outcome"
    ><StateMark bare :state="STATES[outcome]" aria-hidden="true" />{{ t(`hosts.impact.outcomes.${outcome}`) }}</span
  >
</template>

<style scoped>
.outcome {
  display: inline-flex;
  align-items: center;
  gap: 6px;
  white-space: nowrap;
  vertical-align: middle;
}
</style>
