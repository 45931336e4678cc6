<script setup lang="ts">
/** The banner of a run that waits for the user's decision. Its buttons open the dialog, which shows the steps first. */
import { useI18n } from 'vue-i18n'
import type { Run } from '../../../../contract/plans'
import { useOperations, useTranslation } from '../../composables'
import { stepsDone } from '../../composables/operations/runs'
import { Button, Notice } from '../../ui'

defineProps<{ run: Run; clusterName: string }>()
const { t } = useI18n()
const translate = useTranslation()
const operations = useOperations()
</script>

<template>
  <Notice
    severity="critical"
    band
    :title="t('operate.unfinished', { title: translate(run.plan.title), cluster: clusterName })"
  >
    {{ t(`operate.outcomes.${run.state}`, { done: stepsDone(run), all: run.steps.length }) }}
    <template v-if="run.state === 'interrupted' && run.pausedSinceMs !== null">{{
      t('operate.pause.warning')
    }}</template>
    <template #actions>
      <Button v-if="run.canContinue" size="s" @press="operations.show(run, 'continue')"
        >{{ t('operate.run.continue') }}…</Button
      >
      <Button v-if="run.canUndo" size="s" @press="operations.show(run, 'undo')">{{ t('operate.run.undo') }}…</Button>
      <Button v-if="!run.canContinue && !run.canUndo" size="s" @press="operations.show(run)">{{
        t('operate.details')
      }}</Button>
    </template>
  </Notice>
</template>
