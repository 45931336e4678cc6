<script setup lang="ts">
/** The incidents of unobserved time, then the others that nobody has acknowledged or silenced, worst first. */
import { computed } from 'vue'
import { awaitsAcknowledgement } from '#contract/health'
import IncidentList from '../../components/incidents/IncidentList.vue'
import { useTime } from '../../composables'
import { isOpenAt } from '../../composables/incidents/model'
import { useIncidentRows } from '../../composables/incidents/useIncidentRows'
import { Button, Panel } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { OVERVIEW_MISSED_LABELS } from './labels'
import { useMissed } from './useMissed'

/** Lost writes are listed beyond this too. */
const LISTED_MAX = 4
const { rows } = useIncidentRows()
const time = useTime()
const { rows: missed, reason, dismiss } = useMissed(rows)
const openCount = computed(() => rows.value.filter(({ incident }) => isOpenAt(incident, time.viewMs)).length)
const waiting = computed(() =>
  rows.value
    .filter((row) => !missed.value.includes(row))
    .filter(
      ({ state, alerts }, at) => state === 'unacknowledged' && (at < LISTED_MAX || alerts.some(awaitsAcknowledgement)),
    ),
)
</script>

<template>
  <Panel v-if="missed.length > 0" class="missed" :heading="labelIn(OVERVIEW_MISSED_LABELS, reason)" flush>
    <template #tools><Button size="s" @press="dismiss">{{ tr`Dismiss` }}</Button></template>
    <IncidentList class="list" :rows="missed" />
  </Panel>
  <Panel v-if="waiting.length > 0" class="waiting" :heading="tr`Unacknowledged incidents`" flush>
    <template #tools
      ><RouterLink to="/incidents">{{
        openCount > 0 ? (openCount === 1 ? tr`1 open incident` : tr`${openCount} open incidents`) : tr`All incidents`
      }}</RouterLink></template
    >
    <IncidentList class="list" :rows="waiting" />
  </Panel>
</template>

<style scoped>
.missed,
.waiting {
  flex: none;
}
.list {
  max-height: 40vh;
  overflow-y: auto;
}
</style>
