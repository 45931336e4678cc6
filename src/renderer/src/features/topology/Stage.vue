<script setup lang="ts">
/**
 * Surrounds the diagram with entry points, routes, open incidents, the store and the watchers. What is absent takes
 * no space.
 */
import { computed, useTemplateRef, type Ref } from 'vue'
import { isEntryFault } from '#core/observation'
import { useClusterMoment, useClusters, useDerivation, useTime } from '../../composables'
import { isOpenAt } from '../../composables/incidents/model'
import { rowIn } from '../../composables/incidents/rows'
import { useIncidentRows } from '../../composables/incidents/useIncidentRows'
import { useClusterRoutes } from '../../composables/state/useClusterRoutes'
import { useTerms } from '../../composables/state/useTerms'
import EntryCards from './EntryCards.vue'
import OpenIncidents from './OpenIncidents.vue'
import PlannedStops from './PlannedStops.vue'
import RouteCards from './RouteCards.vue'
import SideCard from './SideCard.vue'
import StoreCard from './StoreCard.vue'
import type { Card } from './useCards'
import { usePointers } from './usePointers'

const props = defineProps<{
  clusterId: string
  width: number
  watchers: readonly Card[]
  nameOf: (id: string) => string
}>()
defineEmits<{ select: [nodeId: string] }>()
const PX = { column: 190, incidents: 254, gap: 20, diagram: 540, diagramMin: 416 } as const
const [clusters, time] = [useClusters(), useTime()]
const terms = useTerms(() => props.clusterId)
const routes = useClusterRoutes(() => props.clusterId)
const { moment } = useClusterMoment(props.clusterId)
const [{ rows }, derivation] = [useIncidentRows(props.clusterId), useDerivation(props.clusterId)]
const incidents = computed(() =>
  rows.value.map((row) => rowIn(row, props.clusterId, time.viewMs)).filter(({ state }) => state !== 'resolved'),
)
const stopped = computed(() => derivation.value?.topology.nodes.filter(({ plannedStop }) => plannedStop) ?? [])
const storeId = computed(
  () => clusters.byId(moment.value?.observations.find((each) => each.dependency)?.dependency?.clusterId ?? '')?.id,
)
const lockHolder = computed(() =>
  [...new Set(moment.value?.observations.flatMap(({ lockHolderId }) => lockHolderId ?? []))]
    .map(props.nameOf)
    .join(', '),
)
/** A route has a card of its own, which does not show what a probe has found. */
const entries = computed(
  () => derivation.value?.entryPoints?.filter(({ isRoute, result }) => !isRoute || isEntryFault(result)) ?? [],
)
const columns = computed(() => {
  const hasWaysIn = entries.value.length + routes.value.length > 0
  const own =
    incidents.value.length + stopped.value.length > 0
      ? PX.incidents
      : storeId.value || props.watchers.length > 0
        ? PX.column
        : 0
  const left = hasWaysIn && props.width - own - PX.column - 2 * PX.gap >= PX.diagram ? PX.column : 0
  const right = own || (hasWaysIn && left === 0 ? PX.column : 0)
  const middle = props.width - (left && left + PX.gap) - (right && right + PX.gap)
  return middle < PX.diagramMin ? { left, right: right && props.width, middle: props.width } : { left, right, middle }
})
/** The member that the route at the top left leads to. */
const routedTo = computed(() => {
  const [route] = columns.value.left > 0 ? routes.value : []
  return route?.to === 'primary' && route.state === 'serving'
    ? route.targets.find(({ problem }) => problem === null)?.name
    : undefined
})
/** The member that the first incident is about, while that is open. */
const culpritId = computed(() => {
  const incident = incidents.value[0]?.incident
  if (incident?.clusterId !== props.clusterId || !isOpenAt(incident, time.viewMs)) return undefined
  const member = incident.judgement.nextStep?.member
  return incident.nodeIds.length === 1 ? incident.nodeIds[0] : incident.nodeIds.find((id) => id === member?.nodeId)
})
const root = useTemplateRef<HTMLElement>('root')
const pointers = usePointers(root, () =>
  culpritId.value === undefined ? [] : [{ from: '[data-incident] header', nodeId: culpritId.value }],
)
const arrowsWhere = (isFaulty: boolean): Ref<string[]> =>
  usePointers(root, () =>
    entries.value.flatMap(({ name, result, memberId: nodeId }) =>
      nodeId === undefined || isEntryFault(result) !== isFaulty
        ? []
        : { from: `[data-entry="${CSS.escape(name)}"] .first`, nodeId },
    ),
  )
const [arrows, faultyArrows] = [arrowsWhere(false), arrowsWhere(true)]
</script>

<template>
  <div ref="root" class="stage" :style="{ gap: `${PX.gap}px` }">
    <div v-if="columns.left" class="column" :style="{ width: `${columns.left}px` }">
      <RouteCards :routes="routes" />
      <EntryCards v-if="derivation" :cluster-id="clusterId" :derivation="derivation" :entries="entries" />
    </div>
    <slot :width="columns.middle" :routed-to="routedTo" />
    <div
      v-if="columns.right"
      class="column"
      :style="{ flex: `1 0 ${columns.right}px`, maxWidth: `${1.4 * columns.right}px` }"
    >
      <OpenIncidents :cluster-id="clusterId" :rows="incidents" />
      <PlannedStops :cluster-id="clusterId" :nodes="stopped" />
      <RouteCards v-if="!columns.left" :routes="routes" />
      <EntryCards
        v-if="!columns.left && derivation"
        :cluster-id="clusterId"
        :derivation="derivation"
        :entries="entries"
      />
      <StoreCard v-if="storeId" :key="storeId" :cluster-id="storeId" :lock-holder="lockHolder" />
      <SideCard
        v-if="watchers.length > 0"
        :heading="terms.roles('watcher')"
        :members="watchers"
        @select="$emit('select', $event)"
      />
    </div>
    <svg v-if="pointers.length + arrows.length + faultyArrows.length > 0" class="pointer" aria-hidden="true">
      <marker id="pointer-end" overflow="visible"><circle r="2.5" /></marker>
      <marker id="arrow-end" overflow="visible" orient="auto" markerUnits="userSpaceOnUse">
        <polygon points="0,0 -9,-4.5 -9,4.5" fill="context-stroke" />
      </marker>
      <path v-for="path of pointers" :key="path" class="dotted" :d="path" marker-end="url(#pointer-end)" />
      <path v-for="path of arrows" :key="path" :d="path" marker-end="url(#arrow-end)" />
      <path v-for="path of faultyArrows" :key="path" class="faulty" :d="path" marker-end="url(#arrow-end)" />
    </svg>
  </div>
</template>

<style scoped>
.stage {
  position: relative;
  display: flex;
  flex: 1;
  flex-wrap: wrap;
  align-content: safe center;
  align-items: start;
  justify-content: safe center;
  padding: 0 var(--space-3) var(--space-3);
}
.column {
  display: grid;
  gap: var(--space-3);
}
.pointer {
  position: absolute;
  inset: 0;
  width: 100%;
  height: 100%;
  fill: var(--text-2);
  pointer-events: none;
}
.pointer path {
  fill: none;
  stroke: var(--text-2);
  stroke-width: 1.4;
}
.pointer .faulty {
  stroke: var(--state-lost);
  stroke-dasharray: 6 4;
}
.dotted {
  stroke-dasharray: 1 3;
  stroke-linecap: round;
}
</style>
