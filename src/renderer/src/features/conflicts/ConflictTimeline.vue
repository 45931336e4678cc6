<script setup lang="ts">
/**
 * Shows one conflict: its writes on a lane per member, the network fault that separated them, and the same data as a
 * table.
 */
import { computed } from 'vue'
import type { ConflictView, VersionView } from '#contract/conflicts'
import { useDerivation, useFormat, useIncidents, useMessageFormatter, useTime } from '../../composables'
import { Badge, Button, Panel } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { CONFLICT_COLUMN_LABELS } from './labels'
import { valueText, resolutionText } from './model'

const props = defineProps<{ clusterId: string; conflict: ConflictView; versions: readonly VersionView[] }>()
const COLUMNS = ['version', 'value', 'written', 'member', 'client', 'stamp'] as const
/** The fraction of a lane used for writes; their labels need the rest. */
const LANE = { from: 0.08, width: 0.68 } as const
const formatMessage = useMessageFormatter()
const format = useFormat()
const time = useTime()
const incidents = useIncidents()
const derivation = useDerivation(() => props.clusterId)

const rows = computed(() => {
  const { outcome, winner } = props.conflict
  return [...props.versions, ...(outcome === 'joined' && winner ? [winner] : [])].map((each, at) => ({
    ...each,
    number: at + 1,
    text: valueText(each),
    isWinner: each.id === winner?.id,
  }))
})
const writtenAt = (lane: string) => rows.value.slice(0, props.versions.length).filter(({ nodeId }) => nodeId === lane)
const lanes = computed(() => [
  ...new Set([
    ...(derivation.value?.topology.nodes.map(({ id }) => id) ?? []),
    ...props.versions.map(({ nodeId }) => nodeId),
  ]),
])
const times = computed(() => [props.conflict.sinceMs, ...props.versions.map(({ atMs }) => atMs)])
function placeOf(atMs: number): string {
  const [fromMs, toMs] = [Math.min(...times.value), Math.max(...times.value)]
  return `${100 * Math.max(0, LANE.from + (LANE.width * (atMs - fromMs)) / Math.max(1, toMs - fromMs))}%`
}
/** A partition or link failure during which one of the versions was written. */
const networkIncident = computed(() =>
  incidents
    .of(props.clusterId)
    .find(
      ({ cause, sinceMs, untilMs }) =>
        ['partition', 'link-cut', 'link-failed'].includes(cause) &&
        sinceMs < props.conflict.sinceMs &&
        props.versions.some(({ atMs }) => atMs >= sinceMs && atMs <= (untilMs ?? Infinity)),
    ),
)
</script>

<template>
  <Panel class="story" :heading="conflict.key" :note="tr`who wrote what, by each member’s clock`">
    <template #tools><Button size="s" @press="time.goTo(conflict.sinceMs)">{{ tr`Go to this time` }}</Button></template>
    <div class="drawing">
      <p v-if="networkIncident" class="why">
        {{ format.when(networkIncident.sinceMs) }}
        {{ formatMessage(networkIncident.judgement.cause?.sentence ?? networkIncident.judgement.title) }}
      </p>
      <div class="lanes" aria-hidden="true">
        <i
          v-if="networkIncident"
          class="cut"
          :style="{
            left: placeOf(networkIncident.sinceMs),
            right: `calc(100% - ${placeOf(Math.min(conflict.sinceMs, networkIncident.untilMs ?? Infinity))})`,
          }"
        />
        <span class="met" :style="{ left: placeOf(conflict.sinceMs) }">{{
          tr`detected at ${format.clock(conflict.sinceMs)}`
        }}</span>
        <div v-for="lane of lanes" :key="lane" class="lane">
          <b class="name">{{ lane }}</b>
          <span v-for="row of writtenAt(lane)" :key="row.id" class="write" :style="{ left: placeOf(row.atMs) }">
            <span class="number">{{ row.number }}</span>
            <span v-if="row === writtenAt(lane).at(-1)" class="words"
              ><b>{{ row.text }}</b><span>{{ format.clock(row.atMs) }}</span></span
            >
          </span>
        </div>
      </div>
    </div>
  </Panel>
  <Panel
    class="versions"
    :heading="conflict.winner ? tr`What won, and why` : tr`Why no value wins`"
    :note="
      conflict.winner
        ? resolutionText(conflict, format.span)
        : tr`these writes are concurrent, and this cluster keeps siblings`
    "
    flush
  >
    <div class="scrolls" tabindex="0" role="group" :aria-label="tr`Version`">
      <table>
        <thead>
          <tr>
            <th v-for="column of COLUMNS" :key="column" scope="col">{{ labelIn(CONFLICT_COLUMN_LABELS, column) }}</th>
          </tr>
        </thead>
        <tbody>
          <tr v-for="row of rows" :key="row.id">
            <th scope="row">
              <span class="number" :title="row.id">{{ row.number }}</span> <Badge v-if="row.isWinner" tone="ok">{{
                tr`kept`
              }}</Badge>
            </th>
            <td class="value" :class="row.value?.bytes ? 'mono' : 'faint'">
              {{ row.text }} <small v-if="row.value?.isWhole === false">{{ format.bytes(row.value.bytes) }}</small>
            </td>
            <td>{{ format.when(row.atMs) }}</td>
            <td>{{ row.nodeId }}</td>
            <td><small>{{ row.clientId }}</small></td>
            <td><small>{{ row.stamp }}</small></td>
          </tr>
        </tbody>
      </table>
    </div>
  </Panel>
</template>

<style scoped>
table {
  width: 100%;
}
th,
td {
  padding: var(--space-2) var(--space-3);
  text-align: start;
  vertical-align: baseline;
}
tbody tr {
  border-top: 1px solid var(--line);
}
.story {
  flex: 1 0 auto;
  overflow-wrap: anywhere;
}
.versions {
  flex: none;
}
.drawing,
.lanes {
  display: flex;
  flex: 1;
  flex-direction: column;
  height: 100%;
  font-size: var(--text-s);
}
.why {
  padding-bottom: var(--space-1);
  color: var(--state-lost);
  text-align: center;
}
.lanes {
  position: relative;
  margin-left: 36px;
  padding-bottom: 16px;
}
.lane {
  position: relative;
  display: flex;
  flex: 1 0 38px;
  align-items: center;
  background: linear-gradient(var(--line-strong) 0 0) center / 100% 1px no-repeat;
}
.name {
  margin-left: -36px;
}
.cut,
.met {
  position: absolute;
  inset-block: 0;
}
.cut {
  background: var(--state-lost-soft);
}
.met {
  display: flex;
  align-items: end;
  padding-left: 6px;
  border-left: 2px solid var(--text-2);
}
.write {
  position: absolute;
  display: flex;
  align-items: center;
  gap: 6px;
  max-width: 24%;
  margin-left: -10px;
}
.words {
  display: grid;
  gap: 4px;
}
.words > * {
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
}
.number {
  display: inline-grid;
  flex: none;
  place-items: center;
  width: 20px;
  height: 20px;
  font-size: var(--text-s);
  color: var(--surface-2);
  background: var(--accent);
  border-radius: 50%;
}
b,
.number {
  font-weight: var(--weight-strong);
}
.scrolls {
  max-height: 40vh;
  overflow: auto;
  white-space: nowrap;
  outline-offset: -2px;
}
.value {
  width: 100%;
  min-width: 120px;
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}
</style>
