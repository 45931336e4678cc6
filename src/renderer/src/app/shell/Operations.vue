<script setup lang="ts">
/** Hosts the operation dialog, and announces the end of a run that the dialog does not show. */
import { computed, defineAsyncComponent, watch } from 'vue'
import { isRunning } from '#contract/plans'
import { useKeys, useOperations, useToasts } from '../../composables'
import { RUN_STATE_LABELS } from '../../composables/labels/operations'
import { labelIn, tr, translate } from '../../ui/i18n'

const OperationDialog = defineAsyncComponent(() => import('../../components/operations/OperationDialog.vue'))
const operations = useOperations()
const toasts = useToasts()
useKeys(
  () => tr`Window`,
  () => [{ keys: 'Mod+Enter', text: tr`Apply the open plan`, shownOnly: true, run: () => undefined }],
)

const runningIds = computed(() => [...operations.runs.values()].filter(isRunning).map(({ plan }) => plan.id))
watch(runningIds, (_ids, before) => {
  for (const run of before.flatMap((id) => operations.runs.get(id) ?? [])) {
    if (isRunning(run) || operations.dialog?.clusterId === run.plan.clusterId) continue
    toasts.show(
      [translate(run.plan.title), run.plan.clusterName, labelIn(RUN_STATE_LABELS, run.state)].join(' · '),
      run.failure ? translate(run.failure.message) : undefined,
      run.state === 'done' ? 'info' : 'warning',
    )
  }
})
</script>

<template>
  <OperationDialog
    v-if="operations.dialog"
    :key="JSON.stringify(operations.dialog)"
    :request="operations.dialog"
    @close="operations.dialog = null"
  />
</template>
