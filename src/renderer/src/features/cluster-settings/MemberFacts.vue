<script setup lang="ts">
/** What Quorate uses of a member, with the source of each fact, and the settings that have no effect. */
import { computed } from 'vue'
import { FACT_NAMES, type MemberFactsReport } from '#contract/member-facts'
import { SERVICE_FIELD_LABELS } from '../../composables/labels/operations'
import { DataTable, Notice, type Column } from '../../ui'
import { labelIn, tr, translate } from '../../ui/i18n'
import { FACT_FROM_LABELS } from './labels'

const props = defineProps<{ report: MemberFactsReport }>()
const rows = computed(() =>
  FACT_NAMES.flatMap((name) => (props.report.facts?.[name] ?? []).map((claim) => ({ name, ...claim }))),
)
const columns = computed<readonly Column<(typeof rows.value)[number]>[]>(() => [
  { id: 'name', text: tr`Setting`, value: (row) => labelIn(SERVICE_FIELD_LABELS, row.name) },
  { id: 'value', text: tr`Value` },
  { id: 'source', text: tr`Source`, value: (row) => labelIn(FACT_FROM_LABELS, row.source) },
])
</script>

<template>
  <Notice
    v-for="{ field, reason } of report.unused"
    :key="field"
    severity="warning"
    :title="tr`No effect: ${labelIn(SERVICE_FIELD_LABELS, field)}`"
    >{{ translate(reason) }}</Notice
  >
  <DataTable
    v-if="rows.some(({ source }) => source !== 'user')"
    :label="tr`What Quorate knows of this member`"
    :rows="rows"
    :columns="columns"
    :row-key="(row) => `${row.name} ${row.value}`"
  >
    <template #cell-value="{ row }"><code>{{ row.value }}</code></template>
  </DataTable>
</template>

<style scoped>
code {
  overflow-wrap: anywhere;
}
</style>
