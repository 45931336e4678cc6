<script setup lang="ts">
/** One follower: its replication status, its current lag, and its lag over time. */
import { computed, useTemplateRef } from 'vue'
import { Download, Image } from 'lucide-vue-next'
import { isUnknown } from '#core/observation'
import type { FollowerLag } from '#core/observe/types'
import { saveFile } from '../../bridge/desktop'
import { useFormat, useToasts } from '../../composables'
import { marksFor, type ChartMark, type ChartSeries } from '../../composables/charts/points'
import type { TimeRange } from '../../composables/charts/range'
import { useLagText } from '../../composables/metrics/useLagText'
import TimeChart from '../../components/charts/TimeChart.vue'
import { FormattedNumber, IconButton } from '../../ui'
import { findLabel, labelIn, locale, tr } from '../../ui/i18n'
import {
  REPLICATION_BASIS_LABELS,
  REPLICATION_STAGE_LABELS,
  REPLICATION_STANDING_LABELS,
  REPLICATION_UNIT_LABELS,
} from './labels'
import { CEILING_MIN, lagText, lagStatusOf, type LagUnit } from './model'

const props = defineProps<{
  name: string
  lag: FollowerLag | null
  byName: string
  unit: LagUnit
  lines: readonly ChartSeries[]
  /** The maximum of the scale that all followers share. */
  ceiling?: number
  marks?: readonly ChartMark[]
  loading: boolean
  range: TimeRange
  momentMs: number | null
  silentAfterMs: number
  /** The member is currently the leader, so it has no lag. */
  leads: boolean
  /** There is no leader, and the lag is the member's own backlog. */
  isOwnBacklog?: boolean
  /** The label of a stall or divergence, which its lag may not show. */
  fault?: string | undefined
}>()
const emit = defineEmits<{ seek: [atMs: number] }>()
const format = useFormat()
const toasts = useToasts()
const chart = useTemplateRef<{ csv(): string; png(): Uint8Array | null }>('chart')

const lagStatus = computed(() =>
  props.leads ? 'leads' : props.fault ? 'faulty' : props.lag ? lagStatusOf(props.lag, props.silentAfterMs) : 'unknown',
)
const currentLagText = useLagText()
const shown = computed(() => props.lag && currentLagText(props.lag))
const unreachableForText = computed(() =>
  props.lag && !isUnknown(props.lag.silentForMs) ? format.value.span(props.lag.silentForMs) : '–',
)
const statusText = computed(() => {
  if (props.leads) return tr`current leader; its earlier lag is shown below`
  if (props.fault) return props.fault
  if (lagStatus.value === 'silent') return tr`no response for ${unreachableForText.value}: lag unknown`
  const { lag } = props
  if (!lag || lagStatus.value === 'unknown') return tr`lag not reported`
  const rate = isUnknown(lag.trendPerSecond)
    ? null
    : format.value.number(Math.abs(lag.trendPerSecond), Math.abs(lag.trendPerSecond) < 10 ? 1 : 0)
  const eta = isUnknown(lag.etaSeconds) ? null : format.value.span(lag.etaSeconds * 1000)
  if (lagStatus.value === 'catching-up' && eta !== null && rate !== null)
    return tr`catching up by ${rate} entries per second; in sync in ${eta}`
  if (lagStatus.value === 'catching-up') return tr`catching up by ${rate ?? '–'} entries per second`
  if (lagStatus.value === 'falling-behind') return tr`falling behind by ${rate ?? '–'} entries per second`
  return lagStatus.value === 'level' && props.isOwnBacklog
    ? tr`has applied everything it received`
    : (findLabel(REPLICATION_STANDING_LABELS, lagStatus.value) ?? '')
})
const chartLabel = computed(() => tr`Replication lag of ${props.name}, ${labelIn(REPLICATION_UNIT_LABELS, props.unit)}`)

async function save(kind: 'csv' | 'png'): Promise<void> {
  const content = kind === 'csv' ? chart.value?.csv() : chart.value?.png()
  if (content === undefined || content === null) return
  const result = await saveFile(`lag-${props.unit}-${props.name}.${kind}`, content)
  if (!result.ok) toasts.fail(tr`Could not save the file`, result.error)
}
</script>

