<script setup lang="ts">
/** The cluster at the selected time, as a diagram or as tables. */
import { computed, ref, useTemplateRef, watch } from 'vue'
import { useRoute, useRouter } from 'vue-router'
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
import AddEntry from '../../components/entries/AddEntry.vue'
import ProxyOffers from '../../components/entries/ProxyOffers.vue'
import { useDrawing } from '../../composables/drawing/useDrawing'
import { useManagedCluster } from '../../composables/managed/useManagedCluster'
import { ContextMenu, EmptyState, FailureNotice, IconButton, LoadingState, Segmented, TextInput } from '../../ui'
import ClusterCanvas from '../../ui/drawing/ClusterCanvas.vue'
import ClusterDrawing from '../../ui/drawing/ClusterDrawing.vue'
import { useElementSize } from '../../ui/drawing/element-size'
import { tr } from '../../ui/i18n'
import Diagram from './Diagram.vue'
import LinkDetail from './LinkDetail.vue'
import { searchMembers } from './model'
import NodeDetail from './NodeDetail.vue'
import TopologyTables from './TopologyTables.vue'
import Stage from './Stage.vue'
import { CARDS_MAX, useCards } from './useCards'
import { useLastReports } from './useLastReports'
import { useTopologyActions } from './useTopologyActions'
import MetricsStrip from './MetricsStrip.vue'

const props = defineProps<{ clusterId: string }>()
const SEARCHED_FROM = 10
const PX = { margins: 70, barAndCharts: 256, chart: 255, diagramMin: 340 } as const
const CHARTS_MAX = 4
const describeFailure = useFailureFormatter()
const time = useTime()
const { moment, status, failure } = useClusterMoment(() => props.clusterId)
const derivation = useDerivation(() => props.clusterId)
const managed = useManagedCluster(props.clusterId)

const view = ref<'drawing' | 'tables'>('drawing')
const topology = computed(() => derivation.value?.topology ?? { nodes: [], links: [] })
const { nodes, wires, links } = useDrawing(
  () => props.clusterId,
  () => managed.processes.value,
  () => managed.faults.value,
)
const lastReportOf = useLastReports(props.clusterId)
const cards = useCards(props.clusterId, () => managed.processes.value, lastReportOf)
const members = computed(() => cards.value.filter(({ isWatcher }) => !isWatcher))
const watchers = computed(() => cards.value.filter(({ isWatcher }) => isWatcher))
const isCanvas = computed(() => nodes.value.length > CARDS_MAX)
const isLoading = computed(() => !derivation.value && status.value === 'loading')
const size = useElementSize(useTemplateRef<HTMLElement>('root'))
const height = computed(() => Math.max(PX.diagramMin, size.value.height - PX.barAndCharts))
const names = computed(() => new Map(nodes.value.map((node) => [node.id, node.name])))
const nameOf = (id: string): string => names.value.get(id) ?? id
const search = useTemplateRef<{ focus(): void }>('search')
const searchText = ref('')
const hasSearch = computed(() => nodes.value.length >= SEARCHED_FROM)
/** A managed cluster measures the links between all its members, so it has the diagram that the Lab acts on. */
const isMesh = computed(() => managed.isManaged.value && !hasSearch.value && !derivation.value?.shards)
const matchingNodes = computed(() =>
  hasSearch.value && searchText.value.trim() !== '' ? searchMembers(nodes.value, searchText.value) : null,
)
const found = computed(() => matchingNodes.value && new Set(matchingNodes.value.map(({ id }) => id)))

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
const [route, router] = [useRoute(), useRouter()]
watch(
  () => route.query['member'],
  (id) => {
    if (typeof id !== 'string') return
    ;[selectedNode.value, selectedLink.value] = [id, null]
    // So that the same link opens the panel again.
    void router.replace({ query: {} })
  },
  { immediate: true },
)
const chosen = computed(() => topology.value.nodes.find((node) => node.id === selectedNode.value) ?? null)
const observation = computed(() => moment.value?.observations.find((one) => one.nodeId === selectedNode.value) ?? null)
const linksOfChosen = computed(() => topology.value.links.filter((link) => link.from === selectedNode.value))
const drawerTitle = computed(() => {
  if (chosen.value) return tr`Status of ${chosen.value.name}`
  return selectedLink.value
    ? tr.context('topology')`${nameOf(selectedLink.value.from)} and ${nameOf(selectedLink.value.to)}`
    : null
})
useDrawerContent(drawerTitle, clear)

const actions = useTopologyActions(props.clusterId, managed, nameOf)
const drawing = useTemplateRef<{ zoomBy(factor: number): void; fit(): void }>('drawing')
useKeys(
  () => tr`Topology`,
  () => [
    ...(hasSearch.value
      ? [
          {
            keys: '/',
            text: tr`Find a member`,
            run: (event: KeyboardEvent) => {
              event.preventDefault()
              search.value?.focus()
            },
          },
        ]
      : []),
    {
      keys: 'V',
      text: tr`Switch between diagram and tables`,
      run: () => (view.value = view.value === 'drawing' ? 'tables' : 'drawing'),
    },
    { keys: 'Escape', text: tr`Close details`, run: clear },
  ],
)
</script>

