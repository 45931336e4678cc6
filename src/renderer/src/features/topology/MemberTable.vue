<script setup lang="ts">
/** A summary of the members: role, epoch, lag and disk latency. In a large cluster, plain followers come last. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { isUnknown, unknown, memberMetricOf, type NodeObservation } from '../../../../core/observation'
import type { ClusterDerivation } from '../../../../core/observe'
import { useFormat } from '../../composables'
import { namesWidthPx } from '../../composables/format/names'
import { isUnreported } from '../../composables/metrics/model'
import { FormattedNumber, Panel } from '../../ui'
import type { DrawingNode } from '../../ui/drawing/glyphs'
import GlyphShape from '../../ui/drawing/GlyphShape.vue'

const props = defineProps<{
  nodes: readonly DrawingNode[]
  derivation: ClusterDerivation
  observations: readonly NodeObservation[]
}>()
const emit = defineEmits<{ select: [nodeId: string]; all: [] }>()
const ROWS_MAX = 9
const { t } = useI18n()
const format = useFormat()
const shown = computed(() =>
  props.nodes.length <= ROWS_MAX
    ? props.nodes
    : props.nodes
        .toSorted((one, other) => Number(one.glyph === 'follower') - Number(other.glyph === 'follower'))
        .slice(0, ROWS_MAX),
)
const hasFlush = computed(() => isUnreported('flush-p99-ms', props.observations) !== true)
/** The width of the name column. Short names share the space with the roles. */
const nameStyle = computed(() => {
  const px = namesWidthPx(shown.value.map(({ name }) => name))
  return px > 48 ? { width: `${Math.min(px, hasFlush.value ? 80 : px) + 36}px` } : {}
})
/** In the first unit that the engine reports. */
function distanceOf({ entries, bytes, seconds }: ClusterDerivation['lag'][number]) {
  if (!isUnknown(entries)) return entries
  if (!isUnknown(bytes)) return format.value.bytes(bytes)
  return isUnknown(seconds) ? entries : format.value.duration(seconds * 1_000)
}
const rows = computed(() =>
  shown.value.map((node) => {
    const observation = props.observations.find(({ nodeId }) => nodeId === node.id)
    const flushMs = observation ? memberMetricOf(observation, 'flush-p99-ms') : unknown('not-measured')
    const lag = props.derivation.lag.find(({ nodeId }) => nodeId === node.id)
    const distance = lag && distanceOf(lag)
    const behind = observation?.reachability === 'ok' ? distance : unknown('unreachable')
    return { ...node, behind, flush: isUnknown(flushMs) ? flushMs : format.value.number(flushMs, 1) }
  }),
)
</script>

<template>
  <Panel flush>
    <table :aria-label="t('incidents.members.label')">
      <thead>
        <tr>
          <th scope="col" :style="nameStyle">{{ t('topology.columns.name') }}</th>
          <th scope="col">{{ t('topology.columns.role') }}</th>
          <th v-if="!derivation.store" scope="col" class="end">{{ t('topology.columns.epoch') }}</th>
          <th scope="col" class="end">{{ t('incidents.members.behind') }}</th>
          <th v-if="hasFlush" scope="col" class="end">{{ t('incidents.members.flush') }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="row of rows" :key="row.id" :class="{ stale: row.stale }" @click="emit('select', row.id)">
          <th scope="row">
            <span class="name"
              ><svg width="16" height="16" viewBox="-27 -27 54 54" aria-hidden="true">
                <GlyphShape :glyph="row.glyph" /></svg
              ><span :title="row.name">{{ row.name }}</span></span
            >
          </th>
          <td :class="{ down: row.glyph === 'down' || row.glyph === 'byzantine' }">{{ row.roleText }}</td>
          <td v-if="!derivation.store" class="end"><FormattedNumber :value="row.epochText" /></td>
          <td class="end">
            <FormattedNumber
              v-if="row.behind !== undefined || !['leader', 'primary', 'byzantine'].includes(row.glyph)"
              :value="row.behind ?? null"
            />
          </td>
          <td v-if="hasFlush" class="end"><FormattedNumber :value="row.flush" :unit="t('ui.units.ms')" /></td>
        </tr>
      </tbody>
    </table>
    <button v-if="nodes.length > rows.length" type="button" class="all" @click="emit('all')">
      {{ t('incidents.members.more', { count: nodes.length }) }}
    </button>
  </Panel>
</template>

<style scoped>
table {
  width: 100%;
  table-layout: fixed;
  font-size: var(--text-s);
}
th,
td {
  height: 28px;
  padding: 0 2px;
  text-align: left;
  overflow-wrap: anywhere;
}
tr > :first-child {
  padding-left: var(--space-3);
}
tr > :last-child {
  width: 84px;
  padding-right: var(--space-3);
}
thead {
  border-bottom: 1px solid var(--line);
}
tbody tr:hover {
  background: var(--surface-hover);
}
.end {
  width: 64px;
  text-align: right;
}
.name {
  display: flex;
  align-items: center;
  gap: 6px;
  font-weight: var(--weight-strong);
}
.name svg {
  flex: none;
}
.name span {
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
}
.stale {
  color: var(--text-3);
}
.down {
  color: var(--state-lost);
}
.all {
  width: 100%;
  padding: 6px var(--space-3);
  border: 0;
  border-top: 1px solid var(--line);
  background: none;
  color: var(--accent);
  font-size: var(--text-s);
  text-align: left;
  outline-offset: -2px;
}
</style>
