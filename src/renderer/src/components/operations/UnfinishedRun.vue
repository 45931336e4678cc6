<script setup lang="ts">
/** The banner of a run that waits for the user's decision. Its buttons open the dialog, which shows the steps first. */
import { computed } from 'vue'
import type { Run } from '#contract/plans'
import { useAccess, useOperations } from '../../composables'
import { stepsDone } from '../../composables/operations/runs'
import { Button, Notice } from '../../ui'
import { labelIn, tr, translate } from '../../ui/i18n'
import { OPERATE_RECOVERY_LABELS, runOutcomeLabels } from './labels'

const props = defineProps<{ run: Run; clusterName: string }>()
const access = useAccess()
const operations = useOperations()
const isAllowed = computed(() => access.can('operate', props.run.plan.clusterId))
</script>

<template>
  <Notice severity="critical" band :title="tr`${clusterName}: “${translate(run.plan.title)}” is unfinished.`">
    {{ labelIn(runOutcomeLabels({ done: stepsDone(run), all: run.steps.length }), run.state) }}
    <template v-if="run.state === 'interrupted' && run.pausedSinceMs !== null">{{
      tr`Writes may still be paused.`
    }}</template>
    {{
      run.recovery &&
      (run.isWatched
        ? labelIn(OPERATE_RECOVERY_LABELS, run.recovery)
        : tr`This console is not watching the operation, because it is not currently allowed to operate the cluster.`)
    }}
    <template #actions>
      <Button v-if="isAllowed && run.canContinue" size="s" @press="operations.show(run, 'continue')"
        >{{ tr`Continue` }}…</Button
      >
      <Button v-if="isAllowed && run.canUndo" size="s" @press="operations.show(run, 'undo')">{{ tr`Undo` }}…</Button>
      <Button v-if="!isAllowed || (!run.canContinue && !run.canUndo)" size="s" @press="operations.show(run)">{{
        tr`Details`
      }}</Button>
    </template>
  </Notice>
</template>
