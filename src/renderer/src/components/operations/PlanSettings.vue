<script setup lang="ts">
/** The old and new value of each setting on each member. It renders nothing for a plan that changes none. */
import { computed } from 'vue'
import type { Plan, PlannedSetting } from '#contract/plans'
import { memberNameIn } from '../../composables/operations/runs'
import { DataTable, type Column } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ plan: Plan }>()
const rows = computed(() => props.plan.settings?.toSorted((one, other) => one.name.localeCompare(other.name)) ?? [])
const effectOf = ({ before, after, needsRestart }: PlannedSetting): string =>
  needsRestart ? tr`After a restart` : before === after ? tr`Already in effect` : tr`Without a restart`
const columns = computed<readonly Column<PlannedSetting>[]>(() => [
  { id: 'name', text: tr`Parameter`, value: ({ name }) => name },
  { id: 'member', text: tr.context('operate')`Member`, value: ({ memberId }) => memberNameIn(props.plan, memberId) },
  { id: 'before', text: tr`Old value`, value: ({ before }) => before },
  { id: 'after', text: tr`New value`, value: ({ after }) => after },
  { id: 'effect', text: tr`Takes effect`, value: effectOf },
])
</script>

<template>
  <DataTable
    v-if="rows.length > 0"
    :rows="rows"
    :columns="columns"
    :row-key="({ name, memberId }) => `${name} ${memberId}`"
    :label="tr`Old and new values`"
  >
    <template #cell-name="{ row }"><code>{{ row.name }}</code></template>
    <template #cell-before="{ row }"><code>{{ row.before || "''" }}</code></template>
    <template #cell-after="{ row }"><code>{{ row.after || "''" }}</code></template>
    <template #cell-effect="{ row }"><span :class="{ 'q-risk': row.needsRestart }">{{ effectOf(row) }}</span></template>
  </DataTable>
</template>
