<script setup lang="ts">
/** The routes to a cluster, and where each leads. */
import type { RouteStatus } from '#contract/routes'
import { ROUTE_STATE_LABELS } from '../../composables/labels/routes'
import { labelIn, tr } from '../../ui/i18n'
import { TOPOLOGY_ROUTE_LABELS } from './labels'
import SideCard from './SideCard.vue'

defineProps<{ routes: readonly RouteStatus[] }>()
const fieldsOf = ({ listen, targets, traffic, state }: RouteStatus) => [
  { label: tr`Address`, value: listen },
  {
    label: tr`Routes to`,
    value: state === 'serving' ? targets.flatMap(({ name, problem }) => (problem === null ? name : [])).join(', ') : '',
    trouble: state === 'serving' ? '' : labelIn(ROUTE_STATE_LABELS, state),
  },
  ...(traffic ? [{ label: tr`Connections`, value: String(traffic.connections) }] : []),
]
</script>

<template>
  <SideCard
    v-for="route of routes"
    :key="route.name"
    :heading="labelIn(TOPOLOGY_ROUTE_LABELS, route.to)"
    :fields="fieldsOf(route)"
    ><RouterLink to="/services">{{ route.name }}</RouterLink></SideCard
  >
</template>
