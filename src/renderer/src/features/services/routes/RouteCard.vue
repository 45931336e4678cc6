<script setup lang="ts">
/** One route: where it leads and why. HAProxy's statistics are not recorded, so a past moment shows none. */
import { computed } from 'vue'
import { Trash2 } from 'lucide-vue-next'
import {
  needsConsole,
  type PastRoute,
  type RouteState,
  type RouteStatus,
  type RouteTarget,
  type Traffic,
} from '#contract/routes'
import { ok } from '#core/base'
import DeclaredBadge from '#renderer/components/config/DeclaredBadge.vue'
import {
  useAccess,
  useClusters,
  useConsole,
  useFailureFormatter,
  useFormat,
  useMessageFormatter,
} from '#renderer/composables'
import { Badge, DataTable, FailureNotice, IconButton } from '#renderer/ui'
import DisabledBadge from '#renderer/components/editing/DisabledBadge.vue'
import ResourceActions from '#renderer/components/editing/ResourceActions.vue'
import { ROUTE_STATE_LABELS } from '#renderer/composables/labels/routes'
import type { Column } from '#renderer/ui/data-table'
import { labelIn, tr } from '#renderer/ui/i18n'
import { useTimedQuery } from '../useTimedQuery'
import { TRAFFIC_COLUMN_LABELS, routeTargetLabels } from './labels'

const TONES = {
  serving: 'ok',
  holding: 'accent',
  empty: 'lost',
  failed: 'lost',
  stopped: 'unknown',
  unknown: 'unknown',
} as const satisfies Record<RouteState, string>

const props = defineProps<{ route: RouteStatus; atMs: number | null }>()
defineEmits<{ remove: []; changed: [] }>()
const [client, access, clusters, format] = [useConsole(), useAccess(), useClusters(), useFormat()]
const [describe, formatMessage] = [useFailureFormatter(), useMessageFormatter()]

const { result: past } = useTimedQuery<PastRoute | null>(async ({ atMs }, signal) =>
  atMs === undefined ? ok(null) : client.call('routes.past', { name: props.route.name, atMs }, { signal }),
)
const shown = computed(() => (props.atMs === null ? props.route : past.value?.ok ? past.value.value : null))
const problem = computed(() =>
  props.atMs === null ? props.route.problem : past.value?.ok === false ? past.value.error : null,
)

const subject = computed(() => {
  const { clusterId, service, group, to, split = {}, fallback, serveAs, callAs } = props.route
  const cluster = [clusterId && clusters.nameOf(clusterId), group].filter(Boolean).join('/')
  return [
    service ?? labelIn(routeTargetLabels(cluster), to),
    ...Object.entries(split).map(
      ([tag, percent]) => tr.context('routes')`${format.value.percent(percent / 100)} to ${tag}`,
    ),
    ...(fallback ? [tr`falls back to the primary`] : []),
    ...(serveAs ? [tr`serves as ${serveAs}`] : []),
    ...(callAs ? [tr`calls as ${callAs}`] : []),
  ].join(' · ')
})

const columns = computed((): Column<RouteTarget>[] => [
  { id: 'name', text: tr`Target` },
  { id: 'address', text: tr`Address`, width: '22%', minor: true },
  { id: 'share', text: tr`Share`, align: 'end', width: '12%', value: (row) => format.value.percent(row.share) },
  ...(props.atMs === null ? (['connections', 'errors', 'latency'] as const) : []).map((id) => ({
    id,
    text: labelIn(TRAFFIC_COLUMN_LABELS, id),
    align: 'end' as const,
    width: '12%',
  })),
])
const count = (value: number | undefined): string => (value === undefined ? '–' : format.value.number(value))
function latencyOf(traffic: Traffic | null): string {
  const ms = traffic?.latencyMs ?? null
  // HAProxy counts whole milliseconds.
  return ms === null ? '–' : ms === 0 ? `< ${format.value.duration(1)}` : format.value.duration(ms)
}
</script>

<template>
  <li :aria-label="route.name">
    <div class="head">
      <b>{{ route.name }}</b>
      <span class="mono">{{ route.host ? tr`${route.listen} on ${route.host}` : route.listen }}</span>
      <span class="faint">→ {{ subject }}</span>
      <DisabledBadge v-if="atMs === null && route.enabled === false" role="status" />
      <Badge v-else-if="atMs === null" role="status" :tone="TONES[route.state]">{{
        labelIn(ROUTE_STATE_LABELS, route.state)
      }}</Badge>
      <Badge v-if="shown?.isStale" tone="unknown">{{ tr`Stale` }}</Badge>
      <Badge
        v-if="atMs === null && needsConsole(route)"
        :tone="route.failover === 'authority-unheard' ? 'risk' : 'unknown'"
        >{{ tr`Needs a console` }}</Badge
      >
      <DeclaredBadge v-if="route.isDeclared" />
      <span class="gap" />
      <small v-if="atMs === null && route.traffic" class="faint">{{
        tr`Connections: ${count(route.traffic.connections)} open, ${count(route.traffic.connectionsTotal)} total. Errors: ${count(route.traffic.errors)}`
      }}</small>
      <template v-if="atMs === null && !route.isDeclared && access.canAll('admin')">
        <ResourceActions kind="route" :entry="route" @changed="$emit('changed')" />
        <IconButton size="s" :label="`${tr`Remove`}: ${route.name}`" @press="$emit('remove')"
          ><Trash2 :size="14" aria-hidden="true"
        /></IconButton>
      </template>
    </div>
    <FailureNotice v-if="problem" :words="describe(problem)" />
    <p v-if="shown" class="faint">{{ shown.reasons.map((each) => formatMessage(each)).join(' ') }}</p>
    <p v-if="atMs === null && route.failover" class="faint">
      {{ formatMessage({ key: `route.failover.${route.failover}`, parameters: {} }) }}
    </p>
    <DataTable
      v-if="shown && shown.targets.length > 0"
      :rows="shown.targets"
      :columns="columns"
      :row-key="(row) => `${row.address} ${shown?.targets.indexOf(row)}`"
      :label="`${tr`Target`}: ${route.name}`"
    >
      <template #cell-name="{ row }">
        {{ row.name }}
        <Badge v-if="row.problem" tone="risk">{{ tr`Not used: ${row.problem}` }}</Badge>
      </template>
      <template #cell-address="{ row }"><span class="mono">{{ row.address }}</span></template>
      <template #cell-connections="{ row }">{{ count(row.traffic?.connections) }}</template>
      <template #cell-errors="{ row }">{{ count(row.traffic?.errors) }}</template>
      <template #cell-latency="{ row }">{{ latencyOf(row.traffic) }}</template>
    </DataTable>
  </li>
</template>

<style scoped>
li {
  display: flex;
  flex-direction: column;
  gap: var(--space-2);
  overflow-wrap: anywhere;
}
li + li {
  margin-top: var(--space-4);
  padding-top: var(--space-4);
  border-top: 1px solid var(--line);
}
li p {
  font-size: var(--text-s);
}
.head {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2);
}
.gap {
  flex: 1;
}
</style>
