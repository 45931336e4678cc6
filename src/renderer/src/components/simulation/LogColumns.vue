<script setup lang="ts">
/** Logs of all members side by side, one row per index, so that a conflict appears as a row with two hues. */
import { computed } from 'vue'
import type { LogRow } from '#managed/sim'
import { parseEpochNumber } from '../../composables/epoch/epoch'
import { epochColour } from '../../ui/epoch'
import type { NodeLog } from '../../composables/simulation/messages'
import { findLabel, labelIn, tr } from '../../ui/i18n'
import { LOG_KIND_LABELS, LOG_STATE_LABELS } from './labels'

const props = defineProps<{ logs: readonly NodeLog[] }>()

const entryText = (row: LogRow): string =>
  row.command ?? findLabel(LOG_KIND_LABELS, row.kind.replace(' ', '-')) ?? row.kind
const indexes = computed(() => {
  const all = props.logs.flatMap((log) => log.rows.map((row) => row.index))
  if (all.length === 0) return []
  const [first, last] = [Math.min(...all), Math.max(...all)]
  return Array.from({ length: last - first + 1 }, (_, i) => last - i)
})
const rows = computed(() =>
  indexes.value.map((index) => ({
    index,
    cells: props.logs.map((log) => ({
      nodeId: log.nodeId,
      row: log.rows.find((row) => row.index === index),
      isCompacted: index < log.firstIndex,
    })),
  })),
)
</script>

<template>
  <div class="scroll">
    <table v-if="rows.length > 0" class="logs">
      <caption class="visually-hidden">
        {{ tr`The log of each member` }}
      </caption>
      <thead>
        <tr>
          <th scope="col">{{ tr`Index` }}</th>
          <th v-for="log of logs" :key="log.nodeId" scope="col">{{ log.nodeId }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="row of rows" :key="row.index">
          <th scope="row">{{ row.index }}</th>
          <td v-for="cell of row.cells" :key="cell.nodeId">
            <span
              v-if="cell.row"
              class="entry"
              :class="cell.row.state"
              :style="{ '--hue': epochColour(parseEpochNumber(cell.row.epoch) ?? 0) }"
              :title="`${labelIn(LOG_STATE_LABELS, cell.row.state)} · ${entryText(cell.row)}`"
            >
              <b>{{ cell.row.epoch }}</b><span class="what">{{ entryText(cell.row) }}</span
              ><span class="visually-hidden">{{ labelIn(LOG_STATE_LABELS, cell.row.state) }}</span>
            </span>
            <span v-else-if="cell.isCompacted" class="gone">{{ tr`in a snapshot` }}</span>
          </td>
        </tr>
      </tbody>
    </table>
    <p v-else class="none">{{ tr`No entries yet.` }}</p>
  </div>
  <ul class="key" aria-hidden="true">
    <li v-for="state of ['volatile', 'persisted', 'committed', 'applied']" :key="state">
      <i class="entry" :class="state" />{{ labelIn(LOG_STATE_LABELS, state) }}
    </li>
  </ul>
</template>

<style scoped>
.scroll {
  overflow-x: auto;
}
.logs {
  width: 100%;
  border-collapse: collapse;
  table-layout: fixed;
  font-size: var(--text-s);
  font-variant-numeric: tabular-nums;
}
.logs th {
  padding: 3px 6px;
  text-align: left;
  font-weight: var(--weight-medium);
  color: var(--text-2);
}
.logs thead th {
  border-bottom: 1px solid var(--line);
}
.logs tr > :first-child {
  width: 64px;
  text-align: right;
  color: var(--text-3);
}
.logs td {
  padding: 2px;
  height: 26px;
}
.entry {
  --hue: var(--text-3);
  display: flex;
  gap: 6px;
  align-items: center;
  height: 22px;
  padding: 0 6px;
  border: 1px solid var(--hue);
  border-radius: var(--radius-s);
  overflow: hidden;
}
.entry b {
  color: var(--hue);
  font-weight: var(--weight-strong);
}
.what {
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
  color: var(--text-1);
}
.volatile {
  border-style: dotted;
  opacity: 0.75;
}
.persisted {
  border-style: dashed;
}
.committed {
  border-left-width: 4px;
}
.applied {
  border-left-width: 4px;
  background: color-mix(in srgb, var(--hue) 14%, var(--surface-2));
}
.gone,
.none {
  color: var(--text-3);
  padding: 0 6px;
}
.none {
  padding: var(--space-3);
}
.key {
  display: flex;
  flex-wrap: wrap;
  gap: 0 var(--space-3);
  padding: var(--space-2) var(--space-3);
  font-size: var(--text-s);
  color: var(--text-2);
}
.key li {
  display: inline-flex;
  align-items: center;
  gap: 6px;
}
.key .entry {
  display: inline-block;
  width: 18px;
  height: 12px;
  padding: 0;
}
</style>
