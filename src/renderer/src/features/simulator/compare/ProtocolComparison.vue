<script setup lang="ts">
/**
 * Compares all protocols under the same load and faults. Rows fill in as their runs finish, and each value opens its
 * run.
 */
import { computed, onMounted, watch } from 'vue'
import { Dices } from 'lucide-vue-next'
import { PROTOCOL_NAMES } from '#managed/core/protocols'
import { BANDS, COMPARED_MS } from '#managed/sim'
import { PROTOCOL_LABELS } from '#renderer/composables/labels/managed'
import {
  Button,
  Checkbox,
  CopyButton,
  Field,
  IconButton,
  Notice,
  NumberInput,
  Panel,
  Progress,
  Select,
  Switch,
} from '#renderer/ui'
import { SEED_MAX } from '#renderer/composables/simulation/choices'
import { labelIn, locale, tr } from '#renderer/ui/i18n'
import { useSimulator } from '../useSimulator'
import {
  COMPARE_BAND_LABELS,
  COMPARE_COLUMN_LABELS,
  COMPARE_NEED_LABELS,
  COMPARE_UNIT_LABELS,
  COMPARE_UNMET_LABELS,
} from './labels'
import { STEADY_STATE_MS, COLUMNS, letterOf, REQUIREMENTS, pausedMs, type Column, type Requirement } from './metrics'
import RateStrip from './RateStrip.vue'
import { LOADS, useComparison } from './useComparison'

const comparison = useComparison()
const simulator = useSimulator()
const REQUIREMENT_NAMES = Object.keys(REQUIREMENTS) as Requirement[]
const number = (value: number | null, digits: number): string =>
  value?.toLocaleString(locale.value, {
    minimumFractionDigits: value === 0 ? 0 : digits,
    maximumFractionDigits: digits,
  }) ?? tr`unknown`

const rows = computed(() =>
  PROTOCOL_NAMES.map((protocol) => {
    const run = comparison.runs.find(({ plan }) => plan.protocol === protocol)
    return {
      protocol,
      name: labelIn(PROTOCOL_LABELS, protocol),
      run,
      unmet: run && REQUIREMENT_NAMES.find((need) => comparison.needs[need] && !REQUIREMENTS[need](run.plan)),
    }
  }),
)
const measured = computed(() =>
  rows.value.flatMap(({ name, run, unmet }) =>
    run?.figures ? [{ name, figures: run.figures, seed: run.plan.seed, fits: !unmet }] : [],
  ),
)

function markOf(column: Column, value: number | null): string {
  if (column.best === 'none') return value !== null && value > 0 ? 'harm' : ''
  const values = measured.value.flatMap(({ figures, fits }) => (fits ? (column.value(figures) ?? []) : []))
  return value?.toFixed(column.digits) ===
    (column.best === 'most' ? Math.max(...values) : Math.min(...values)).toFixed(column.digits)
    ? 'best'
    : ''
}
const shareOf = (column: Column, value: number | null): string =>
  `${(100 * (value ?? 0)) / Math.max(1e-9, ...measured.value.map(({ figures }) => column.value(figures) ?? 0))}%`

const findings = computed(() =>
  BANDS.map((band) => {
    const list = (items: readonly string[]): string => new Intl.ListFormat(locale.value).format(items)
    const all = measured.value
      .map(({ name, figures }) => ({ name, ms: pausedMs(figures, band), lost: figures.lost }))
      .sort((a, b) => b.ms - a.ms)
    const paused = all.filter(({ ms }) => ms > 0).map(({ name, ms }) => tr`${number(ms / 1_000, 1)} s in ${name}`)
    const wentOn = all.filter(({ ms }) => ms === 0).map(({ name }) => name)
    const lostBy =
      band.name === 'lost' ? all.filter(({ lost }) => lost > 0).map(({ name, lost }) => `${name} (${lost})`) : []
    return {
      name: band.name,
      text: [
        paused.length > 0 && tr`Writes paused for ${list(paused)}.`,
        wentOn.length > 0 && tr`${list(wentOn)} kept accepting writes.`,
        lostBy.length > 0 && tr`Acknowledged writes were lost in ${list(lostBy)}.`,
      ]
        .filter(Boolean)
        .join(' '),
    }
  }),
)

