<script setup lang="ts">
/** All clusters, worst first, with their peaks in the time bar's range. */
import { computed, defineAsyncComponent, ref, shallowRef, useTemplateRef, watch } from 'vue'
import { useRouter } from 'vue-router'
import { FileText, Plus } from 'lucide-vue-next'
import type { Span } from '#contract/availability'
import { CONDITION_NAMES, CONDITIONS } from '#core/observe'
import { useAccess, useClusters, useMoments, useRanking, useSites, useTime } from '../../composables'
import { memberWords } from '../../composables/commands/search'
import { useStable } from '../../composables/moments/useStable'
import ConditionMark from '../../components/ranking/ConditionMark.vue'
import { Button, EmptyState, LoadingState, Select, TextInput } from '../../ui'
import { labelIn, tr, translate } from '../../ui/i18n'
import AttachInvitation from './AttachInvitation.vue'
import ComparisonPanel from './ComparisonPanel.vue'
import { OVERVIEW_BY_LABELS } from './labels'
import { changesBetween, FEW_MAX, figureOf, linesOf, ORDERS, type Line, type Order } from './model'
import OverviewTable from './OverviewTable.vue'
import SiteStates from './SiteStates.vue'
import Unacknowledged from './Unacknowledged.vue'
import { useComparison } from './useComparison'
import { usePeaks } from './usePeaks'

const ReportDialog = defineAsyncComponent(() => import('./ReportDialog.vue'))
const ORDER_KEY = 'quorate.overview.order'
const router = useRouter()
const clusters = useClusters()
const ranking = useRanking()
const time = useTime()
const table = useTemplateRef<{ walk: (by: number) => Promise<void> }>('table')
const text = ref('')
const isReporting = ref(false)
const order = ref<Order>(ORDERS.find((each) => each === localStorage.getItem(ORDER_KEY)) ?? 'need')
watch(order, (next) => localStorage.setItem(ORDER_KEY, next))
const sites = useSites()
const orders = computed(() => ORDERS.filter((each) => each !== 'site' || each === order.value || sites.list.length > 0))

const [access, moments] = [useAccess(), useMoments()]
const counts = computed(() =>
  CONDITIONS.map((condition) => ({
    condition,
    n: ranking.ranked.filter((each) => each.condition === condition).length,
  })).filter(({ n }) => n > 0),
)
const membersOf = (clusterId: string): string => moments.membersOf(clusterId).map(memberWords).join(' ')
const { byCluster, readRangeKey, isLoading } = usePeaks()
const currentLines = computed(() => linesOf(ranking.ranked, order.value, text.value, membersOf, byCluster.value))
const listedIds = useStable(() => currentLines.value.flatMap(({ key, size }) => (size === 'row' ? key : [])))
const { figure, unit, units, compared, colours, leftOut } = useComparison(() => listedIds.value, byCluster)
watch(order, (next) => (figure.value = figureOf(next) ?? figure.value), { immediate: true })
const [isHovered, isFocused] = [ref(false), ref(false)]
/**
 * The lines as they were when the pointer or the focus entered the table; null while both are elsewhere. Changes that
 * the user requests apply immediately.
 */
const frozenLines = shallowRef<readonly Line[] | null>(null)
const updateFrozenLines = (): void =>
  void (frozenLines.value = isHovered.value || isFocused.value ? currentLines.value : null)
watch([() => isHovered.value || isFocused.value, order, text, () => time.isLive, readRangeKey], updateFrozenLines)
const lines = computed(() => frozenLines.value ?? currentLines.value)
const changed = computed(() => changesBetween(lines.value, currentLines.value))
const onFocusOut = ({ currentTarget, relatedTarget }: FocusEvent): void =>
  void (isFocused.value = (currentTarget as Node).contains(relatedTarget as Node | null))
// A removed table emits no pointerleave event.
watch(table, () => (isHovered.value = isFocused.value = false))

function open(clusterId: string, atMs?: number): void {
  if (atMs !== undefined) time.goTo(atMs)
  void router.push({ name: 'topology', params: { clusterId } })
}
function inspect(clusterId: string, { fromMs, toMs }: Span): void {
  void router.push({ name: 'health', params: { clusterId }, query: { from: fromMs, to: toMs } })
}
</script>

<template>
  <div class="overview" :class="{ few: ranking.ranked.length <= FEW_MAX }">
    <header class="top">
      <h1>{{ tr`Overview` }}</h1>
      <ul class="counts">
        <li v-for="{ condition, n } of counts" :key="condition">
          <ConditionMark :condition="condition">{{ tr`${n} ${translate(CONDITION_NAMES[condition])}` }}</ConditionMark>
        </li>
      </ul>
      <span class="changed" role="status">{{ changed > 0 ? tr`${changed} changed` : '' }}</span>
      <div class="tools">
        <Select
          v-model="order"
          :label="tr`Sort by`"
          :options="orders.map((value) => ({ value, text: labelIn(OVERVIEW_BY_LABELS, value) }))"
        />
        <TextInput
          v-model="text"
          class="filter"
          type="search"
          :label="tr`Filter clusters`"
          :placeholder="tr`Cluster, member or host`"
          @keydown.esc="text = ''"
          @keydown.down.prevent="table?.walk(-Infinity)"
          @enter="table?.walk(-Infinity)"
        />
        <Button @press="isReporting = true"
          ><template #icon><FileText :size="14" aria-hidden="true" /></template>{{ tr`Report…` }}</Button
        >
        <Button v-if="access.canAll('admin')" @press="router.push('/attach')"
          ><template #icon><Plus :size="14" aria-hidden="true" /></template>{{ tr`Attach cluster…` }}</Button
        >
      </div>
    </header>
    <ReportDialog v-if="isReporting" @close="isReporting = false" />
    <Unacknowledged />
    <AttachInvitation />
    <SiteStates />
    <LoadingState v-if="clusters.list === null" :text="tr`Waiting for the console`" />
    <EmptyState v-else-if="lines.length === 0" :title="tr`No cluster matches this filter.`"
      ><Button @press="text = ''">{{ tr`Clear the filter` }}</Button></EmptyState
    >
    <template v-else>
      <OverviewTable
        ref="table"
        v-model:order="order"
        :class="{ reading: isLoading }"
        :lines="lines"
        :peaks="byCluster"
        :compared="figure"
        :colours="colours"
        @open="open"
        @inspect="inspect"
        @pointermove="isHovered = true"
        @pointerleave="isHovered = false"
        @focusin="isFocused = true"
        @focusout="onFocusOut"
      />
      <ComparisonPanel
        v-model:figure="figure"
        v-model:unit="unit"
        v-bind="{ compared, colours, units, leftOut, isLoading }"
        @inspect="inspect"
      />
    </template>
  </div>
</template>

<style scoped>
.overview {
  display: flex;
  flex-direction: column;
  gap: var(--space-3);
  height: 100%;
  padding: 0 var(--space-4) var(--space-3);
}
.few {
  height: auto;
  min-height: 100%;
}
h1 {
  font-size: var(--figure-m);
}
.top {
  margin: 0 calc(-1 * var(--space-4));
  padding: var(--space-3) var(--space-4);
  border-bottom: 1px solid var(--line);
  background: var(--surface-2);
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2) var(--space-3);
}
.changed {
  flex: 1 0 72px;
  font-size: var(--text-s);
  font-weight: var(--weight-strong);
  white-space: nowrap;
}
.counts,
.tools {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-2);
}
.counts {
  column-gap: var(--space-4);
}
.tools > * {
  width: auto;
}
.tools .filter {
  width: 190px;
}
</style>
