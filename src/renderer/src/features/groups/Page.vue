<script setup lang="ts">
/** The queues, shards or streams of a cluster at the selected time, worst first. */
import { computed, shallowRef, useTemplateRef } from 'vue'
import { useRoute, useRouter } from 'vue-router'
import { GROUP_CONDITIONS } from '#core/observe'
import { DRAWER_TARGET, useDerivation, useDrawerContent, useFormat, useKeys } from '../../composables'
import { displayedGroupKind } from '../../composables/groups/group-kind'
import { chipText } from '../../components/groups/terms'
import { useStable } from '../../composables/moments/useStable'
import { EmptyState, LoadingState, Segmented, TextInput } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import GroupDetail from './GroupDetail.vue'
import GroupTable from './GroupTable.vue'
import { GROUP_ORDER_LABELS, GROUP_TAB_LABELS } from './labels'
import MemberCards from './MemberCards.vue'
import type { Filter } from './useGroupRows'

const props = defineProps<{ clusterId: string }>()
const [route, router, format] = [useRoute(), useRouter(), useFormat()]
const derivation = useDerivation(() => props.clusterId)
const totals = computed(() => derivation.value?.totals)
const kind = computed(() => (totals.value && !derivation.value?.shards ? displayedGroupKind(totals.value) : 'data'))
const withIsr = computed(() => derivation.value?.groups.find(({ isr }) => isr))
const members = useStable(() => (derivation.value?.topology.nodes ?? []).map(({ id, name }) => ({ id, name })))
const filter = shallowRef<Filter>({ text: '', only: null, order: 'worst' })
const change = (part: Partial<Filter>): void => {
  filter.value = { ...filter.value, ...part }
}
const chips = computed(() => [
  { only: null, count: totals.value?.total ?? 0 },
  ...GROUP_CONDITIONS.map((only) => ({ only, count: totals.value?.conditions[only] ?? 0 })).filter(
    ({ only, count }) => count > 0 || only === filter.value.only,
  ),
])
const orders = computed(() =>
  (['worst', 'name'] as const).map((value) => ({ value, text: labelIn(GROUP_ORDER_LABELS, value) })),
)

const chosen = computed(() =>
  route.name === 'groups' && typeof route.query['group'] === 'string' ? route.query['group'] : null,
)
const choose = (group: string | null): void => void router.replace({ query: group === null ? {} : { group } })
useDrawerContent(chosen, () => choose(null))
const field = useTemplateRef<{ focus(): void }>('field')
const table = useTemplateRef<{ focus(): void }>('table')
useKeys(
  () => labelIn(GROUP_TAB_LABELS, kind.value),
  () => [
    {
      keys: '/',
      text: tr`Filter by name`,
      run: (event) => {
        event.preventDefault()
        field.value?.focus()
      },
    },
    {
      keys: 'ArrowDown',
      shown: 'ArrowUp ArrowDown Enter',
      text: tr`Move between rows and open one`,
      run: (event) => {
        event.preventDefault()
        table.value?.focus()
      },
    },
  ],
)
</script>

<template>
  <LoadingState v-if="!derivation" class="page" />
  <EmptyState v-else-if="!totals" :title="tr`This cluster has no groups at the selected time`" />
  <div v-else class="page">
    <MemberCards
      :nodes="derivation.topology.nodes"
      :totals="totals"
      :kind="kind"
      :has-isr="withIsr !== undefined"
      :is-unsure="derivation.margin.canLose === null || totals.conditions.unknown > 0"
    />
    <div class="bar">
      <div class="chips" role="group" :aria-label="tr`Show only`">
        <button
          v-for="{ only, count } of chips"
          :key="only ?? ''"
          type="button"
          class="chip"
          :aria-pressed="filter.only === only"
          @click="change({ only })"
        >
          {{ chipText(only ?? 'all', withIsr) }} <b>{{ format.number(count) }}</b>
        </button>
      </div>
      <Segmented
        :model-value="filter.order"
        :label="tr`Sort by`"
        :options="orders"
        @update:model-value="change({ order: $event })"
      />
      <TextInput
        ref="field"
        class="text"
        type="search"
        :model-value="filter.text"
        :label="tr`Filter by name`"
        :placeholder="`${tr`Filter by name`}  /`"
        :maxlength="200"
        @update:model-value="change({ text: $event })"
        @enter="table?.focus()"
      />
    </div>
    <GroupTable
      ref="table"
      :cluster-id="clusterId"
      :kind="kind"
      :is-sharded="derivation.shards !== undefined"
      :has-isr="withIsr !== undefined"
      :filter="filter"
      :members="members"
      :chosen="chosen"
      @open="choose"
    />
    <Teleport v-if="chosen !== null" defer :to="DRAWER_TARGET"
      ><GroupDetail :cluster-id="clusterId" :group-id="chosen"
    /></Teleport>
  </div>
</template>

<style scoped>
.page {
  display: flex;
  flex-direction: column;
  gap: var(--space-3);
  height: 100%;
  min-height: 380px;
  padding: var(--space-3) var(--space-4) var(--space-4);
}
.bar,
.chips {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2);
}
.chips {
  margin-right: auto;
}
.chip {
  height: var(--control-s);
  padding: 0 10px;
  border: 1px solid var(--line-control);
  border-radius: var(--radius-round);
  background: var(--surface-2);
  color: var(--text-2);
  font-size: var(--text-s);
  font-variant-numeric: tabular-nums;
}
.chip:hover {
  background: var(--surface-hover);
}
.chip[aria-pressed='true'] {
  border-color: var(--accent);
  background: var(--accent);
  color: var(--on-accent);
}
.chip b {
  font-weight: var(--weight-strong);
}
.text {
  width: 180px;
}
</style>
