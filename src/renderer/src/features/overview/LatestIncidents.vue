<script setup lang="ts">
/** The latest incidents of the given clusters, up to the selected time. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { affectedClusterIds } from '../../../../contract/incidents'
import { useClusters, useIncidents, useTime } from '../../composables'
import IncidentMark from '../../components/incidents/IncidentMark.vue'
import { cardRoute, useIncidentText } from '../../composables/incidents/useIncidentText'
import { Panel } from '../../ui'

const props = defineProps<{ clusterIds: readonly string[] }>()
const LISTED_MAX = 4
const { t } = useI18n()
const clusters = useClusters()
const incidents = useIncidents()
const time = useTime()
const incidentText = useIncidentText()
const latest = computed(() =>
  incidents.all
    .filter(
      (each) =>
        affectedClusterIds(each).some((id) => props.clusterIds.includes(id)) &&
        each.sinceMs <= (time.viewMs ?? Infinity),
    )
    .slice(0, LISTED_MAX),
)
</script>

<template>
  <Panel v-if="latest.length > 0" :heading="t('overview.latest')" flush>
    <RouterLink v-for="each in latest" :key="each.id" class="line" :to="cardRoute(each)">
      <time class="faint tabular">{{ incidentText.short(each.sinceMs) }}</time>
      <IncidentMark :standing="each.isSilenced ? 'silenced' : each.need" />
      <b>{{ clusters.nameOf(each.clusterId) }}</b>
      {{ time.isLive ? incidentText.whole(each) : incidentText.head(each) }}
    </RouterLink>
  </Panel>
</template>

<style scoped>
.line {
  display: flex;
  align-items: center;
  gap: var(--space-2);
  padding: 5px var(--space-3);
  outline-offset: -2px;
}
a {
  color: inherit;
}
a:hover {
  background: var(--surface-hover);
  text-decoration: none;
}
b {
  font-weight: var(--weight-medium);
}
</style>
