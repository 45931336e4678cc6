<script setup lang="ts">
/** The cluster at the selected time, as a diagram or as tables. */
import { computed, ref, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { Maximize2, Minus, Plus } from 'lucide-vue-next'
import {
  DRAWER_TARGET,
  useClusterMoment,
  useDerivation,
  useDrawerContent,
  useFailureFormatter,
  useKeys,
  useTime,
} from '../../composables'
import { replicationEdgesOf } from '../../composables/drawing/drawing'
import { useDrawing } from '../../composables/drawing/useDrawing'
import { useStable } from '../../composables/moments/useStable'
import { useManagedCluster } from '../../composables/managed/useManagedCluster'
import {
  Button,
  ContextMenu,
  EmptyState,
  FailureNotice,
  IconButton,
  LoadingState,
  Segmented,
  TextInput,
} from '../../ui'
import ClusterCanvas from '../../ui/drawing/ClusterCanvas.vue'
import ClusterDrawing from '../../ui/drawing/ClusterDrawing.vue'
import { RING_NODES_MAX } from '../../ui/drawing/layout'
import LinkDetail from './LinkDetail.vue'
import Legend from './Legend.vue'
import MemberTable from './MemberTable.vue'
import { searchMembers } from './model'
import NodeDetail from './NodeDetail.vue'
import SideColumn from './SideColumn.vue'
import TopologyTables from './TopologyTables.vue'
import { useElectionPulse } from './useElectionPulse'
import { useTopologyActions } from './useTopologyActions'
import MetricsStrip from './MetricsStrip.vue'

const props = defineProps<{ clusterId: string }>()
const { t } = useI18n()
const describeFailure = useFailureFormatter()
const time = useTime()
const { moment, status, failure } = useClusterMoment(() => props.clusterId)
const derivation = useDerivation(() => props.clusterId)
const managed = useManagedCluster(props.clusterId)

const view = ref<'drawing' | 'tables'>('drawing')
const showRtt = ref(true)
const showRates = ref(false)
const topology = computed(() => derivation.value?.topology ?? { nodes: [], links: [] })
const { kind, nodes, links, wires } = useDrawing(
  () => props.clusterId,
  () => managed.processes.value,
  () => managed.faults.value,
)
const glyphs = useStable(() =>
  derivation.value?.configuration ? [] : [...new Set(nodes.value.map((node) => node.glyph))],
)
const names = computed(() => new Map(nodes.value.map((node) => [node.id, node.name])))
const nameOf = (id: string): string => names.value.get(id) ?? id
const search = useTemplateRef<{ focus(): void }>('search')
const searchText = ref('')
const hasSearch = computed(() => nodes.value.length > RING_NODES_MAX)
const matchingNodes = computed(() =>
  hasSearch.value && searchText.value.trim() !== '' ? searchMembers(nodes.value, searchText.value) : null,
)
const found = computed(() => matchingNodes.value && new Set(matchingNodes.value.map(({ id }) => id)))
/** Whether any link is measured. If the engine measures none, the leader that each member reports is drawn instead. */
const measured = computed(
  () =>
    wires.value.some(({ state }) => state !== 'unknown') ||
    links.value.some((link) => link.rttText !== null || link.rateText !== null),
)
const drawnLinks = computed(() => (measured.value ? links.value : []))
const follows = useStable(() =>
  kind.value === 'svg' && !measured.value && moment.value ? replicationEdgesOf(moment.value.observations) : [],
)
const pulse = useElectionPulse(
  derivation,
  computed(() => time.isLive),
)

const selectedNode = ref<string | null>(null)
const selectedLink = ref<{ readonly from: string; readonly to: string } | null>(null)
function selectNode(id: string): void {
  selectedLink.value = null
  selectedNode.value = selectedNode.value === id ? null : id
}
function selectLink(from: string, to: string): void {
  selectedNode.value = null
  selectedLink.value = { from, to }
}
function clear(): void {
  selectedNode.value = null
  selectedLink.value = null
}
const chosen = computed(() => topology.value.nodes.find((node) => node.id === selectedNode.value) ?? null)
const observation = computed(() => moment.value?.observations.find((one) => one.nodeId === selectedNode.value) ?? null)
const linksOfChosen = computed(() => topology.value.links.filter((link) => link.from === selectedNode.value))
const drawerTitle = computed(() => {
  if (chosen.value) return t('topology.drawer.node', { name: chosen.value.name })
  return selectedLink.value
    ? t('topology.drawer.link', { from: nameOf(selectedLink.value.from), to: nameOf(selectedLink.value.to) })
    : null
})
useDrawerContent(drawerTitle, clear)

const actions = useTopologyActions(props.clusterId, managed, nameOf, () => topology.value.nodes)
const drawing = useTemplateRef<{ zoomBy(factor: number): void; fit(): void }>('drawing')
useKeys(
  () => t('topology.title'),
  () => [
    ...(hasSearch.value
      ? [
          {
            keys: '/',
            text: t('many.find'),
            run: (event: KeyboardEvent) => {
              event.preventDefault()
              search.value?.focus()
            },
          },
        ]
      : []),
    {
      keys: 'V',
      text: t('topology.keys.tables'),
      run: () => (view.value = view.value === 'drawing' ? 'tables' : 'drawing'),
    },
    { keys: 'R', text: t('topology.keys.rtt'), run: () => (showRtt.value = !showRtt.value) },
    { keys: 'M', text: t('topology.keys.rates'), run: () => (showRates.value = !showRates.value) },
    { keys: '+', text: t('topology.keys.zoom'), shownOnly: true, run: () => drawing.value?.zoomBy(1.25) },
    { keys: '0', text: t('topology.keys.fit'), shownOnly: true, run: () => drawing.value?.fit() },
    { keys: 'Escape', text: t('topology.keys.clear'), run: clear },
  ],
)
</script>

<template>
  <div class="topology">
    <div class="bar" role="toolbar" :aria-label="t('topology.toolbar')">
      <Segmented
        v-model="view"
        :label="t('topology.view')"
        :options="[
          { value: 'drawing', text: t('topology.drawing') },
          { value: 'tables', text: t('topology.tables') },
        ]"
      />
      <template v-if="hasSearch">
        <TextInput
          ref="search"
          v-model="searchText"
          class="search"
          type="search"
          :label="t('many.find')"
          :placeholder="t('many.findHint')"
          @keydown.esc="searchText = ''"
          @enter="matchingNodes?.[0] && selectNode(matchingNodes[0].id)"
        />
        <span class="faint" role="status">{{ found && t('many.found', found.size) }}</span>
      </template>
      <template v-if="view === 'drawing' && kind === 'svg' && measured">
        <Button size="s" :variant="showRtt ? 'default' : 'quiet'" :aria-pressed="showRtt" @press="showRtt = !showRtt">{{
          t('topology.rtt')
        }}</Button>
        <Button
          size="s"
          :variant="showRates ? 'default' : 'quiet'"
          :aria-pressed="showRates"
          @press="showRates = !showRates"
          >{{ t('topology.rates') }}</Button
        >
      </template>
      <template v-if="view === 'drawing'">
        <span class="zoom">
          <IconButton size="s" :label="t('topology.zoomOut')" @press="drawing?.zoomBy(0.8)"
            ><Minus :size="14"
          /></IconButton>
          <IconButton size="s" :label="t('topology.zoomIn')" @press="drawing?.zoomBy(1.25)"
            ><Plus :size="14"
          /></IconButton>
          <IconButton size="s" :label="t('topology.fit')" @press="drawing?.fit()"><Maximize2 :size="14" /></IconButton>
        </span>
      </template>
    </div>
    <FailureNotice
      v-if="status === 'unavailable'"
      :words="failure && describeFailure(failure)"
      :title="t('page.momentUnavailable')"
    />
    <LoadingState v-if="!derivation && status === 'loading'" class="pad" :text="t('topology.loading')" />
    <EmptyState v-else-if="nodes.length === 0" :title="t('page.nothingHeard')" :text="t('page.nothingHeardHint')" />
    <TopologyTables
      v-else-if="view === 'tables'"
      :nodes="topology.nodes"
      :links="topology.links"
      :name-of="nameOf"
      :processes="managed.processes.value"
      :selected="selectedNode"
      :found="found"
      @select="selectNode"
      @select-link="selectLink"
    />
    <ContextMenu
      v-else
      :entries="actions.entries.value"
      :heading="actions.heading.value"
      :disabled="actions.entries.value.length === 0"
      @choose="actions.choose"
    >
      <div class="stage" :class="{ loading: status === 'loading' }">
        <ClusterDrawing
          v-if="kind === 'svg'"
          ref="drawing"
          :label="t('topology.drawingLabel')"
          :nodes="nodes"
          :links="drawnLinks"
          :selected-node="selectedNode"
          :selected-link="selectedLink"
          :show-rtt="showRtt"
          :show-rates="showRates"
          :pulse="pulse"
          :follows="follows"
          @select="selectNode"
          @select-link="selectLink"
          @clear="clear"
          @menu="actions.targetNode"
          @link-menu="actions.targetLink"
          @background-menu="actions.clearTarget"
        />
        <ClusterCanvas
          v-else
          ref="drawing"
          :label="t('topology.drawingLabel')"
          :nodes="nodes"
          :links="wires"
          :found="found"
          :selected-node="selectedNode"
          @select="selectNode"
          @clear="clear"
          @menu="actions.targetNode"
          @background-menu="actions.clearTarget"
        />
        <Legend
          class="legend"
          :glyphs="glyphs"
          :has-links="measured"
          :has-follows="follows.length > 0"
          :is-sharded="derivation?.shards !== undefined"
        />
      </div>
    </ContextMenu>
    <SideColumn
      v-if="drawerTitle === null"
      class="side"
      :cluster-id="clusterId"
      :observations="moment?.observations ?? []"
      :name-of="nameOf"
    >
      <MemberTable
        v-if="derivation && view === 'drawing'"
        :nodes="matchingNodes ?? nodes"
        :derivation="derivation"
        :observations="moment?.observations ?? []"
        @select="selectNode"
        @all="view = 'tables'"
      />
    </SideColumn>
    <MetricsStrip v-if="nodes.length > 0" class="below" :cluster-id="clusterId" />
    <Teleport v-if="drawerTitle !== null" defer :to="DRAWER_TARGET">
      <NodeDetail
        v-if="chosen"
        :cluster-id="clusterId"
        :node="chosen"
        :observation="observation"
        :links="linksOfChosen"
        :name-of="nameOf"
        :view-ms="time.viewMs"
        :process="managed.canAct.value ? (managed.processes.value.get(chosen.id) ?? null) : null"
        :busy="managed.busy.value.has(chosen.id)"
        :host="managed.state.value?.nodes.find(({ nodeId }) => nodeId === chosen?.id)?.host ?? null"
        @act="actions.actOnNode(chosen.id, $event)"
        @select-link="selectLink"
      />
      <LinkDetail
        v-else-if="selectedLink"
        :from="selectedLink.from"
        :to="selectedLink.to"
        :links="topology.links"
        :name-of="nameOf"
        :can-act="managed.canAct.value"
        :cut="actions.cut.value"
        :busy="managed.busy.value.has('addFault')"
        @cut="actions.cutLink"
        @restore="actions.restoreLink"
      />
    </Teleport>
  </div>
