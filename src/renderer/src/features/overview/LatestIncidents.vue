<script setup lang="ts">
/** The newest incidents of some clusters, up to the moment shown. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { clustersOf } from '../../../../contract/incidents'
import { useClusters, useIncidents, useTime } from '../../composables'
import IncidentMark from '../../composables/incidents/IncidentMark.vue'
import { cardRoute, useIncidentWords } from '../../composables/incidents/useIncidentWords'
import { Panel } from '../../ui'

const props = defineProps<{ clusterIds: readonly string[] }>()
const LISTED_MAX = 4
const { t } = useI18n()
const clusters = useClusters()
const incidents = useIncidents()
const time = useTime()
const words = useIncidentWords()
const latest = computed(() =>
  incidents.all
    .filter(
      (each) =>
        clustersOf(each).some((id) => props.clusterIds.includes(id)) && each.sinceMs <= (time.viewMs ?? Infinity),
    )
    .slice(0, LISTED_MAX),
)
</script>

<template>
  <Panel :heading="t('overview.latest')" flush>
    <p v-if="latest.length === 0" class="line faint">
      {{ t(incidents.isRead ? 'overview.noIncidents' : 'page.loading') }}
    </p>
    <RouterLink v-for="each in latest" :key="each.id" class="line" :to="cardRoute(each)">
      <time class="faint tabular">{{ words.short(each.sinceMs) }}</time>
      <IncidentMark :standing="each.isSilenced ? 'silenced' : each.need" />
      <b>{{ clusters.byId(each.clusterId)?.name }}</b> {{ time.isLive ? words.whole(each) : words.head(each) }}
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
