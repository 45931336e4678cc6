<script setup lang="ts">
/** The incidents that nobody has acknowledged or silenced, worst first. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { awaitsAcknowledgement } from '#contract/health'
import IncidentList from '../../components/incidents/IncidentList.vue'
import { useTime } from '../../composables'
import { isOpenAt } from '../../composables/incidents/model'
import { useIncidentRows } from '../../composables/incidents/useIncidentRows'
import { Panel } from '../../ui'

/** Lost writes are listed beyond this too. */
const LISTED_MAX = 4
const { t } = useI18n()
const { rows } = useIncidentRows()
const time = useTime()
const openCount = computed(() => rows.value.filter(({ incident }) => isOpenAt(incident, time.viewMs)).length)
const waiting = computed(() =>
  rows.value.filter(
    ({ state, alerts }, at) => state === 'unacknowledged' && (at < LISTED_MAX || alerts.some(awaitsAcknowledgement)),
  ),
)
</script>

<template>
  <Panel v-if="waiting.length > 0" class="waiting" :heading="t('overview.unacknowledged')" flush>
    <template #tools
      ><RouterLink to="/incidents">{{
        openCount > 0 ? t('overview.open', openCount) : t('incidents.all')
      }}</RouterLink></template
    >
    <IncidentList class="list" :rows="waiting" />
  </Panel>
</template>

<style scoped>
.waiting {
  flex: none;
}
.list {
  max-height: 40vh;
  overflow-y: auto;
}
</style>