<template>
  <section class="follower" :class="lagStatus" :aria-label="name">
    <header>
      <h2>{{ name }}</h2>
      <p class="now">
        <span v-if="lagStatus === 'silent'" class="silent">{{ unreachableForText }}</span
        ><FormattedNumber v-else-if="!leads" :value="shown" size="m" />
      </p>
      <p class="words"><span class="sign" aria-hidden="true" />{{ statusText }}</p>
      <p v-if="lag" class="by">
        {{ tr`reported by ${byName}` }} · {{ labelIn(REPLICATION_STAGE_LABELS, lag.stage) }} ·
        {{ labelIn(REPLICATION_BASIS_LABELS, lag.basis)
        }}<template v-if="!isUnknown(lag.flow)"> · <span class="mono">{{ lag.flow }}</span></template>
      </p>
      <span class="tools">
        <IconButton size="s" :label="tr`Save as PNG: ${chartLabel}`" @press="save('png')"
          ><Image :size="13"
        /></IconButton>
        <IconButton size="s" :label="tr`Save as CSV: ${chartLabel}`" @press="save('csv')"
          ><Download :size="13"
        /></IconButton>
      </span>
    </header>
    <div class="chart">
      <p v-if="lines.length === 0" class="none">
        {{ loading ? tr`Loading…` : tr.context('replication')`No data in this time range.` }}
      </p>
      <TimeChart
        v-else
        ref="chart"
        :label="chartLabel"
        :series="lines"
        :from-ms="range.fromMs"
        :to-ms="range.toMs"
        :locale="locale"
        :moment-ms="momentMs"
        :ceiling-at-least="Math.max(ceiling ?? 0, CEILING_MIN[unit])"
        :marks="marksFor(marks ?? [], 'lag', lag?.nodeId)"
        metric="lag"
        :unit="unit"
        :format-value="(value, isEstimate) => lagText(value, unit, locale, isEstimate)"
        :no-value-text="tr`not measured`"
        @seek="emit('seek', $event)"
      />
    </div>
  </section>
</template>

<style scoped>
.follower {
  display: flex;
  flex-direction: column;
  min-width: 0;
  background: var(--surface-2);
  border: 1px solid var(--line);
  border-radius: var(--radius-m);
}
header {
  display: grid;
  grid-template-columns: auto 1fr auto;
  gap: 0 var(--space-3);
  align-items: baseline;
  padding: var(--space-3) var(--space-3) var(--space-1);
}
header:last-child {
  padding-bottom: var(--space-3);
}
h2 {
  font-size: var(--text-m);
  font-weight: var(--weight-strong);
  color: var(--text-1);
}
.now {
  grid-column: 2;
}
.tools {
  grid-row: 1;
  grid-column: 3;
  display: flex;
}
.words,
.by {
  grid-column: 1 / -1;
  font-size: var(--text-s);
  color: var(--text-2);
}
.by {
  color: var(--text-3);
}
.silent {
  font-size: var(--figure-m);
  color: var(--state-lost);
}
.sign::before {
  margin-right: 5px;
  font-weight: var(--weight-strong);
}
.level .sign::before {
  content: '=';
  color: var(--state-ok);
}
.behind .sign::before {
  content: '≈';
}
.faulty .sign::before,
.falling-behind .sign::before {
  content: '▲';
  color: var(--state-risk);
}
.faulty .words,
.falling-behind .words {
  color: var(--state-risk);
}
.catching-up .sign::before {
  content: '▼';
  color: var(--state-ok);
}
.silent .sign::before,
.unknown .sign::before {
  content: '?';
}
.follower.silent {
  border-color: var(--state-lost);
}
.follower.silent .words {
  color: var(--state-lost);
}
.chart {
  display: grid;
  flex: 1 0 110px;
  padding: 0 var(--space-2) var(--space-2) 0;
}
.none {
  display: grid;
  place-items: center;
  height: 100%;
  color: var(--text-3);
  font-size: var(--text-s);
}
</style>