<template>
  <div ref="root" class="topology">
    <div class="panel main">
      <div class="bar" role="toolbar" :aria-label="tr`Topology view`">
        <Segmented
          v-model="view"
          :label="tr`Show as`"
          :options="[
            { value: 'drawing', text: tr`Diagram` },
            { value: 'tables', text: tr.context('topology')`Tables` },
          ]"
        />
        <AddEntry :cluster-id="clusterId" />
        <template v-if="hasSearch">
          <TextInput
            ref="search"
            v-model="searchText"
            class="search"
            type="search"
            :label="tr`Find a member`"
            :placeholder="tr`Name, role or zone`"
            @keydown.esc="searchText = ''"
            @enter="matchingNodes?.[0] && selectNode(matchingNodes[0].id)"
          />
          <span class="faint" role="status">{{
            found &&
            (found.size === 0
              ? tr`No member matches`
              : found.size === 1
                ? tr`1 member matches`
                : tr`${found.size} members match`)
          }}</span>
        </template>
        <template v-if="view === 'drawing' && isCanvas">
          <span class="zoom">
            <IconButton size="s" :label="tr`Zoom out`" @press="drawing?.zoomBy(0.8)"><Minus :size="14" /></IconButton>
            <IconButton size="s" :label="tr`Zoom in`" @press="drawing?.zoomBy(1.25)"><Plus :size="14" /></IconButton>
            <IconButton size="s" :label="tr`Fit to view`" @press="drawing?.fit()"><Maximize2 :size="14" /></IconButton>
          </span>
        </template>
      </div>
      <ProxyOffers v-if="'attached' in route.query" :cluster-id="clusterId" band />
      <FailureNotice
        v-if="status === 'unavailable'"
        :words="failure && describeFailure(failure)"
        :title="tr`No data can be shown for this time`"
      />
      <div class="body">
        <LoadingState v-if="isLoading" :text="tr`Waiting for the first responses`" />
        <EmptyState
          v-else-if="nodes.length === 0"
          :title="tr`No member has responded yet`"
          :text="tr`Members appear here as soon as one of them responds.`"
        />
        <TopologyTables
          v-else-if="view === 'tables'"
          :cluster-id="clusterId"
          :cards="cards"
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
          <Stage
            v-slot="{ width, routedTo }"
            :class="{ loading: status === 'loading' }"
            :cluster-id="clusterId"
            :width="size.width - PX.margins"
            :watchers="watchers"
            :name-of="nameOf"
            @select="selectNode"
            @contextmenu.capture="actions.clearTarget"
          >
            <ClusterCanvas
              v-if="isCanvas"
              ref="drawing"
              :style="{ width: `${width}px`, height: `${height}px` }"
              :label="tr`Members and the links between them. Arrow keys move between members, Enter opens one.`"
              :nodes="nodes"
              :links="wires"
              :found="found"
              :selected-node="selectedNode"
              @select="selectNode"
              @clear="clear"
              @menu="actions.targetNode"
            />
            <ClusterDrawing
              v-else-if="isMesh"
              :style="{ width: `${width}px`, height: `${height}px` }"
              :label="tr`Members and the links between them. Arrow keys move between members, Enter opens one.`"
              :nodes="nodes"
              :links="links"
              :selected-node="selectedNode"
              :selected-link="selectedLink"
              show-rtt
              @select="selectNode"
              @select-link="selectLink"
              @clear="clear"
              @menu="actions.targetNode"
              @link-menu="actions.targetLink"
            />
            <Diagram
              v-else
              :cards="members"
              :width="width"
              :height="height"
              :routed-to="routedTo"
              :selected="selectedNode"
              :found="found"
              @select="selectNode"
              @select-link="selectLink"
              @menu="actions.targetNode"
              @link-menu="actions.targetLink"
            />
          </Stage>
        </ContextMenu>
      </div>
    </div>
    <MetricsStrip
      v-if="nodes.length > 0"
      class="panel"
      :cluster-id="clusterId"
      :count="Math.max(1, Math.min(CHARTS_MAX, Math.floor(size.width / PX.chart)))"
    />
    <Teleport v-if="drawerTitle !== null" defer :to="DRAWER_TARGET">
      <NodeDetail
        v-if="chosen"
        :cluster-id="clusterId"
        :node="chosen"
        :observation="observation"
        :last="lastReportOf(chosen.id)"
        :card="cards.find(({ id }) => id === selectedNode)"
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
  grid-template: minmax(min-content, 1fr) auto / minmax(0, 1fr);
  gap: var(--space-3);
  height: 100%;
  overflow: auto;
  padding: var(--space-3) var(--space-4);
}
.panel {
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
  background: var(--surface-2);
}
.main,
.body {
  display: flex;
  flex-direction: column;
}
.body {
  position: relative;
  flex: 1 0 auto;
  overflow-x: auto;
}
.bar {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2);
  padding: var(--space-2) var(--space-3);
}
.search {
  flex: 0 1 180px;
}
.stage.loading {
  opacity: 0.6;
}
.zoom {
  display: flex;
  gap: var(--space-1);
  margin-left: auto;
}
</style>
