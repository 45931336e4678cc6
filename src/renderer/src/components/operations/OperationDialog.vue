<script setup lang="ts">
/**
 * The one dialog of all verbs: form and plan, then the run. Closing it does not stop the run. Features open it with
 * `useOperations().plan` or `.show`.
 */
import { computed, nextTick, useTemplateRef, watch } from 'vue'
import { useRouter } from 'vue-router'
import { useClusters, useConsole, useFailureFormatter, useOperations, useRequest } from '../../composables'
import type { OperationRequest } from '../../composables/operations/operations'
import { usePlanning } from '../../composables/operations/usePlanning'
import { Button, Dialog, FailureNotice, LoadingState, Notice } from '../../ui'
import { tr, translate } from '../../ui/i18n'
import ApplyBar from './ApplyBar.vue'
import ExplanationNotice from './ExplanationNotice.vue'
import NewReplicaNotice from './NewReplicaNotice.vue'
import PlanDetails from './PlanDetails.vue'
import RepairMethod from './RepairMethod.vue'
import RunActions from './RunActions.vue'
import RunProgress from './RunProgress.vue'
import SetupButtons from './SetupButtons.vue'
import VerbForm from './VerbForm.vue'

const props = defineProps<{ request: OperationRequest }>()
const emit = defineEmits<{ close: [] }>()
const formatFailure = useFailureFormatter()
const router = useRouter()
const client = useConsole()
const clusters = useClusters()
const operations = useOperations()
const { clusterId } = props.request
const content = useTemplateRef<HTMLElement>('content')

// Both are requested, because the page may be showing the past, or another cluster.
const {
  run: loadVerbs,
  value: verbs,
  failure,
} = useRequest((signal) => client.call('operations.verbs', { clusterId }, { signal }))
const { run: loadView, value: view } = useRequest((signal) => client.call('clusters.view', { clusterId }, { signal }))
const verb = computed(() => verbs.value?.find(({ id }) => id === props.request.verb) ?? null)
const planning = usePlanning(props.request, () => verb.value)
const run = computed(() => operations.runs.get(props.request.runId ?? planning.plan?.id ?? '') ?? null)

async function load(): Promise<void> {
  await loadView()
  await loadVerbs()
  await nextTick()
  if (planning.canPlan) await planning.makePlan()
  else content.value?.querySelector<HTMLElement>('input, select')?.focus()
}
if (run.value === null) void load()
watch(
  () => run.value?.plan.id,
  () => {
    content.value?.focus()
    content.value?.parentElement?.scrollTo(0, 0)
  },
  { flush: 'post' },
)

const cluster = computed(() => clusters.byId(clusterId))
const title = computed(() => {
  const name = run.value?.plan.title ?? verb.value?.title
  return [name ? translate(name) : tr`Operate`, cluster.value?.name].filter(Boolean).join(' · ')
})
function openSettings(): void {
  emit('close')
  void router.push({ name: 'cluster-settings', params: { clusterId }, query: { section: 'permissions' } })
}
</script>

<template>
  <Dialog
    :open="true"
    stays
    :width-px="760"
    :title="title"
    :description="verb && !run ? translate(verb.description) : undefined"
    :danger="cluster?.critical === true || planning.plan?.risk === 'can-lose-data'"
    @update:open="emit('close')"
  >
    <div ref="content" class="content" tabindex="-1">
      <RepairMethod
        v-if="verbs && !run && !planning.isApplying"
        :request="request"
        :verbs="verbs"
        :member="planning.draft.member"
      />
      <RunProgress v-if="run" :run="run" @leave="emit('close')" />
      <FailureNotice v-else-if="failure" :words="formatFailure(failure)">
        <template #actions><Button size="s" @press="load">{{ tr`Try again` }}</Button></template>
      </FailureNotice>
      <LoadingState v-else-if="verbs === null" />
      <Notice v-else-if="verb === null" severity="warning">{{
        tr`This operation is not available for this cluster.`
      }}</Notice>
      <SetupButtons
        v-else-if="verb.whyNot"
        v-slot="{ advice }"
        :cluster-id="clusterId"
        :advice="verb.whyNot.advice"
        @changed="load"
      >
        <ExplanationNotice :explanation="{ ...verb.whyNot, ...(advice && { advice }) }" />
      </SetupButtons>
      <template v-else>
        <NewReplicaNotice
          v-if="verb.inputs.address"
          :cluster="cluster ?? { name: clusterId }"
          :draft="planning.draft"
        />
        <VerbForm
          v-model="planning.draft"
          :cluster-id="clusterId"
          :verb-id="verb.id"
          :inputs="verb.inputs"
          :view="view"
          :plan="planning.plan"
          :disabled="planning.isApplying"
          @commit="planning.makePlan()"
        />
        <PlanDetails
          v-if="planning.plan"
          class="plan"
          :class="{ 'q-outdated': !planning.isCurrent }"
          :aria-busy="planning.isPlanning"
          :inert="planning.isApplying"
          :plan="planning.plan"
          :waived="planning.waived"
          offers-setup
          @changed="load"
          @waive="planning.waive"
        />
        <LoadingState v-else-if="planning.isPlanning" :rows="6" />
      </template>
    </div>
    <template #foot>
      <RunActions v-if="run" :run="run" :suggested="request.suggested"
        ><Button @press="emit('close')">{{ tr`Close` }}</Button></RunActions
      >
      <ApplyBar
        v-else-if="verb?.whyNot === null"
        :cluster-id="clusterId"
        :planning="planning"
        @close="emit('close')"
        @settings="openSettings"
      />
      <template v-else>
        <Button v-if="verb" @press="openSettings">{{ tr`Operation settings` }}</Button>
        <Button @press="emit('close')">{{ tr`Close` }}</Button>
      </template>
    </template>
  </Dialog>
</template>

<style scoped>
.content {
  display: grid;
  gap: var(--space-3);
  outline: none;
}
.plan:not(:first-child) {
  padding-top: var(--space-3);
  border-top: 1px solid var(--line);
}
</style>
