<script setup lang="ts">
/** The pending and firing alerts of a cluster at the selected time, or those of the fleet and the console now. */
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { AlertState } from '#contract/health'
import {
  useAccess,
  useAlerts,
  useClusters,
  useConsole,
  useFailureFormatter,
  useMessageFormatter,
  useTime,
  useToasts,
} from '../../composables'
import AdviceActions from '../../components/operations/AdviceActions.vue'
import { useClusterIncidents } from '../../composables/incidents/useClusterIncidents'
import { useIncidentText } from '../../composables/incidents/useIncidentText'
import { Badge, Button, DataTable, EmptyState, FailureNotice, LoadingState, Panel, TextInput } from '../../ui'
import { hasWords } from './search'

const props = defineProps<{ clusterId?: string }>()
const PAGE_ROWS = 100
const TONES = { critical: 'lost', warning: 'risk', info: 'neutral' } as const
const { t } = useI18n()
const [access, live, clusters, client, time, toasts] = [
  useAccess(),
  useAlerts(),
  useClusters(),
  useConsole(),
  useTime(),
  useToasts(),
]
const [formatMessage, incidentText, describe] = [useMessageFormatter(), useIncidentText(), useFailureFormatter()]
const own = props.clusterId === undefined ? null : useClusterIncidents(props.clusterId)
const [search, rowsMax] = [ref(''), ref(PAGE_ROWS)]
const rows = computed(() =>
  (own?.alerts.value ?? live.active ?? []).filter(
    ({ clusterId, code, sentence }) =>
      search.value === '' || hasWords(search.value, [clusters.nameOf(clusterId), code, formatMessage(sentence)]),
  ),
)
const columns = computed(() =>
  ['severity', 'since', ...(own ? [] : ['cluster']), 'alert', 'state'].map((id) => ({ id, text: t(`fleet.${id}`) })),
)
const stateOf = ({ silencedUntilMs, phase }: AlertState): string =>
  silencedUntilMs !== null ? 'silenced' : phase === 'pending' ? phase : 'firing'

async function acknowledge(alertId: string): Promise<void> {
  const result = await client.call('health.acknowledge', { alertId, note: '' })
  if (!result.ok) toasts.fail(t('incidents.notAcknowledged'), result.error)
}
</script>

<template>
  <div class="q-page">
    <div class="q-toolbar">
      <TextInput v-model="search" type="search" :label="t('fleet.search')" :placeholder="t('fleet.search')" />
      <small v-if="!own && !time.isLive">{{ t('fleet.onlyLive') }}</small>
    </div>
    <FailureNotice v-if="own?.failure.value" :words="describe(own.failure.value)" />
    <LoadingState v-else-if="!(own?.hasAlerts.value ?? live.active)" />
    <Panel v-else flush>
      <EmptyState v-if="rows.length === 0" :title="t(search ? 'fleet.noMatch' : 'incidents.alert.none')" />
      <DataTable
        v-else
        :label="t('shell.tabs.active-alerts')"
        :rows="rows.slice(0, rowsMax)"
        :columns="columns"
        :row-key="({ id }) => id"
      >
        <template #cell-severity="{ row }"
          ><Badge :tone="TONES[row.severity]">{{ t(`rules.severities.${row.severity}`) }}</Badge></template
        >
        <template #cell-since="{ row }"><time>{{ incidentText.short(row.sinceMs) }}</time></template>
        <template #cell-cluster="{ row }">
          <RouterLink
            v-if="clusters.byId(row.clusterId)"
            :to="{ name: 'incidents', params: { clusterId: row.clusterId } }"
            >{{ clusters.nameOf(row.clusterId) }}</RouterLink
          >
          <template v-else>{{ t('shell.product') }}</template>
        </template>
        <template #cell-alert="{ row }">{{ formatMessage(row.sentence) }}</template>
        <template #cell-state="{ row }">
          <div class="q-toolbar">
            {{ t(`incidents.alert.${stateOf(row)}`) }}
            <AdviceActions
              v-if="time.isLive && row.phase === 'firing'"
              primary
              :cluster-id="row.clusterId"
              :advice="row.advice"
              :alerts="[row]"
            />
            <Badge v-if="row.acknowledged">{{ t('fleet.states.acknowledged') }}</Badge>
            <Button
              v-else-if="time.isLive && row.phase === 'firing' && access.can('operate', row.clusterId)"
              size="s"
              @press="acknowledge(row.id)"
              >{{ t('incidents.acknowledge') }}</Button
            >
          </div>
        </template>
      </DataTable>
    </Panel>
    <p v-if="rows.length > rowsMax">
      <Button size="s" @press="rowsMax += PAGE_ROWS">{{ t('incidents.more') }}</Button>
    </p>
  </div>
</template>