const asTable = (): string =>
  [
    [
      tr`Type`,
      tr`Seed`,
      ...COLUMNS.map(({ name }) => `${labelIn(COMPARE_COLUMN_LABELS, name)} (${labelIn(COMPARE_UNIT_LABELS, name)})`),
    ],
    ...measured.value.map(({ name, seed, figures }) => [
      name,
      seed,
      ...COLUMNS.map(({ value, digits }) => value(figures)?.toFixed(digits) ?? ''),
    ]),
  ]
    .map((cells) => cells.join('\t'))
    .join('\n')

onMounted(() => {
  if (comparison.runs.length === 0 && !comparison.isRunning) comparison.run()
})
watch(comparison.choices, () => comparison.run())
</script>

<template>
  <div class="compare">
    <div class="choices">
      <Field :label="tr`Nodes`"
        ><Select
          v-model="comparison.choices.tolerates"
          :options="
            ([1, 2] as const).map((value) => ({ value, text: tr`${2 * value + 1} (PBFT needs ${3 * value + 1})` }))
          "
      /></Field>
      <Field :label="tr`Load`"
        ><Select
          v-model="comparison.choices.load"
          :options="
            LOADS.map((load, value) => ({
              value,
              text: tr`${load.writers} writing, ${load.readers} reading, ${load.valueBytes} B`,
            }))
          "
      /></Field>
      <Field :label="tr`Seed`"><NumberInput v-model="comparison.choices.seed" :min="1" :max="SEED_MAX" /></Field>
      <IconButton :label="tr`New random seed`" @press="comparison.choices.seed = Math.ceil(Math.random() * SEED_MAX)"
        ><Dices :size="16"
      /></IconButton>
      <Checkbox
        :label="tr`Four faults in sequence`"
        :model-value="comparison.choices.hasFaults"
        @update:model-value="comparison.choices.hasFaults = $event === true"
      />
      <span class="q-grow" />
      <CopyButton :text="asTable" :label="tr`Copy as a table`" />
      <Button size="s" variant="primary" @press="comparison.isRunning ? comparison.stop() : comparison.run()">{{
        comparison.isRunning ? tr`Stop` : tr.context('compare')`Run again`
      }}</Button>
    </div>
    <Notice v-if="comparison.failure" severity="critical">{{
      tr`The simulator stopped: ${comparison.failure}`
    }}</Notice>
    <Panel
      :heading="tr`The same load and the same faults`"
      :note="tr`Each value opens its run. The best that meets your requirements is underlined.`"
      flush
    >
      <table :aria-busy="comparison.isRunning">
        <thead>
          <tr>
            <th scope="col" class="kind">{{ tr`Type` }}</th>
            <th scope="col" class="strip">
              {{ tr`Writes over ${COMPARED_MS / 1_000} s` }}
              <small aria-hidden="true"
                ><b
                  v-for="(band, i) of comparison.choices.hasFaults ? BANDS : []"
                  :key="band.name"
                  class="letter"
                  :style="{ left: `${(100 * band.atMs) / COMPARED_MS}%` }"
                  >{{ letterOf(i) }}</b
                ></small
              >
            </th>
            <th v-for="{ name } of COLUMNS" :key="name" scope="col">
              {{ labelIn(COMPARE_COLUMN_LABELS, name) }}<small>{{ labelIn(COMPARE_UNIT_LABELS, name) }}</small>
            </th>
          </tr>
        </thead>
        <tbody>
          <tr v-for="({ protocol, name, run, unmet }, at) of rows" :key="protocol" :class="{ unfit: unmet }">
            <th scope="row" class="kind">
              {{ name
              }}<small v-if="run">{{
                unmet ? labelIn(COMPARE_UNMET_LABELS, unmet) : tr`${run.plan.nodes} members, seed ${run.plan.seed}`
              }}</small>
            </th>
            <template v-if="run?.figures">
              <td><RateStrip :figures="run.figures" :has-faults="run.plan.faults.length > 0" /></td>
              <td v-for="column of COLUMNS" :key="column.name">
                <button
                  type="button"
                  class="figure"
                  :class="markOf(column, column.value(run.figures))"
                  :title="tr`Open the run of ${name} with seed ${run.plan.seed}`"
                  @click="simulator.openAt(run.plan, column.atMs?.(run.figures) ?? STEADY_STATE_MS)"
                >
                  {{ number(column.value(run.figures), column.digits) }}
                  <span class="bar"><span :style="{ width: shareOf(column, column.value(run.figures)) }" /></span>
                </button>
              </td>
            </template>
            <td v-else :colspan="COLUMNS.length + 1" class="faint open">
              <Button v-if="run" size="s" @press="simulator.openAt(run.plan, COMPARED_MS)">{{
                tr`An invariant was violated: open the run`
              }}</Button>
              <Progress v-else-if="comparison.isRunning && at === comparison.runs.length" :label="name" />
              <template v-else>{{
                comparison.isRunning ? tr`This run is queued.` : tr`This run was not executed.`
              }}</template>
            </td>
          </tr>
        </tbody>
      </table>
    </Panel>
    <div class="below">
      <Panel :heading="tr`Your requirements`">
        <label v-for="need of REQUIREMENT_NAMES" :key="need" class="line"
          ><Switch v-model="comparison.needs[need]" :label="labelIn(COMPARE_NEED_LABELS, need)" />{{
            labelIn(COMPARE_NEED_LABELS, need)
          }}</label
        >
      </Panel>
      <Panel :heading="tr.context('compare')`Findings`">
        <p v-for="({ name, text }, i) of comparison.choices.hasFaults ? findings : []" :key="name" class="line">
          <b class="letter">{{ letterOf(i) }}</b
          ><span><strong>{{ labelIn(COMPARE_BAND_LABELS, name) }}</strong> {{ text }}</span>
        </p>
        <p class="faint">
          {{
            tr`A message takes about 5 ms, a flush 4 ms, and computation no time. Each read requests the last acknowledged write. Bytes are counted until the first fault. In leaderless protocols, faults target n1.`
          }}
        </p>
      </Panel>
    </div>
  </div>
