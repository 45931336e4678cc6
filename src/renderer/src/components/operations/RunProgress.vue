<script setup lang="ts">
/** A run: its state, write pause, results and steps. */
import { computed } from 'vue'
import { activityOfRun } from '#contract/activity-periods'
import { personOf } from '#contract/approvals'
import { failedStepQuery } from '#contract/logs'
import { isRunning, needsDecision, type Run } from '#contract/plans'
import { formatBytes } from '#core/observe'
import { useConnection, useFormat } from '../../composables'
import { RUN_STATE_LABELS } from '../../composables/labels/operations'
import { RUN_TONES, stepsDone } from '../../composables/operations/runs'
import { Badge, Notice, Progress } from '../../ui'
import { labelIn, tr, translate } from '../../ui/i18n'
import RelatedActivity from '../activity/RelatedActivity.vue'
import ExplanationNotice from './ExplanationNotice.vue'
import FailureLog from './FailureLog.vue'
import { OPERATE_RECOVERY_LABELS, runOutcomeLabels } from './labels'
import PlanConditions from './PlanConditions.vue'
import PlanImpact from './PlanImpact.vue'
import PlanSettings from './PlanSettings.vue'
import PlanSteps from './PlanSteps.vue'
import PlanSummary from './PlanSummary.vue'
import RunCheck from './RunCheck.vue'
import WritePause from './WritePause.vue'

const props = defineProps<{ run: Run }>()
defineEmits<{ leave: [] }>()
const format = useFormat()
const connection = useConnection()
/** The run may have ended or been interrupted since its last update. */
const isStale = computed(() => isRunning(props.run) && connection.state !== 'connected')
const plan = computed(() => props.run.plan)
const logQuery = computed(() => failedStepQuery(props.run))
const copied = computed(() => {
  const { bytes = 0, totalBytes = 0 } = props.run.copied ?? {}
  return tr`Copied ${formatBytes(bytes)} of about ${formatBytes(totalBytes)}`
})
const facts = computed(() => {
  const { operator, startedAtMs, endedAtMs, reason } = props.run
  return [
    tr`Started by ${personOf(operator)} at ${format.value.when(startedAtMs)}`,
    endedAtMs !== null && tr`took ${format.value.span(endedAtMs - startedAtMs)}`,
    reason !== null && tr`reason: ${reason}`,
    `ID ${plan.value.id}`,
  ]
    .filter(Boolean)
    .join(' · ')
})
</script>

<template>
  <div class="run">
    <div class="q-stack tight">
      <PlanSummary :plan="plan" />
      <p v-if="isStale" class="state" role="status">
        <Badge tone="unknown">{{ tr`Unknown` }}</Badge>
        {{ tr`The connection to the console was lost. The steps show their last known state.` }}
      </p>
      <p v-else class="state" role="status">
        <Badge :tone="RUN_TONES[run.state]">{{ labelIn(RUN_STATE_LABELS, run.state) }}</Badge>
        {{ labelIn(runOutcomeLabels({ done: stepsDone(run), all: plan.steps.length }), run.state) }}
      </p>
    </div>
    <ExplanationNotice
      v-if="run.failure"
      :explanation="run.failure"
      :severity="needsDecision(run) ? 'critical' : 'warning'"
    />
    <FailureLog v-if="logQuery" :key="logQuery.untilMs" :query="logQuery" />
    <Notice v-if="run.recovery && !isRunning(run)">{{
      run.isWatched
        ? labelIn(OPERATE_RECOVERY_LABELS, run.recovery)
        : tr`This console is not watching the operation, because it is not currently allowed to operate the cluster.`
    }}</Notice>
    <Notice v-for="result of run.results" :key="result.en">{{ translate(result) }}</Notice>
    <RunCheck v-if="run.check" :check="run.check" />
    <RelatedActivity :key="plan.id" :subject-at="(nowMs) => activityOfRun(run, nowMs)" @leave="$emit('leave')" />
    <WritePause
      v-if="plan.pause && ((isRunning(run) && !isStale) || (run.pausedSinceMs ?? run.pausedForMs) !== null)"
      :run="run"
      :is-observed="isRunning(run) && !isStale"
      :budget-ms="plan.pause.budgetMs"
    />
    <div v-if="run.copied && !isStale" class="q-stack tight">
      <p class="tabular">{{ copied }}</p>
      <Progress :label="copied" :value="run.copied.bytes" :max="run.copied.totalBytes" />
    </div>
    <PlanSteps :plan="plan" :statuses="run.steps" :activity="isStale ? undefined : run.activity" />
    <section v-if="run.state === 'done'">
      <h3>{{ tr`How to undo it` }}</h3>
      <p>{{ translate(plan.undo) }}</p>
    </section>
    <details>
      <summary>{{ tr`Impact and conditions as planned` }}</summary>
      <div class="run planned">
        <PlanSettings :plan="plan" />
        <PlanImpact :plan="plan" />
        <PlanConditions :conditions="plan.conditions" />
      </div>
    </details>
    <p class="faint">{{ facts }}</p>
  </div>
</template>

<style scoped>
.run {
  display: grid;
  gap: var(--space-3);
  overflow-wrap: anywhere;
}
.state {
  display: flex;
  align-items: baseline;
  gap: var(--space-2);
}
summary {
  width: fit-content;
  color: var(--text-2);
}
.planned {
  margin-top: var(--space-2);
}
</style>
