<script setup lang="ts">
/** The routes to a cluster, and where each leads. */
import { useI18n } from 'vue-i18n'
import type { RouteStatus } from '#contract/routes'
import SideCard from './SideCard.vue'

defineProps<{ routes: readonly RouteStatus[] }>()
const { t } = useI18n()
const fieldsOf = ({ listen, targets, traffic, state }: RouteStatus) => [
  { label: t('topology.card.address'), value: listen },
  {
    label: t('topology.route.leadsTo'),
    value: state === 'serving' ? targets.flatMap(({ name, problem }) => (problem === null ? name : [])).join(', ') : '',
    trouble: state === 'serving' ? '' : t(`routes.states.${state}`),
  },
  ...(traffic ? [{ label: t('topology.route.connections'), value: String(traffic.connections) }] : []),
]
</script>

<template>
  <SideCard
    v-for="route of routes"
    :key="route.name"
    :heading="t(`topology.route.${route.to}`)"
    :fields="fieldsOf(route)"
    ><RouterLink to="/services">{{ route.name }}</RouterLink></SideCard
  >
</template>
