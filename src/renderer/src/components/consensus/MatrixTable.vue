<script setup lang="ts">
/**
 * Matrix of what each member reports. Differences are marked by symbol and label as well as colour; each cell shows its
 * source and age.
 */
import { computed } from 'vue'
import { epochLabels } from '#contract/field-labels'
import type { DisagreementMatrix, MatrixCell, MatrixColumn, TopologyNode } from '#core/observe/types'
import type { Epoch, ReplicationRoute } from '#core/observation'
import { parseEpochNumber } from '../../composables/epoch/epoch'
import ReportedValue from '../../ui/ReportedValue.vue'
import GlyphShape from '../../ui/drawing/GlyphShape.vue'
import EpochChip from '../../ui/EpochChip.vue'
import { labelIn, locale, tr } from '../../ui/i18n'
import { spanText } from '../../ui/span'
import { numberFormat } from '../../ui/intl'
import { MATRIX_COLUMN_LABELS, ROUTE_FIRST_LABELS } from './labels'

const props = defineProps<{
  matrix: DisagreementMatrix
  /** Used to mark the rows of proven Byzantine members. */
  members?: readonly TopologyNode[]
  nowMs: number
  noLeader: string
  /** The kind of epoch that this cluster uses, for labels. */
  fenceKind?: Epoch['kind']
  hasPrimary?: boolean
  route?: ReplicationRoute | undefined
}>()
const NUMERIC_COLUMNS: readonly MatrixColumn[] = ['last', 'committed', 'applied']

function headingOf(column: MatrixColumn): string {
  if (props.route && column === 'leader') return labelIn(ROUTE_FIRST_LABELS, props.route)
  if (props.hasPrimary && column === 'leader') return tr.context('drawing')`Primary`
  if (props.fenceKind && column === 'fence') return labelIn(epochLabels(''), props.fenceKind).trim()
  return props.route && column === 'fence' ? tr`Configuration` : labelIn(MATRIX_COLUMN_LABELS, column)
}
function textOf(cell: MatrixCell): string {
  if (!('value' in cell.claim)) return '–'
  const { value } = cell.claim
  if (cell.column === 'age') return spanText(Math.max(0, props.nowMs - Number(value)))
  if (cell.column === 'leader' && value === props.noLeader) return tr`none`
  if (NUMERIC_COLUMNS.includes(cell.column) && /^\d+$/.test(value))
    return numberFormat(locale.value).format(BigInt(value))
  return value
}
const epochOf = (cell: MatrixCell): bigint | null =>
  cell.column === 'fence' && 'value' in cell.claim ? parseEpochNumber(cell.claim.value) : null
const epochLabel = (cell: MatrixCell): string =>
  props.fenceKind === undefined ? textOf(cell) : labelIn(epochLabels(textOf(cell)), props.fenceKind)
const isByzantine = (nodeId: string): boolean =>
  props.members?.some(({ id, isProvenByzantine }) => id === nodeId && isProvenByzantine) === true
const differing = computed(() =>
  props.matrix.rows.flatMap((row) =>
    row.cells.filter((cell) => cell.verdict === 'differs').map((cell) => `${row.name}: ${headingOf(cell.column)}`),
  ),
)
</script>

<template>
  <div class="scroll">
    <table class="matrix">
      <caption class="visually-hidden">
        {{ tr`What each member reports.` }}
        {{ differing.length ? tr`Differences: ${differing.join('; ')}.` : tr`All responding members agree.` }}
      </caption>
      <thead>
        <tr>
          <th scope="col">{{ tr`Reported by` }}</th>
          <th
            v-for="column of matrix.columns"
            :key="column"
            scope="col"
            :class="{ figure: NUMERIC_COLUMNS.includes(column) || column === 'age' }"
          >
            {{ headingOf(column) }}
          </th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="row of matrix.rows" :key="row.nodeId" :class="{ stale: row.stale }">
          <th scope="row">
            {{ row.name }}
            <span v-if="isByzantine(row.nodeId)" class="byzantine"
              ><svg width="14" height="14" viewBox="-30 -30 60 60" aria-hidden="true">
                <GlyphShape glyph="byzantine" /></svg
              >{{ tr`Proven Byzantine` }}</span
            >
          </th>
          <td
            v-for="cell of row.cells"
            :key="cell.column"
            :class="[cell.verdict, { figure: NUMERIC_COLUMNS.includes(cell.column) || cell.column === 'age' }]"
            :data-cell="`${row.nodeId}/${cell.column}`"
          >
            <span class="cell">
              <span v-if="cell.verdict === 'differs'" class="sign" role="img" :aria-label="tr`differs`">≠</span>
              <span v-else-if="cell.verdict === 'behind'" class="sign" role="img" :aria-label="tr`behind`">◂</span>
              <ReportedValue :claim="cell.claim" :by-name="row.name" :now-ms="nowMs" :text="textOf(cell)">
                <EpochChip
                  v-if="epochOf(cell) !== null"
                  :value="epochOf(cell) ?? 0n"
                  :shown="textOf(cell)"
                  :word="epochLabel(cell)"
                  bare
                /><template v-else>{{ textOf(cell) }}</template>
              </ReportedValue>
            </span>
          </td>
        </tr>
      </tbody>
    </table>
  </div>
</template>

<style scoped>
.scroll {
  overflow-x: auto;
}
.matrix {
  width: 100%;
  font-variant-numeric: tabular-nums;
}
th,
td {
  padding: 5px var(--space-3);
  border-bottom: 1px solid var(--line);
  text-align: left;
  white-space: nowrap;
}
tbody th {
  font-weight: var(--weight-strong);
}
.figure {
  text-align: right;
}
.cell {
  display: inline-flex;
  align-items: center;
  gap: 5px;
}
.sign {
  font-weight: var(--weight-strong);
}
td.differs {
  background: var(--state-lost-soft);
  color: var(--state-lost);
  box-shadow: inset 0 0 0 1px var(--state-lost);
  font-weight: var(--weight-medium);
}
td.behind {
  background: var(--state-risk-soft);
  color: var(--state-risk);
  box-shadow: inset 0 0 0 1px var(--state-risk);
}
.stale td:not(.behind) {
  color: var(--text-3);
  font-style: italic;
}
.byzantine {
  display: inline-flex;
  align-items: center;
  gap: var(--space-1);
  margin-left: var(--space-1);
  color: var(--state-lost);
  font-size: var(--text-s);
  vertical-align: -2px;
}
</style>
