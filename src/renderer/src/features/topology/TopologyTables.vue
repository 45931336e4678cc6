<script setup lang="ts">
/** The topology as two tables: members, and links in each direction. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { DOMAIN_LEVELS, isUnknown } from '#core/observation'
import type { TopologyLink, TopologyNode } from '#core/observe/types'
import { useFormat, useTime } from '../../composables'
import ConditionMark from '../../components/ranking/ConditionMark.vue'
import { formatEpoch } from '../../composables/epoch/epoch'
import { useTerms } from '../../composables/state/useTerms'
import { kindText, ratesOf, roleTextOf, rttText, type ProcessStates } from '../../composables/drawing/drawing'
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
const { t, locale } = useI18n()
const format = useFormat()
const time = useTime()
const NUMERIC_COLUMNS: readonly string[] = ['lag', 'age', 'rtt', 'bytes']
const matches = (id: string): boolean => props.found?.has(id) ?? true
const reachabilityOf = ({ reachability, stale }: TopologyNode): string =>
  t(`topology.reachability.${reachability}`) + (stale ? ` · ${t('drawing.stale')}` : '')
const terms = useTerms(() => props.clusterId)
const epochKind = computed(() => props.nodes.flatMap(({ fence }) => (isUnknown(fence) ? [] : fence.kind))[0])
const columns = computed(() => [
  'name',
  'role',
  ...(epochKind.value ? ['epoch'] : []),
  'state',
  'source',
  'lag',
  'domain',
  'endpoint',
  'age',
])
const matchingNodes = computed(() =>
  props.nodes
    .filter(({ id }) => matches(id))
    .map((node) => ({ ...node, card: props.cards.find(({ id }) => id === node.id) })),
)
const matchingLinks = computed(() => props.links.filter(({ from, to }) => matches(from) || matches(to)))
</script>

<template>
  <div class="tables">
    <PagedRows v-slot="{ shown }" :rows="matchingNodes" :label="t('topology.members')">
      <table>
        <caption>
          {{ t('topology.members') }}
        </caption>
        <thead>
          <tr>
            <th
              v-for="column of columns"
              :key="column"
              scope="col"
              :class="{ figure: NUMERIC_COLUMNS.includes(column) }"
            >
              {{ column === 'epoch' && epochKind ? terms.epoch(epochKind) : t(`topology.columns.${column}`) }}
            </th>
          </tr>
        </thead>
        <tbody>
          <tr v-for="node of shown" :key="node.id" :class="{ selected: node.id === selected }">
            <th scope="row"><button type="button" @click="emit('select', node.id)">{{ node.name }}</button></th>
            <td>
              {{ roleTextOf(node, processes, terms.t)
              }}<template v-if="node.half || !node.voter">
                · {{ t(node.half ? `drawing.halves.${node.half}` : 'drawing.nonVoter') }}</template
              >
            </td>
            <td v-if="epochKind">{{ isUnknown(node.fence) ? '–' : formatEpoch(node.fence) }}</td>
            <td>
              <ConditionMark v-if="node.card" :condition="node.card.condition">{{
                node.card.isOld ? reachabilityOf(node) : node.card.state
              }}</ConditionMark
              ><template v-else>{{ reachabilityOf(node) }}</template>
            </td>
            <td>{{ nameOf(node.card?.sourceId ?? '') }} <small>{{ node.card?.mode }}</small></td>
            <td class="figure">{{ node.card?.lag }}</td>
            <td>{{ DOMAIN_LEVELS.flatMap((level) => node.location?.[level] ?? []).join(', ') || '–' }}</td>
            <td class="mono">{{ node.endpoint }}</td>
            <td class="figure">
              {{
                node.heardAtMs === null || node.reachability !== 'ok'
                  ? '–'
                  : format.span(Math.max(0, time.atMs - node.heardAtMs))
              }}
            </td>
          </tr>
        </tbody>
      </table>
    </PagedRows>
    <PagedRows
      v-if="links.some(({ state }) => state !== 'unknown')"
      v-slot="{ shown }"
      :rows="matchingLinks"
      :label="t('topology.links')"
    >
      <table>
        <caption>
          {{ t('topology.links') }}
        </caption>
        <thead>
          <tr>
            <th
              v-for="column of ['from', 'to', 'state', 'rtt', 'bytes', 'messages']"
              :key="column"
              scope="col"
              :class="{ figure: NUMERIC_COLUMNS.includes(column) }"
            >
              {{ t(`topology.columns.${column}`) }}
            </th>
          </tr>
        </thead>
        <tbody>
          <tr v-for="link of shown" :key="`${link.from}>${link.to}`">
            <th scope="row">
              <button type="button" @click="emit('selectLink', link.from, link.to)">{{ nameOf(link.from) }}</button>
            </th>
            <td>{{ nameOf(link.to) }}</td>
            <td :class="link.state">{{ t(`drawing.linkState.${link.state}`) }}</td>
            <td class="figure">{{ rttText(link.rttMs, locale) ?? '–' }}</td>
            <td class="figure">
              {{ isUnknown(link.bytesPerSecond) ? '–' : `${format.bytes(link.bytesPerSecond)}/s` }}
            </td>
            <td>
              {{
                ratesOf(link)
                  .map(
                    (rate) =>
                      `${kindText(rate.kind, t)} ${format.number(rate.perSecond, rate.perSecond < 10 ? 1 : 0)}/s`,
                  )
                  .join(' · ') || '–'
              }}
            </td>
          </tr>
        </tbody>
      </table>
    </PagedRows>
  </div>
</template>

<style scoped>
.tables {
  display: flex;
  flex-direction: column;
  gap: var(--space-6);
  padding: var(--space-4);
  overflow: auto;
  height: 100%;
}
table {
  width: 100%;
  font-variant-numeric: tabular-nums;
}
caption {
  text-align: left;
  font-weight: var(--weight-strong);
  padding-bottom: var(--space-2);
}
th,
td {
  padding: 4px var(--space-3) 4px 0;
  border-bottom: 1px solid var(--line);
  text-align: left;
  white-space: nowrap;
}
th.figure,
td.figure {
  text-align: right;
}
th button {
  padding: 0;
  border: 0;
  background: none;
  color: var(--accent);
  font-weight: var(--weight-medium);
}
th button:hover {
  text-decoration: underline;
}
.selected {
  background: var(--surface-selected);
}
.down {
  color: var(--state-lost);
}
</style>