</template>

<style scoped>
.topology {
  display: grid;
  grid-template: 'bar side' auto 'notice side' auto 'view side' minmax(180px, 1fr) 'below below' auto / minmax(
      0,
      1fr
    ) auto;
  height: 100%;
}
.stage,
.tables {
  grid-area: view;
}
.below {
  grid-area: below;
}
.side {
  grid-area: side;
  width: clamp(380px, 28vw, 460px);
  margin: var(--space-2) var(--space-4) var(--space-3) 0;
  contain: size;
}
.bar {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2);
  padding: var(--space-2) var(--space-4);
}
.search {
  flex: 0 1 180px;
}
.pad {
  padding: var(--space-4);
}
.stage {
  display: flex;
  flex-direction: column;
  flex: 1;
  min-height: 180px;
  overflow: hidden;
}
.stage > :first-child {
  flex: 1;
  min-height: 0;
}
.stage.loading {
  opacity: 0.6;
}
.legend {
  padding: var(--space-1) var(--space-4) var(--space-3);
}
.zoom {
  display: flex;
  gap: var(--space-1);
  margin-left: auto;
}
@media (max-height: 520px) {
  .legend {
    display: none;
  }
}
@media (max-width: 860px) {
  .topology {
    grid-template: 'bar' 'notice' 'view' 380px 'side' 'below' / minmax(0, 1fr);
    height: auto;
  }
  .side {
    width: auto;
    margin-left: var(--space-4);
    contain: none;
  }
}
</style>
