<script setup lang="ts">
/** The banner of a run that waits for the user's decision. Its buttons open the dialog, which shows the steps first. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Run } from '#contract/plans'
import { useAccess, useOperations, useTranslation } from '../../composables'
import { stepsDone } from '../../composables/operations/runs'
import { Button, Notice } from '../../ui'

const props = defineProps<{ run: Run; clusterName: string }>()
const access = useAccess()
const { t } = useI18n()
const translate = useTranslation()
const operations = useOperations()
const isAllowed = computed(() => access.can('operate', props.run.plan.clusterId))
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
    {{ run.recovery && t(`operate.recovery.${run.isWatched ? run.recovery : 'none'}`) }}
    <template #actions>
      <Button v-if="isAllowed && run.canContinue" size="s" @press="operations.show(run, 'continue')"
        >{{ t('operate.run.continue') }}…</Button
      >
      <Button v-if="isAllowed && run.canUndo" size="s" @press="operations.show(run, 'undo')"
        >{{ t('operate.run.undo') }}…</Button
      >
      <Button v-if="!isAllowed || (!run.canContinue && !run.canUndo)" size="s" @press="operations.show(run)">{{
        t('operate.details')
      }}</Button>
    </template>
  </Notice>
</template>
