<script setup lang="ts">
/** A plan, as the user reviews it before applying it. */
import type { Plan } from '#contract/plans'
import { memberNameIn } from '../../composables/operations/runs'
import { tr, translate } from '../../ui/i18n'
import PlanConditions from './PlanConditions.vue'
import PlanImpact from './PlanImpact.vue'
import PlanSettings from './PlanSettings.vue'
import PlanSteps from './PlanSteps.vue'
import PlanSummary from './PlanSummary.vue'

defineProps<{ plan: Plan; waived: readonly string[]; offersSetup?: boolean }>()
const emit = defineEmits<{ waive: [code: string, isWaived: boolean]; changed: [] }>()
</script>

<template>
  <div class="plan">
    <div>
      <PlanSummary :plan="plan" />
      <p v-if="plan.candidate?.why" class="why">
        {{ tr`Why ${memberNameIn(plan, plan.candidate.memberId)}: ${translate(plan.candidate.why)}` }}
      </p>
    </div>
    <PlanSettings :plan="plan" />
    <PlanImpact :plan="plan" :offers-settings="offersSetup">
      <PlanConditions
        :conditions="plan.conditions"
        :waived="waived"
        :cluster-id="offersSetup ? plan.clusterId : undefined"
        @changed="emit('changed')"
        @waive="(code, isWaived) => emit('waive', code, isWaived)"
      />
    </PlanImpact>
    <PlanSteps :plan="plan" />
    <section>
      <h3>{{ tr`How to undo it` }}</h3>
      <p class="undo">{{ translate(plan.undo) }}</p>
    </section>
  </div>
</template>

<style scoped>
.plan {
  display: grid;
  gap: var(--space-3);
  overflow-wrap: anywhere;
}
.undo {
  white-space: pre-line;
}
.why {
  color: var(--text-2);
}
</style>
