<script setup lang="ts">
/** The lab of a managed cluster: inject faults on the left, and see their impact on the right. */
import { computed, ref } from 'vue'
import { FlaskConicalOff, HeartPulse } from 'lucide-vue-next'
import { isOperationInProgress } from '#contract/managed-change'
import {
  useClusters,
  useCommands,
  useDerivation,
  useFailureFormatter,
  useIncidents,
  useOperations,
  useTime,
} from '../../composables'
import { drawingLinks, drawingNodes } from '../../composables/drawing/drawing'
import { MEMBER_ACTION_LABELS } from '../../composables/labels/managed'
import { actionsFor, isDestructive } from '../../composables/managed/actions'
import { useManagedCluster } from '../../composables/managed/useManagedCluster'
import { Button, EmptyState, FailureNotice, LoadingState, Notice, Segmented } from '../../ui'
import FaultList from './FaultList.vue'
import LabDrawing from './LabDrawing.vue'
import ByzantineFaultList from './ByzantineFaultList.vue'
import LinkForm from './LinkForm.vue'
import LoadButton from './LoadButton.vue'
import LoadMeters from './LoadMeters.vue'
import MemberStrip from './MemberStrip.vue'
import OperationProgress from './OperationProgress.vue'
import PartitionEditor from './PartitionEditor.vue'
import TestToolbar from './consistency-test/TestToolbar.vue'
import ConsistencyTestTab from './consistency-test/ConsistencyTestTab.vue'
import { useConsistencyTest } from './consistency-test/useConsistencyTest'
import { faultRows } from './faults'
import { linkFaultOf } from './model'
import { useLoad } from './useLoad'
import { useStable } from '../../composables/moments/useStable'
import { labelIn, locale, tr } from '../../ui/i18n'
import { COCKPIT_VIEW_LABELS } from './labels'

const VIEWS = ['cockpit', 'links', 'probe'] as const
const props = defineProps<{ clusterId: string }>()
const operations = useOperations()
const time = useTime()
const describeFailure = useFailureFormatter()
const clusters = useClusters()
const incidents = useIncidents()
const derivation = useDerivation(() => props.clusterId)
const managed = useManagedCluster(props.clusterId)
const load = useLoad(props.clusterId)
const consistencyTest = useConsistencyTest(props.clusterId, managed.state)

const view = ref<(typeof VIEWS)[number]>('cockpit')
const views = computed(() => VIEWS.map((value) => ({ value, text: labelIn(COCKPIT_VIEW_LABELS, value) })))
const info = computed(() => clusters.byId(props.clusterId))
const phase = computed(() => managed.state.value?.phase ?? null)
const isReadOnly = computed(() => !managed.canAct.value)
const notRunning = computed(() => isReadOnly.value || phase.value !== 'running')
const links = computed(() =>
  derivation.value ? drawingLinks(derivation.value, managed.faults.value, locale.value) : [],
)
const nodes = useStable(() => drawingNodes(derivation.value?.topology.nodes ?? [], managed.processes.value))
const members = useStable(() =>
  (derivation.value?.topology.nodes ?? []).map(({ id, name, voter, reachability }) => ({
    id,
    name,
    voter,
    answers: reachability === 'ok',
  })),
)
const outdated = computed(() =>
  managed.state.value?.nodes.flatMap(({ nodeId, isOutdated }) => (isOutdated ? [nodeId] : [])).join(', '),
)
const rows = computed(() => faultRows(incidents.partsOf(props.clusterId), managed.faults.value, time.viewMs))

const targetLink = ref<{ readonly from: string; readonly to: string } | null>(null)
const proposal = ref<readonly (readonly string[])[] | null>(null)
function onSelectLink(from: string, to: string): void {
  targetLink.value = { from, to }
  view.value = 'links'
}
function onSplit(groups: readonly (readonly string[])[]): void {
  proposal.value = groups
  void managed.addFault({ kind: 'partition', groups: groups.map((group) => [...group]) })
}

useCommands(
  computed(() => {
    const group = info.value?.name ?? ''
    if (isReadOnly.value) return []
    return [
      ...(managed.faults.value.length > 0
        ? [{ id: 'lab.heal', text: tr`Heal all`, group, run: () => void managed.healAll() }]
        : []),
      ...(notRunning.value
        ? []
        : [
            {
              id: 'lab.load',
              text: load.isRunning.value ? tr`Stop the load` : tr`Start the load`,
              group,
              run: () => void (load.isRunning.value ? load.stop() : load.start()),
            },
          ]),
      ...(managed.state.value?.nodes ?? []).flatMap((node) =>
        actionsFor(node.state).map((action) => ({
          id: `lab.${action}.${node.nodeId}`,
          text: `${labelIn(MEMBER_ACTION_LABELS, action)} ${node.nodeId}`,
          group,
          danger: isDestructive(action),
          run: () => void managed.node(node.nodeId, action),
        })),
      ),
    ]
  }),
)
</script>

