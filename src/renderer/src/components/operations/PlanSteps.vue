<script setup lang="ts">
/** The steps of a plan with their commands; with `statuses`, those of its run. */
import { computed } from 'vue'
import { describeActivity, type MemberActivity } from '#contract/member-activity'
import type { Plan, StepStatus } from '#contract/plans'
import { memberNameIn } from '../../composables/operations/runs'
import { Badge } from '../../ui'
import { labelIn, tr, translate } from '../../ui/i18n'
import { PLAN_ON_FAILURE_LABELS } from './labels'
import StatusMark from './StatusMark.vue'
import StepCommands from './StepCommands.vue'

const props = defineProps<{ plan: Plan; statuses?: readonly StepStatus[]; activity?: MemberActivity | undefined }>()
/** In a plan for all members, by step: the member whose steps begin there. */
const headings = computed(() =>
  props.plan.steps.map(({ memberId }, at, steps) =>
    props.plan.input.all &&
    memberId !== null &&
    memberId !== steps.slice(0, at).findLast((step) => step.memberId !== null)?.memberId
      ? memberNameIn(props.plan, memberId)
      : null,
  ),
)
</script>

<template>
  <section class="q-stack tight">
    <h3>{{ tr`Steps` }}</h3>
    <ol>
      <li
        v-for="(step, at) of plan.steps"
        :key="step.id"
        :aria-current="statuses?.[at] === 'sent' ? 'step' : undefined"
      >
        <h4 v-if="headings[at]">{{ headings[at] }}</h4>
        <p v-if="step.isPointOfNoReturn" class="no-return">{{ tr`Point of no return` }}</p>
        <StatusMark v-if="statuses" :status="statuses[at] ?? 'pending'" />
        <span v-else class="number tabular" aria-hidden="true">{{ at + 1 }}</span>
        <div class="q-stack tight">
          <p class="title">
            <span>{{ translate(step.title) }}</span>
            <Badge v-if="step.pausesWrites" tone="risk">{{ tr`Writes pause` }}</Badge>
            <Badge v-if="step.resumesWrites" tone="ok">{{ tr`Writes resume` }}</Badge>
            <Badge v-if="step.onFailure">{{ labelIn(PLAN_ON_FAILURE_LABELS, step.onFailure) }}</Badge>
          </p>
          <p v-if="activity?.step === at" class="activity tabular">{{ translate(describeActivity(activity)) }}</p>
          <StepCommands
            :step="step"
            :can-copy="statuses?.[at] === 'sent'"
            :member="step.memberId === null ? undefined : memberNameIn(plan, step.memberId)"
          />
        </div>
      </li>
    </ol>
  </section>
</template>

<style scoped>
ol {
  display: grid;
  gap: var(--space-2);
}
li {
  display: grid;
  grid-template-columns: 15px minmax(0, 1fr);
  gap: var(--space-1) var(--space-2);
  overflow-wrap: anywhere;
}
li[aria-current] .title {
  font-weight: var(--weight-strong);
}
h4 {
  grid-column: 1 / -1;
  margin: var(--space-2) 0 0;
  border-bottom: 1px solid var(--line);
  font-weight: var(--weight-strong);
}
.number {
  color: var(--text-3);
  text-align: center;
  white-space: nowrap;
}
.activity {
  color: var(--text-2);
}
.title {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 0 var(--space-2);
}
.no-return {
  display: flex;
  grid-column: 1 / -1;
  align-items: center;
  gap: var(--space-2);
  color: var(--state-risk);
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
.no-return::after {
  flex: 1;
  border-top: 1px dashed;
  content: '';
}
</style>
