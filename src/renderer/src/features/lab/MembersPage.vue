<script setup lang="ts">
/** The settings of a managed cluster's members: their processes, and the options that they run with. */
import { computed, ref } from 'vue'
import { useRoute } from 'vue-router'
import { SlidersHorizontal } from 'lucide-vue-next'
import { isOperationInProgress } from '#contract/managed-change'
import { useClusters, useCommands, useFailureFormatter, useTime } from '../../composables'
import { useDrawing } from '../../composables/drawing/useDrawing'
import { useManagedCluster } from '../../composables/managed/useManagedCluster'
import { Button, EmptyState, FailureNotice, LoadingState, Notice, Panel } from '../../ui'
import { tr } from '../../ui/i18n'
import NodeList from './NodeList.vue'
import OperationProgress from './OperationProgress.vue'
import OptionsDialog from './OptionsDialog.vue'
import OptionsPanel from './OptionsPanel.vue'

const props = defineProps<{ clusterId: string }>()
const [time, clusters, describeFailure] = [useTime(), useClusters(), useFailureFormatter()]
const managed = useManagedCluster(props.clusterId)
const { state, failure, busy, canAct, faults, processes } = managed
const { nodes } = useDrawing(
  () => props.clusterId,
  () => processes.value,
)
const info = computed(() => clusters.byId(props.clusterId))
const byzantineIds = computed(
  () => new Set(faults.value.flatMap(({ fault }) => (fault.kind === 'lying' ? [fault.nodeId] : []))),
)

// Tuning advice links here with its timeout.
const advisedMs = Number(useRoute().query['election-timeout'])
const advised = ref(advisedMs > 0 ? { electionTimeoutMs: advisedMs } : undefined)
const dialogMode = ref<'change' | 'goOn' | null>(advised.value ? 'change' : null)
const canChange = computed(
  () =>
    canAct.value &&
    (state.value?.phase === 'running' || state.value?.phase === 'stopped') &&
    !isOperationInProgress(state.value.operation),
)

useCommands(() =>
  canChange.value
    ? [
        {
          id: 'lab.options',
          text: `${tr`Options`}: ${tr`Change…`}`,
          group: info.value?.name ?? '',
          run: () => void (dialogMode.value = 'change'),
        },
      ]
    : [],
)
</script>

<template>
  <div class="q-page">
    <EmptyState v-if="!managed.isManaged.value" :title="tr`Only a managed cluster has these settings`" />
    <FailureNotice v-else-if="failure" :words="describeFailure(failure)" :title="tr`The cluster is unreachable`" />
    <LoadingState v-else-if="!state" />
    <template v-if="state">
      <template v-if="time.isLive">
        <OperationProgress :state="state" :disabled="!canAct" :busy="busy.has('cancel')" @cancel="managed.cancel" />
        <Panel :heading="tr`Processes`" flush>
          <NodeList
            :nodes="state.nodes"
            :drawn="nodes"
            :busy="busy"
            :disabled="!canAct"
            :liars="byzantineIds"
            @act="managed.node"
          />
        </Panel>
      </template>
      <Notice v-else>{{ tr`You are viewing history. Return to the live view to list or change processes.` }}</Notice>
      <Panel :heading="tr`Member configuration`" flush>
        <template v-if="state.options" #tools>
          <Button size="s" :disabled="!canChange" @press="dialogMode = 'change'"
            ><template #icon><SlidersHorizontal :size="13" aria-hidden="true" /></template>{{ tr`Change…` }}</Button
          >
        </template>
        <OptionsPanel :state="state" :is-live="time.isLive" :disabled="!canAct" @go-on="dialogMode = 'goOn'" />
      </Panel>
      <OptionsDialog
        v-model="dialogMode"
        :sandbox="managed"
        :state="state"
        :cluster="info?.name ?? ''"
        :critical="info?.critical ?? false"
        :preset="advised"
        @update:model-value="advised = undefined"
      />
    </template>
  </div>
</template>
