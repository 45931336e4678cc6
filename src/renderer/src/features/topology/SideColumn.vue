<script setup lang="ts">
/**
 * The column beside the diagram: the worst open incident, the members (in the slot), and the other open incidents. With
 * none open, it shows the last week and upcoming events.
 */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import type { Incident } from '../../../../contract/incidents'
import type { NodeObservation } from '../../../../core/observation'
import { useFailureFormatter } from '../../composables'
import IncidentCard from '../../components/incidents/IncidentCard.vue'
import IncidentLine from '../../components/incidents/IncidentLine.vue'
import IncidentWeek from '../../components/incidents/IncidentWeek.vue'
import { useClusterIncidents } from '../../composables/incidents/useClusterIncidents'
import { cardRoute } from '../../composables/incidents/useIncidentText'
import { FailureNotice, LoadingState, Panel } from '../../ui'
import UpcomingEvents from './UpcomingEvents.vue'

const props = defineProps<{
  clusterId: string
  observations: readonly NodeObservation[]
  nameOf: (id: string) => string
}>()
const LINES_MAX = 3
const { t } = useI18n()
const router = useRouter()
const describeFailure = useFailureFormatter()
const { open, lone, past, alerts, isRead, failure } = useClusterIncidents(props.clusterId)
const cards = computed(() =>
  [...open.value, ...lone.value].sort((one, other) => Number(one.isSilenced) - Number(other.isSilenced)),
)
const worst = computed(() => cards.value[0])
const all = { name: 'alerts', params: { clusterId: props.clusterId } }
const show = (incident: Incident): void => void router.push(cardRoute(incident))
const silence = ({ id }: Incident): void => void router.push({ ...all, query: { incident: id, silence: null } })
</script>

<template>
  <div class="side-column">
    <IncidentCard
      v-if="worst"
      :key="worst.id"
      brief
      leading
      :incident="worst"
      :alerts="alerts"
      :name-of="nameOf"
      @silence="silence(worst)"
    />
    <Panel v-else-if="isRead" flush :heading="t('incidents.nothingOpen')">
      <template #tools><RouterLink :to="all">{{ t('incidents.all') }}</RouterLink></template>
      <IncidentWeek :cluster-id="clusterId" :incidents="past" @choose="show" />
      <IncidentLine
        v-for="incident of past.slice(0, LINES_MAX)"
        :key="incident.id"
        brief
        :incident="incident"
        @choose="show"
      />
      <p v-if="past.length === 0" class="none faint">{{ t('incidents.nonePast') }}</p>
    </Panel>
    <FailureNotice v-else-if="failure" :words="describeFailure(failure)" :title="t('incidents.unavailable')" />
    <LoadingState v-else />
    <slot />
    <Panel v-if="cards.length > 1" flush :heading="t('incidents.alsoOpen')" :note="String(cards.length - 1)">
      <template #tools><RouterLink :to="all">{{ t('incidents.all') }}</RouterLink></template>
      <IncidentLine
        v-for="incident of cards.slice(1, 1 + LINES_MAX)"
        :key="incident.id"
        brief
        :incident="incident"
        @choose="show"
      />
    </Panel>
    <UpcomingEvents v-if="!worst" :cluster-id="clusterId" :observations="observations" :name-of="nameOf" />
  </div>
</template>

<style scoped>
.side-column {
  position: relative;
  display: flex;
  flex-direction: column;
  gap: var(--space-3);
  min-width: 0;
  overflow-y: auto;
}
.side-column > :deep(*) {
  flex: none;
}
a {
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
.none {
  padding: 0 var(--space-3) var(--space-3);
}
</style>
