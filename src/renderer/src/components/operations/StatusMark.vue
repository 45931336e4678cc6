<script setup lang="ts">
/** The status of a condition or a step, as a shape with an accessible name. */
import { Circle, CircleCheck, CircleEllipsis, CircleHelp, CircleMinus, CircleX, Undo2 } from 'lucide-vue-next'
import type { ConditionStatus, StepStatus } from '#contract/plans'
import { labelIn } from '../../ui/i18n'
import { STATUS_LABELS } from './labels'

defineProps<{ status: ConditionStatus | StepStatus | 'waived' }>()
const ICONS = {
  met: CircleCheck,
  'not-met': CircleX,
  unknown: CircleHelp,
  waived: CircleMinus,
  pending: Circle,
  sent: CircleEllipsis,
  done: CircleCheck,
  failed: CircleX,
  undone: Undo2,
} as const
</script>

<template>
  <component
    :is="ICONS[status]"
    class="mark"
    :class="status"
    :size="15"
    role="img"
    aria-hidden="false"
    :aria-label="labelIn(STATUS_LABELS, status)"
  />
</template>

<style scoped>
.mark {
  margin-top: 2px;
  color: var(--text-3);
}
.met,
.done {
  color: var(--state-ok);
}
.not-met,
.failed {
  color: var(--state-lost);
}
.unknown,
.undone {
  color: var(--state-risk);
}
.sent {
  color: var(--accent);
}
</style>