</template>

<style scoped>
.compare {
  display: flex;
  flex-direction: column;
  gap: var(--space-3);
}
.choices {
  display: flex;
  flex-wrap: wrap;
  align-items: end;
  gap: var(--space-3);
}
.choices :deep(input) {
  max-width: 96px;
}
table {
  width: 100%;
  table-layout: fixed;
}
th,
td {
  padding: var(--space-1) var(--space-3);
  text-align: right;
}
thead th {
  font-size: var(--text-s);
  vertical-align: bottom;
}
thead th:not(.kind, .strip) {
  padding-left: 0;
}
tbody tr {
  height: 41px;
  border-top: 1px solid var(--line);
}
tbody th,
tbody td {
  padding-block: 0;
}
small {
  display: block;
  color: var(--text-3);
  font-size: var(--text-s);
  font-weight: var(--weight-normal);
}
.kind,
.strip,
.open {
  text-align: left;
}
.kind {
  width: 16%;
}
.strip {
  width: 23%;
}
.strip small {
  position: relative;
  height: 18px;
}
.strip .letter {
  position: absolute;
}
.letter {
  flex: none;
  width: 17px;
  height: 17px;
  border-radius: var(--radius-s);
  background: var(--text-2);
  color: var(--surface-1);
  font-size: var(--text-s);
  line-height: 17px;
  text-align: center;
}
.figure {
  width: 100%;
  padding: var(--space-1) 0;
  border: 0;
  background: none;
  color: inherit;
  text-align: right;
  font-variant-numeric: tabular-nums;
  cursor: pointer;
}
.figure:hover {
  color: var(--accent);
}
.best {
  font-weight: var(--weight-strong);
  text-decoration: underline 2px var(--accent);
  text-underline-offset: 3px;
}
.harm {
  color: var(--state-lost);
  font-weight: var(--weight-strong);
}
.bar {
  display: flex;
  justify-content: end;
  height: 4px;
  margin-top: var(--space-1);
  border-radius: 2px;
  background: var(--surface-pressed);
}
.bar span {
  border-radius: inherit;
  background: currentcolor;
  opacity: 0.65;
}
.unfit {
  background: var(--surface-0);
  color: var(--text-3);
}
.unfit .best {
  font-weight: inherit;
  text-decoration: none;
}
.unfit svg,
.unfit .bar {
  opacity: 0.4;
}
.below {
  display: grid;
  grid-template-columns: minmax(260px, 1fr) 3fr;
  gap: var(--space-3);
}
.line {
  display: flex;
  gap: var(--space-2);
  margin-bottom: var(--space-2);
}
</style>
