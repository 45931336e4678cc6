<script setup lang="ts">
/** The topology as two tables: members, and links in each direction. */
import { computed } from 'vue'
import { DOMAIN_LEVELS, isUnknown } from '#core/observation'
import type { TopologyLink, TopologyNode } from '#core/observe/types'
import { useFormat, useTime } from '../../composables'
import ConditionMark from '../../components/ranking/ConditionMark.vue'
import { formatEpoch } from '../../composables/epoch/epoch'
import { useTerms } from '../../composables/state/useTerms'
import { kindText, ratesOf, roleTextOf, rttText, type ProcessStates } from '../../composables/drawing/drawing'
import { JOINT_VOTE_LABELS, LINK_STATE_LABELS, REACHABILITY_LABELS } from '../../composables/labels/members'
import { DataTable } from '../../ui'
import type { Column } from '../../ui/data-table'
import { labelIn, locale, tr } from '../../ui/i18n'
import { TOPOLOGY_COLUMN_LABELS } from './labels'
import PagedRows from './PagedRows.vue'
import type { Card } from './useCards'

const props = defineProps<{
  clusterId: string
  cards: readonly Card[]
  nodes: readonly TopologyNode[]
  links: readonly TopologyLink[]
  nameOf: (id: string) => string
  processes: ProcessStates
  selected: string | null
  found: ReadonlySet<string> | null
}>()
const emit = defineEmits<{ select: [nodeId: string]; selectLink: [from: string, to: string] }>()
const format = useFormat()
const time = useTime()
const matches = (id: string): boolean => props.found?.has(id) ?? true
const reachabilityOf = ({ reachability, stale }: TopologyNode): string =>
  labelIn(REACHABILITY_LABELS, reachability) + (stale ? ` · ${tr`stale`}` : '')
const terms = useTerms(() => props.clusterId)
const epochKind = computed(() => props.nodes.flatMap(({ fence }) => (isUnknown(fence) ? [] : fence.kind))[0])
const matchingNodes = computed(() =>
  props.nodes
    .filter(({ id }) => matches(id))
    .map((node) => ({ ...node, card: props.cards.find(({ id }) => id === node.id) })),
)
const matchingLinks = computed(() => props.links.filter(({ from, to }) => matches(from) || matches(to)))

const titled = <Row>(
  columns: readonly (Omit<Column<Row>, 'text'> & { readonly id: keyof typeof TOPOLOGY_COLUMN_LABELS })[],
): Column<Row>[] =>
  columns.map((column) => ({
    ...column,
    text:
      column.id === 'epoch' && epochKind.value
        ? terms.epoch(epochKind.value)
        : labelIn(TOPOLOGY_COLUMN_LABELS, column.id),
  }))
function roleOf(node: TopologyNode): string {
  const role = roleTextOf(node, props.processes, terms.role)
  return node.half || !node.voter
    ? `${role} · ${node.half ? labelIn(JOINT_VOTE_LABELS, node.half) : tr`non-voting`}`
    : role
}
const ageOf = ({ heardAtMs, reachability }: TopologyNode): string | null =>
  heardAtMs === null || reachability !== 'ok' ? null : format.value.span(Math.max(0, time.atMs - heardAtMs))
const nodeColumns = computed(() =>
  titled<(typeof matchingNodes.value)[number]>([
    { id: 'name', isHeader: true },
    { id: 'role', value: roleOf },
    { id: 'epoch', value: ({ fence }) => (isUnknown(fence) ? null : formatEpoch(fence)) },
    { id: 'state' },
    { id: 'source' },
    { id: 'lag', align: 'end', value: ({ card }) => card?.lag ?? '' },
    {
      id: 'domain',
      value: ({ location }) => DOMAIN_LEVELS.flatMap((level) => location?.[level] ?? []).join(', ') || null,
    },
    { id: 'endpoint', mono: true, value: ({ endpoint }) => endpoint },
    { id: 'age', align: 'end', value: ageOf },
  ]).filter(({ id }) => id !== 'epoch' || epochKind.value),
)
const messagesOf = (link: TopologyLink): string =>
  ratesOf(link)
    .map(({ kind, perSecond }) => `${kindText(kind)} ${format.value.number(perSecond, perSecond < 10 ? 1 : 0)}/s`)
    .join(' · ')
const linkColumns = computed(() =>
  titled<TopologyLink>([
    { id: 'from', isHeader: true },
    { id: 'to', value: ({ to }) => props.nameOf(to) },
    { id: 'state', value: ({ state }) => labelIn(LINK_STATE_LABELS, state) },
    { id: 'rtt', align: 'end', value: ({ rttMs }) => rttText(rttMs, locale.value) },
    {
      id: 'bytes',
      align: 'end',
      value: ({ bytesPerSecond: rate }) => (isUnknown(rate) ? null : `${format.value.bytes(rate)}/s`),
    },
    { id: 'messages', value: (link) => messagesOf(link) || null },
  ]),
)
</script>

<template>
  <div class="tables">
    <PagedRows v-slot="{ shown }" :rows="matchingNodes" :label="tr`Members`">
      <h2>{{ tr`Members` }}</h2>
      <DataTable
        :label="tr`Members`"
        :rows="shown"
        :columns="nodeColumns"
        :row-key="({ id }) => id"
        :tone="({ id }) => (id === selected ? 'selected' : null)"
      >
        <template #cell-name="{ row }">
          <button type="button" class="q-link" @click="emit('select', row.id)">{{ row.name }}</button>
        </template>
        <template #cell-state="{ row }">
          <ConditionMark v-if="row.card" :condition="row.card.condition">{{
            row.card.isOld && !row.plannedStop ? reachabilityOf(row) : row.card.state
          }}</ConditionMark>
          <template v-else>{{ reachabilityOf(row) }}</template>
        </template>
        <template #cell-source="{ row }"
          >{{ nameOf(row.card?.sourceId ?? '') }} <small>{{ row.card?.mode }}</small></template
        >
      </DataTable>
    </PagedRows>
    <PagedRows
      v-if="links.some(({ state }) => state !== 'unknown')"
      v-slot="{ shown }"
      :rows="matchingLinks"
      :label="tr`Links, in each direction`"
    >
      <h2>{{ tr`Links, in each direction` }}</h2>
      <DataTable
        :label="tr`Links, in each direction`"
        :rows="shown"
        :columns="linkColumns"
        :row-key="({ from, to }) => `${from}>${to}`"
        :tone="({ state }) => (state === 'down' ? 'lost' : null)"
      >
        <template #cell-from="{ row }">
          <button type="button" class="q-link" @click="emit('selectLink', row.from, row.to)">
            {{ nameOf(row.from) }}
          </button>
        </template>
      </DataTable>
    </PagedRows>
  </div>
</template>

<style scoped>
.tables {
  display: flex;
  flex-direction: column;
  gap: var(--space-6);
  padding: var(--space-3) var(--space-3) var(--space-3) 0;
  white-space: nowrap;
}
h2 {
  padding-left: var(--space-3);
}
.q-link {
  font-size: inherit;
}
</style>
