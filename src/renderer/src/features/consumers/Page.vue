<script setup lang="ts">
/** The consumer groups of a cluster at the selected time, worst first. */
import { computed, ref, useTemplateRef } from 'vue'
import { useRoute, useRouter } from 'vue-router'
import { consumerGroupsOf, type ConsumerGroupRow } from '#core/observe'
import {
  DRAWER_TARGET,
  useClusterMoment,
  useDerivation,
  useDrawerContent,
  useFormat,
  useKeys,
  useMessageFormatter,
} from '../../composables'
import { Badge, DataTable, EmptyState, LoadingState, TextInput, type Column } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import ConsumerDetail from './ConsumerDetail.vue'
import { CONSUMER_COLUMN_LABELS } from './labels'

/** The filter finds the others. */
const ROWS_MAX = 50

const props = defineProps<{ clusterId: string }>()
const [route, router, format, formatMessage] = [useRoute(), useRouter(), useFormat(), useMessageFormatter()]
const { moment } = useClusterMoment(() => props.clusterId)
const derivation = useDerivation(() => props.clusterId)
const all = computed(() => moment.value && derivation.value && consumerGroupsOf(moment.value, derivation.value))
const text = ref('')
const matching = computed(
  () => all.value?.rows.filter(({ name }) => name.toLowerCase().includes(text.value.toLowerCase())) ?? [],
)
const more = computed(() => (all.value?.omitted ?? 0) + Math.max(0, matching.value.length - ROWS_MAX))
const COLUMNS: readonly (Omit<Column<ConsumerGroupRow>, 'text'> & {
  readonly id: keyof typeof CONSUMER_COLUMN_LABELS
})[] = [
  { id: 'name', sortBy: (row) => row.name },
  { id: 'state', sortBy: (row) => row.state, value: (row) => row.state },
  { id: 'members', align: 'end', sortBy: (row) => row.members, value: (row) => row.members },
  { id: 'partitions', align: 'end', minor: true, value: (row) => format.value.number(row.partitionCount) },
  { id: 'lag', align: 'end', sortBy: (row) => row.lag },
  { id: 'trend', align: 'end', sortBy: (row) => row.trendPerSecond },
  {
    id: 'still',
    align: 'end',
    sortBy: (row) => row.stillForMs,
    value: (row) => (row.stillForMs > 0 ? format.value.duration(row.stillForMs) : ''),
  },
  { id: 'issue' },
]
const columns = computed(() => COLUMNS.map((each) => ({ ...each, text: labelIn(CONSUMER_COLUMN_LABELS, each.id) })))
const trendText = (rate: number): string =>
  rate === 0 ? tr`steady` : tr`${(rate > 0 ? '+' : '−') + Math.abs(rate).toLocaleString('en')}/s`

const chosen = computed(() =>
  route.name === 'consumers' && typeof route.query['name'] === 'string' ? route.query['name'] : null,
)
const choose = (name: string | null): void => void router.replace({ query: name === null ? {} : { name } })
useDrawerContent(chosen, () => choose(null))
const field = useTemplateRef<{ focus(): void }>('field')
useKeys(
  () => tr`Consumer groups`,
  () => [
    {
      keys: '/',
      text: tr`Filter by name`,
      run: (event) => {
        event.preventDefault()
        field.value?.focus()
      },
    },
  ],
)
</script>

<template>
  <LoadingState v-if="!all" class="page" />
  <div v-else class="page">
    <EmptyState
      v-if="all.rows.length === 0"
      :title="tr`No consumer group is visible`"
      :text="
        all.silent.length > 0
          ? ''
          : tr`A group appears once it has a member or an offset, if the monitoring user has permission to describe it.`
      "
    />
    <template v-else>
      <TextInput
        ref="field"
        v-model="text"
        class="text"
        type="search"
        :label="tr`Filter by name`"
        :placeholder="`${tr`Filter by name`}  /`"
      />
      <DataTable
        class="list"
        :rows="matching.slice(0, ROWS_MAX)"
        :columns="columns"
        :row-key="(row) => row.name"
        :label="tr`Consumer groups`"
        openable
        @open="choose($event.name)"
      >
        <template #cell-name="{ row }"><b :title="row.name">{{ row.name }}</b></template>
        <template #cell-lag="{ row }">
          <span
            v-if="row.lag === null"
            :title="tr`No offset is committed, or the leader did not report the end offset.`"
            >–</span
          >
          <template v-else>{{ row.isLowerBound ? '≥ ' : '' }}{{ format.number(row.lag) }}</template>
        </template>
        <template #cell-trend="{ row }">
          <span v-if="row.trendPerSecond === null" :title="tr`Three complete readings are needed to show a trend.`"
            >–</span
          >
          <template v-else>{{ trendText(row.trendPerSecond) }}</template>
        </template>
        <template #cell-issue="{ row }">
          <Badge v-if="row.issue" tone="risk">{{
            formatMessage({ key: `rule.${row.issue.code}`, parameters: {} })
          }}</Badge>
        </template>
        <template #empty><EmptyState :title="tr`Nothing matches the filter.`" /></template>
      </DataTable>
    </template>
    <p v-if="more > 0" class="faint">{{ tr`${format.number(more)} more are not shown.` }}</p>
    <p v-if="all.silent.length > 0" class="faint">
      {{ tr`Any consumer groups still coordinated by ${all.silent.join(', ')} are missing from this list.` }}
    </p>
    <Teleport v-if="chosen !== null" defer :to="DRAWER_TARGET">
      <ConsumerDetail :cluster-id="clusterId" :group="all.rows.find(({ name }) => name === chosen)" />
    </Teleport>
  </div>
</template>

<style scoped>
.page {
  display: flex;
  flex-direction: column;
  gap: var(--space-3);
  padding: var(--space-3) var(--space-4) var(--space-4);
}
.text {
  align-self: flex-end;
  width: 180px;
}
.list {
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
  background: var(--surface-2);
  white-space: nowrap;
}
b {
  display: block;
  max-width: 48ch;
  overflow: hidden;
  text-overflow: ellipsis;
}
</style>
