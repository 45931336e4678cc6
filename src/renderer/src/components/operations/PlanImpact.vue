<script setup lang="ts">
/** What a plan costs: write pause, data loss, fault tolerance and the next failover. The slot precedes its warnings. */
import { pauseRollsBack, type Plan } from '#contract/plans'
import { recommendedBy } from '#core/base'
import { useFormat } from '../../composables'
import { Notice } from '../../ui'
import { labelIn, tr, translate } from '../../ui/i18n'
import ApplySettingsButton from './ApplySettingsButton.vue'
import { PLAN_PHASE_LABELS } from './labels'
import PlanFailover from './PlanFailover.vue'

defineProps<{ plan: Plan; offersSettings?: boolean }>()
const PHASES = ['now', 'during', 'after'] as const
const format = useFormat()
</script>

<template>
  <PlanFailover :plan="plan" />
  <dl class="impact">
    <div>
      <dt>{{ tr`Write pause` }}</dt>
      <dd v-if="plan.pause">
        <b>{{ tr`About ${format.exact(plan.pause.expectedMs)}` }}</b>
        <small v-if="pauseRollsBack(plan)">{{
          tr`Rolls back after ${format.exact(plan.pause.budgetMs)}, provided the console is still connected`
        }}</small>
        <small v-else>{{ tr`The console cannot roll this pause back` }}</small>
      </dd>
      <dd v-else><b>{{ tr.context('operate')`None` }}</b></dd>
    </div>
    <div>
      <dt>{{ tr`Data loss` }}</dt>
      <dd><b :class="{ lost: plan.loss }">{{ plan.loss ? tr`Possible` : tr.context('operate')`None` }}</b></dd>
    </div>
    <div>
      <dt>{{ tr`Failures tolerated` }}</dt>
      <dd class="phases">
        <span v-for="phase of PHASES" :key="phase">
          <b :class="{ risk: (plan.tolerates[phase] ?? 1) <= 0 }">{{ plan.tolerates[phase] ?? tr`Unknown` }}</b>
          <small>{{ labelIn(PLAN_PHASE_LABELS, phase) }}</small>
        </span>
      </dd>
    </div>
  </dl>
  <Notice v-if="plan.loss" severity="critical" :title="tr`May be lost:`">{{ translate(plan.loss) }}</Notice>
  <slot />
  <Notice v-if="plan.warnings.length > 0" severity="warning">
    <ul class="warnings" :aria-label="tr`Warnings`">
      <li v-for="warning of plan.warnings" :key="warning.en">
        {{ translate(warning) }}
        <p v-if="offersSettings && recommendedBy(warning).length > 0">
          <ApplySettingsButton :cluster-id="plan.clusterId" :settings="recommendedBy(warning)" />
        </p>
      </li>
    </ul>
  </Notice>
</template>

<style scoped>
.impact {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(180px, 1fr));
  gap: var(--space-2) var(--space-4);
  padding: var(--space-2) var(--space-3);
  border: 1px solid var(--line);
  border-radius: var(--radius-m);
  background: var(--surface-1);
}
dt {
  color: var(--text-2);
  font-size: var(--text-s);
}
b {
  display: block;
  font-size: var(--text-l);
  font-weight: var(--weight-medium);
  font-variant-numeric: tabular-nums;
}
.phases {
  display: flex;
  gap: var(--space-5);
}
.lost {
  color: var(--state-lost);
}
.risk {
  color: var(--state-risk);
}
.warnings {
  display: grid;
  gap: var(--space-1);
}
</style>