<template>
  <EmptyState
    v-if="info && !managed.isManaged.value"
    :icon="FlaskConicalOff"
    :title="tr`The Lab is only available for managed clusters`"
    :text="tr`Faults are never injected into attached clusters. Start a local cluster to break one safely.`"
  />
  <LoadingState v-else-if="managed.state.value === null && !managed.failure.value" class="pad" />
  <div v-else class="page">
    <FailureNotice
      v-if="managed.failure.value"
      :words="describeFailure(managed.failure.value)"
      :title="tr`The cluster is unreachable`"
    />
    <div class="q-row">
      <Segmented v-model="view" class="views" :label="tr`Lab section`" :options="views" />
      <TestToolbar v-if="time.isLive && view === 'probe'" :probe="consistencyTest" :disabled="notRunning" />
      <template v-else-if="time.isLive">
        <LoadButton :load="load" :disabled="notRunning" />
        <Button
          :disabled="isReadOnly || managed.faults.value.length === 0"
          :busy="managed.busy.value.has('healAll')"
          @press="managed.healAll"
          ><template #icon><HeartPulse :size="13" aria-hidden="true" /></template>{{ tr`Heal all` }}</Button
        >
      </template>
    </div>
    <Notice v-if="outdated && time.isLive && !isOperationInProgress(managed.state.value?.operation ?? null)">
      {{
        tr`An older version of Quorate started ${outdated}. Upgrading will restart the outdated members one at a time, the leader last.`
      }}
      <template #actions
        ><Button size="s" :disabled="notRunning" @press="operations.plan(clusterId, 'upgrade')">{{
          tr`Upgrade…`
        }}</Button></template
      >
    </Notice>
    <OperationProgress
      v-if="time.isLive && managed.state.value"
      :state="managed.state.value"
      :disabled="isReadOnly"
      :busy="managed.busy.value.has('cancel')"
      @cancel="managed.cancel"
    />
    <ConsistencyTestTab v-if="view === 'probe'" :probe="consistencyTest" @moment="view = 'cockpit'" />
    <div v-else class="cockpit">
      <section class="bench" :aria-label="tr`Diagram`">
        <LabDrawing
          v-if="nodes.length"
          :sandbox="managed"
          :nodes="nodes"
          :links="links"
          :aim="view === 'links' ? targetLink : null"
          :disabled="notRunning"
          @aim="onSelectLink"
          @split="onSplit"
        />
        <EmptyState
          v-else
          :title="tr`No member has responded yet`"
          :text="tr`Members appear here as soon as one of them responds.`"
        />
        <div v-if="view === 'links' && time.isLive" class="below forms">
          <section :aria-label="tr`Link fault`">
            <h2>{{ tr`Link fault` }}</h2>
            <LinkForm
              :members="members"
              :aim="targetLink"
              :disabled="notRunning"
              :busy="managed.busy.value.has('addFault')"
              @apply="managed.addFault(linkFaultOf($event))"
            />
          </section>
          <section :aria-label="tr`Partition`">
            <h2>{{ tr`Partition` }}</h2>
            <PartitionEditor
              :members="members"
              :needed="
                derivation?.store?.write ??
                (derivation?.configuration?.group ?? derivation)?.margin.needed ??
                members.length
              "
              :holders="derivation?.configuration?.members"
              :proposal="proposal"
              :disabled="notRunning"
              :busy="managed.busy.value.has('addFault')"
              @apply="managed.addFault"
            />
          </section>
        </div>
        <div v-else class="below">
          <p v-if="derivation?.shards" class="faint roles">
            {{
              tr`The roles and terms shown belong to the configuration group. The Shards page shows the other groups.`
            }}
          </p>
          <MemberStrip :sandbox="managed" :nodes="nodes" />
          <ByzantineFaultList
            v-if="managed.toleratesByzantine.value && time.isLive"
            :members="members"
            :faults="managed.faults.value"
            :busy="managed.busy.value"
            :proven="managed.state.value?.proven ?? []"
            :disabled="notRunning"
            @lie="managed.lie"
            @trust="managed.trust"
          />
        </div>
      </section>
      <LoadMeters
        :cluster-id="clusterId"
        :load="load"
        :rows="rows"
        :lies="managed.toleratesByzantine.value"
        :disabled="notRunning"
      />
      <FaultList :rows="rows" :sandbox="managed" :has-load="load.isRunning.value" />
    </div>
  </div>
</template>

<style scoped>
.page {
  display: flex;
  flex-direction: column;
  gap: var(--space-3);
  height: 100%;
  padding: var(--space-3) var(--space-4);
}
.pad {
  padding: var(--space-4);
}
.views {
  margin-right: auto;
}
.cockpit {
  display: grid;
  grid-template: minmax(296px, 5fr) minmax(0, 3fr) / minmax(0, 7fr) minmax(0, 5fr);
  gap: var(--space-3);
  flex: 1;
  min-height: 410px;
}
.bench {
  display: flex;
  flex-direction: column;
  grid-row: span 2;
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
  background: var(--surface-2);
  overflow: clip;
}
.below {
  overflow: hidden auto;
}
.forms {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(240px, 1fr));
  gap: var(--space-4);
  padding: var(--space-3);
  border-top: 1px solid var(--line);
}
h2 {
  margin-bottom: var(--space-2);
}
@media (max-width: 700px) {
  .cockpit {
    grid-template: 560px 340px 260px / minmax(0, 1fr);
    flex: none;
  }
  .bench {
    grid-row: auto;
  }
}
.roles {
  padding: var(--space-1) var(--space-3);
}
</style>
