<script setup lang="ts">
/** Finds the incident that a link names. The route `incident-account` shows only the cluster's own part of it. */
import { computed, watch } from 'vue'
import { useRoute } from 'vue-router'
import { useConsole, useFailureFormatter, useIncidents, useRequest, useTime } from '#renderer/composables'
import { hasId } from '#renderer/composables/incidents/model'
import { rowIn } from '#renderer/composables/incidents/rows'
import { useIncidentRows } from '#renderer/composables/incidents/useIncidentRows'
import { Button, EmptyState, FailureNotice, LoadingState } from '#renderer/ui'
import { tr } from '#renderer/ui/i18n'
import IncidentRecord from './IncidentRecord.vue'

/** `incidentId` may also be that of one of its alerts or accounts. */
const props = defineProps<{ clusterId: string; incidentId: string }>()
const [client, store, time, describe] = [useConsole(), useIncidents(), useTime(), useFailureFormatter()]
const { rows, isRead } = useIncidentRows(props.clusterId)
const {
  run,
  busy,
  failure,
  value: fetched,
} = useRequest((signal) => client.call('incidents.get', { incidentId: props.incidentId }, { signal }))
const row = computed(() =>
  rows.value.find(({ incident }) => hasId(incident, props.incidentId) || incident.id === fetched.value?.id),
)
const route = useRoute()
const isPart = computed(() => route.name === 'incident-account' && row.value?.incident.accounts !== undefined)
watch(
  () => props.incidentId,
  () => (fetched.value = null),
)
watch(
  () => (row.value ? null : props.incidentId),
  async (missingId) => {
    const found = missingId === null ? null : await run()
    if (found?.ok) store.add(found.value)
  },
  { immediate: true },
)
</script>

<template>
  <IncidentRecord
    v-if="row"
    :key="`${row.incident.id} ${isPart}`"
    :cluster-id="clusterId"
    :row="isPart ? rowIn(row, clusterId, time.viewMs) : row"
    :whole="isPart ? row.incident : undefined"
  />
  <div v-else class="q-page">
    <LoadingState v-if="busy || !isRead" />
    <FailureNotice
      v-else-if="failure && failure.code !== 'not-found'"
      :words="describe(failure)"
      :title="tr`Could not load incidents`"
    />
    <EmptyState v-else-if="fetched && !time.isLive" :title="tr`This incident began after the selected time`">
      <Button variant="primary" @press="time.goLive()">{{
        time.recording ? tr`Skip to end` : tr`Return to the present`
      }}</Button>
    </EmptyState>
    <EmptyState v-else :title="tr`This incident is not in the history`">
      <RouterLink :to="{ name: 'incidents', params: { clusterId } }">{{ tr`All incidents` }}</RouterLink>
    </EmptyState>
  </div>
</template>
