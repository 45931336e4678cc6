<script setup lang="ts">
/** The card of the worst open incident, and a line for each of the next. */
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import type { AlertState } from '#contract/health'
import type { Incident } from '#contract/incidents'
import IncidentCard from '../../components/incidents/IncidentCard.vue'
import IncidentLine from '../../components/incidents/IncidentLine.vue'
import { cardRoute } from '../../composables/incidents/useIncidentText'
import { Panel } from '../../ui'

defineProps<{ incidents: readonly Incident[]; alerts: readonly AlertState[]; nameOf: (id: string) => string }>()
const LINES_MAX = 3
const { t } = useI18n()
const router = useRouter()
</script>

<template>
  <IncidentCard
    v-for="worst of incidents.slice(0, 1)"
    :key="worst.id"
    brief
    leading
    :incident="worst"
    :alerts="alerts"
    :name-of="nameOf"
    @silence="router.push({ ...cardRoute(worst), query: { incident: worst.id, silence: null } })"
  />
  <Panel v-if="incidents.length > 1" flush :heading="t('incidents.alsoOpen')" :note="String(incidents.length - 1)">
    <IncidentLine
      v-for="incident of incidents.slice(1, 1 + LINES_MAX)"
      :key="incident.id"
      brief
      :incident="incident"
      @choose="router.push(cardRoute(incident))"
    />
  </Panel>
</template>
