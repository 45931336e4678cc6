<script setup lang="ts">
/** The usage of the last days, with the overall limit and the prices. */
import { computed, reactive, ref, watch } from 'vue'
import { FUNCTION_LIMITS, type FunctionsState } from '#contract/functions'
import { useConsole, useFailureFormatter, useFormat, useRequest, useToasts } from '../../composables'
import { Button, DataTable, FailureNotice, Field, NumberInput, TextInput, type Column } from '../../ui'
import DeclaredNote from '../../components/config/DeclaredNote.vue'
import { labelIn, locale, tr } from '../../ui/i18n'
import { USAGE_PRICE_LABELS } from './labels'

const props = defineProps<{ state: FunctionsState }>()
const DAYS = 31
const PRICES = ['run', 'cpuSecond', 'gibSecond'] as const
const client = useConsole()
const format = useFormat()
const toasts = useToasts()
const describeFailure = useFailureFormatter()
const {
  run: load,
  value: days,
  failure,
} = useRequest((signal) => client.call('functions.usage', { days: DAYS }, { signal }))
watch(
  () => props.state,
  () => load(),
  { immediate: true },
)
const costFormat = computed(() => new Intl.NumberFormat(locale.value, { maximumSignificantDigits: 6 }))

const { settings } = props.state
const concurrency = ref(settings.concurrency)
const textOf = (key: (typeof PRICES)[number]): string => String(settings.prices?.[key] ?? '')
const prices = reactive({ run: textOf('run'), cpuSecond: textOf('cpuSecond'), gibSecond: textOf('gibSecond') })
const isPrice = (text: string): boolean => Number(text) >= 0 && Number(text) <= 1e9

async function save(): Promise<void> {
  const texts = Object.values(prices)
  if (!texts.every(isPrice)) return
  const given = { run: Number(prices.run), cpuSecond: Number(prices.cpuSecond), gibSecond: Number(prices.gibSecond) }
  const next = { concurrency: concurrency.value, prices: texts.join('').trim() === '' ? null : given }
  const result = await client.call('functions.setSettings', { settings: next })
  if (!result.ok) toasts.fail(tr`The settings could not be saved`, result.error)
}
const columns = computed((): Column<NonNullable<typeof days.value>[number]>[] => [
  { id: 'day', text: tr`Day (UTC)`, value: (row) => row.day },
  { id: 'function', text: tr`Function`, mono: true, value: (row) => row.function },
  { id: 'runs', text: tr.context('functions')`Runs`, align: 'end', value: (row) => format.value.number(row.runs) },
  { id: 'cpu', text: tr`CPU seconds`, align: 'end', value: (row) => format.value.number(row.cpuSeconds, 2) },
  {
    id: 'memory',
    text: tr`Peak memory`,
    align: 'end',
    value: (row) => (row.peakMemoryBytes === null ? tr`unknown` : format.value.bytes(row.peakMemoryBytes)),
  },
  {
    id: 'cost',
    text: tr`Cost`,
    align: 'end',
    value: (row) => (row.cost === null ? null : costFormat.value.format(row.cost)),
  },
])
</script>

<template>
  <FailureNotice v-if="failure" :words="describeFailure(failure)" />
  <p v-else-if="days?.length === 0" class="faint">{{ tr`No runs.` }}</p>
  <DataTable
    v-else-if="days"
    :label="tr`Usage`"
    :rows="days"
    :columns="columns"
    :row-key="(row) => `${row.day} ${row.function}`"
  />
  <form class="q-stack" @submit.prevent="save">
    <fieldset class="q-columns" :disabled="state.settings.isDeclared">
      <Field :label="tr`Total concurrent runs`">
        <NumberInput v-model="concurrency" :min="FUNCTION_LIMITS.overall.min" :max="FUNCTION_LIMITS.overall.max" />
      </Field>
      <Field
        v-for="key of PRICES"
        :key="key"
        :label="labelIn(USAGE_PRICE_LABELS, key)"
        :error="isPrice(prices[key]) ? null : tr`Enter a non-negative number.`"
        ><TextInput v-model="prices[key]"
      /></Field>
    </fieldset>
    <DeclaredNote v-if="state.settings.isDeclared" />
    <div v-else><Button type="submit">{{ tr`Save` }}</Button></div>
  </form>
</template>
