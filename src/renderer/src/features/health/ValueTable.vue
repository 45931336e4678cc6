<script setup lang="ts">
/** Each member's values at the crosshair, or at the moment shown. A cell is empty where its metric does not apply. */
import { computed, ref } from 'vue'
import { isUnknown } from '#core/observation'
import { useFormat, useTime } from '../../composables'
import { shortNames } from '../../composables/format/names'
import { DATABASE_ROW, type MetricRow } from '../../composables/metrics/rows'
import { useForecast } from '../../composables/metrics/useForecast'
import { useMetricFormatter, type Cell, type useMemberMetrics } from '../../composables/metrics/useMemberMetrics'
import { useStable } from '../../composables/moments/useStable'
import { Button, Tooltip } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{
  clusterId: string
  metrics: ReturnType<typeof useMemberMetrics>
  rows: readonly MetricRow[]
}>()
const COLUMNS_MAX = 6
const [format, time] = [useFormat(), useTime()]
const { titleOf, textOf, reasonOf } = useMetricFormatter(props.clusterId)
const { forecast, text: forecastText } = useForecast(props.clusterId)
const page = ref(0)
const count = computed(() => props.metrics.members.value.length)
const first = computed(() => (page.value % Math.ceil(count.value / COLUMNS_MAX)) * COLUMNS_MAX)
const names = computed(() =>
  props.metrics.members.value.slice(first.value, first.value + COLUMNS_MAX).map(({ name }) => name),
)

function cellOf(
  row: MetricRow,
  { value, text, last, isHigh }: Cell,
): { text: string; reason?: string; isHigh?: boolean } {
  if (!isUnknown(value)) return { text: text ?? textOf(row, value), isHigh }
  if (value.unknown === 'not-reported' || value.unknown === 'not-supported') return { text: '' }
  const age = last ? tr`${format.value.duration(time.atMs - last.x)} old` : ''
  return { text: last ? (text ?? textOf(row, last.y)) : '–', reason: `${reasonOf(row, value.unknown)} ${age}` }
}
const quota = computed(
  () =>
    forecast.value &&
    tr`${format.value.percent(forecast.value.used / forecast.value.quota)} of ${format.value.bytes(forecast.value.quota)} quota; ${forecastText.value}`,
)
const lines = useStable(() =>
  props.rows
    .filter((row) => props.metrics.whyNone(row) !== 'not-supported')
    .map((row) => ({
      title: titleOf(row),
      note: row === DATABASE_ROW ? quota.value : null,
      cells: props.metrics
        .cellsOf(row)
        .slice(first.value, first.value + COLUMNS_MAX)
        .map((cell) => cellOf(row, cell)),
    })),
)
</script>

<template>
  <div class="values" tabindex="0" role="group" :aria-label="tr`Member health`">
    <table :aria-label="tr`Member health`">
      <thead>
        <tr>
          <td>
            <Button v-if="count > COLUMNS_MAX" size="s" @press="page += 1">{{
              tr`Members ${first + 1} to ${first + names.length} of ${count}: show the next page`
            }}</Button>
          </td>
          <th v-for="(name, at) of shortNames(names)" :key="at" scope="col" class="end" :title="names[at]">
            {{ name }}
          </th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="{ title, note, cells } of lines" :key="title">
          <th scope="row">{{ title }} <small>{{ note }}</small></th>
          <td v-for="({ text, reason, isHigh }, at) of cells" :key="at" class="end" :class="{ high: isHigh }">
            <Tooltip v-if="reason" :text="reason"><span class="faint" tabindex="0">{{ text }}</span></Tooltip>
            <template v-else
              ><span v-if="isHigh" role="img" :aria-label="tr`above threshold`">▴</span>{{ text }}</template
            >
          </td>
        </tr>
      </tbody>
    </table>
  </div>
</template>

<style scoped>
.values {
  overflow-x: auto;
}
table {
  width: 100%;
}
tbody tr {
  border-top: 1px solid var(--line);
}
th,
td {
  padding: 5px var(--space-3);
  text-align: start;
}
th {
  font-weight: var(--weight-medium);
}
.end {
  width: 12%;
  text-align: end;
  white-space: nowrap;
}
.high {
  color: var(--state-risk);
  font-weight: var(--weight-strong);
}
</style>
