<script setup lang="ts">
/** The usage of the last days, with the overall limit and the prices. */
import { computed, reactive, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { FUNCTION_LIMITS, type FunctionsState } from '#contract/functions'
import { useConsole, useFailureFormatter, useFormat, useRequest, useToasts } from '../../composables'
import { Button, FailureNotice, Field, NumberInput, TextInput } from '../../ui'
import DeclaredNote from '../../components/config/DeclaredNote.vue'

const props = defineProps<{ state: FunctionsState }>()
const DAYS = 31
const [COLUMNS, PRICES] = [
  ['day', 'function', 'runs', 'cpu', 'memory', 'cost'],
  ['run', 'cpuSecond', 'gibSecond'],
] as const
const { t, locale } = useI18n()
const [client, format, toasts, describeFailure] = [useConsole(), useFormat(), useToasts(), useFailureFormatter()]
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
  if (!result.ok) toasts.fail(t('functions.failed.save'), result.error)
}
</script>

<template>
  <FailureNotice v-if="failure" :words="describeFailure(failure)" />
  <p v-else-if="days?.length === 0" class="faint">{{ t('functions.runs.none') }}</p>
  <table v-else-if="days" class="tabular" :aria-label="t('functions.views.usage')">
    <thead>
      <tr>
        <th v-for="column of COLUMNS" :key="column" scope="col">{{ t(`functions.usage.${column}`) }}</th>
      </tr>
    </thead>
    <tbody>
      <tr v-for="each of days" :key="`${each.day} ${each.function}`">
        <td>{{ each.day }}</td>
        <td><code>{{ each.function }}</code></td>
        <td>{{ format.number(each.runs) }}</td>
        <td>{{ format.number(each.cpuSeconds, 2) }}</td>
        <td>{{ each.peakMemoryBytes === null ? t('functions.runs.unknown') : format.bytes(each.peakMemoryBytes) }}</td>
        <td>{{ each.cost === null ? '–' : costFormat.format(each.cost) }}</td>
      </tr>
    </tbody>
  </table>
  <form @submit.prevent="save">
    <fieldset :disabled="state.settings.isDeclared">
      <Field :label="t('functions.usage.concurrency')">
        <NumberInput v-model="concurrency" :min="FUNCTION_LIMITS.overall.min" :max="FUNCTION_LIMITS.overall.max" />
      </Field>
      <Field
        v-for="key of PRICES"
        :key="key"
        :label="t(`functions.usage.prices.${key}`)"
        :error="isPrice(prices[key]) ? null : t('functions.usage.badPrice')"
        ><TextInput v-model="prices[key]"
      /></Field>
    </fieldset>
    <DeclaredNote v-if="state.settings.isDeclared" />
    <div v-else><Button type="submit">{{ t('functions.usage.save') }}</Button></div>
  </form>
</template>

<style scoped>
table {
  border-collapse: collapse;
  font-size: var(--text-s);
  overflow-wrap: anywhere;
}
th,
td {
  padding: var(--space-1);
  border-bottom: 1px solid var(--line);
  text-align: end;
}
th {
  color: var(--text-3);
  font-weight: var(--weight-medium);
}
tr > :nth-child(-n + 2) {
  text-align: start;
}
form,
fieldset {
  display: grid;
  gap: var(--space-3);
}
fieldset {
  grid-template-columns: repeat(auto-fit, minmax(140px, 1fr));
  align-items: start;
  min-width: 0;
  margin: 0;
  padding: 0;
  border: 0;
}
</style>
