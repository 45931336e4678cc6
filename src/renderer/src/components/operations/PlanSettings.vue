<script setup lang="ts">
/** The old and new value of each setting on each member. It renders nothing for a plan that changes none. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Plan, PlannedSetting } from '#contract/plans'
import { memberNameIn } from '../../composables/operations/runs'
import { DataTable, type Column } from '../../ui'

const props = defineProps<{ plan: Plan }>()
const { t } = useI18n()
const rows = computed(() => props.plan.settings?.toSorted((one, other) => one.name.localeCompare(other.name)) ?? [])
const effectOf = ({ before, after, needsRestart }: PlannedSetting): string =>
  t(`operate.plan.settings.${needsRestart ? 'restart' : before === after ? 'unchanged' : 'live'}`)
const columns = computed<readonly Column<PlannedSetting>[]>(() => [
  { id: 'name', text: t('operate.form.setting'), value: ({ name }) => name },
  { id: 'member', text: t('operate.form.labels.member'), value: ({ memberId }) => memberNameIn(props.plan, memberId) },
  { id: 'before', text: t('operate.plan.settings.before'), value: ({ before }) => before },
  { id: 'after', text: t('operate.form.value'), value: ({ after }) => after },
  { id: 'effect', text: t('operate.plan.settings.effect'), value: effectOf },
])
</script>

<template>
  <DataTable
    v-if="rows.length > 0"
    :rows="rows"
    :columns="columns"
    :row-key="({ name, memberId }) => `${name} ${memberId}`"
    :label="t('operate.plan.settings.title')"
  >
    <template #cell-name="{ row }"><code>{{ row.name }}</code></template>
    <template #cell-before="{ row }"><code>{{ row.before || "''" }}</code></template>
    <template #cell-after="{ row }"><code>{{ row.after || "''" }}</code></template>
    <template #cell-effect="{ row }"><span :class="{ 'q-risk': row.needsRestart }">{{ effectOf(row) }}</span></template>
  </DataTable>
</template>
