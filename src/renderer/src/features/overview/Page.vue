<script setup lang="ts">
/** All clusters, worst first. */
import { computed, ref, shallowRef, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { useClusters, useRanking, useSites, useTime } from '../../composables'
import LostWrites from '../../components/incidents/LostWrites.vue'
import OutlookList from '../../components/outlook/OutlookList.vue'
import { useOutlook } from '../../composables/outlook/useOutlook'
import { Button, EmptyState, LoadingState, Segmented, TextInput } from '../../ui'
import AttachInvitation from './AttachInvitation.vue'
import LatestIncidents from './LatestIncidents.vue'
import { changesBetween, FEW_MAX, linesOf, ORDERS, type Line, type Order } from './model'
import OverviewTable from './OverviewTable.vue'
import SiteStates from './SiteStates.vue'
import StripSegment from './StripSegment.vue'

const LEGEND = ['well', 'watch', 'needs-you', 'maintenance', 'stopped', 'no-word'] as const
const ORDER_KEY = 'quorate.overview.order'
const { t } = useI18n()
const router = useRouter()
const clusters = useClusters()
const ranking = useRanking()
const time = useTime()
const outlook = useOutlook(null)
const table = useTemplateRef<{ walk: (by: number) => Promise<void> }>('table')
const text = ref('')
const order = ref<Order>(ORDERS.find((each) => each === localStorage.getItem(ORDER_KEY)) ?? 'need')
watch(order, (next) => localStorage.setItem(ORDER_KEY, next))
const sites = useSites()
const orders = computed(() => ORDERS.filter((each) => each !== 'site' || each === order.value || sites.list.length > 0))

const currentLines = computed(() => linesOf(ranking.ranked, order.value, text.value))
const [isHovered, isFocused] = [ref(false), ref(false)]
/**
 * The lines as they were when the pointer or the focus entered the table; null while both are elsewhere. Changes that
 * the user requests apply immediately.
 */
const frozenLines = shallowRef<readonly Line[] | null>(null)
const updateFrozenLines = (): void =>
  void (frozenLines.value = isHovered.value || isFocused.value ? currentLines.value : null)
watch([() => isHovered.value || isFocused.value, order, text, () => time.isLive], updateFrozenLines)
const lines = computed(() => frozenLines.value ?? currentLines.value)
const changed = computed(() => changesBetween(lines.value, currentLines.value))
const onFocusOut = ({ currentTarget, relatedTarget }: FocusEvent): void =>
  void (isFocused.value = (currentTarget as Node).contains(relatedTarget as Node | null))
// A removed table emits no pointerleave event.
watch(table, () => (isHovered.value = isFocused.value = false))

const few = computed(() =>
  ranking.ranked.length <= FEW_MAX ? lines.value.flatMap(({ key }) => clusters.byId(key) ?? []) : [],
)
function open(clusterId: string, atMs?: number): void {
  if (atMs !== undefined) time.goTo(atMs)
  void router.push({ name: 'topology', params: { clusterId } })
}
</script>

<template>
  <div class="overview" :class="{ few: few.length > 0 }">
    <AttachInvitation />
    <header class="top">
      <h1>{{ t('overview.title') }}</h1>
      <Segmented
        v-model="order"
        :label="t('overview.order')"
        :options="orders.map((value) => ({ value, text: t(`overview.by.${value}`) }))"
      />
      <span class="changed" role="status">{{ changed > 0 ? t('overview.changed', { n: changed }) : '' }}</span>
      <ul class="legend" aria-hidden="true">
        <li v-for="kind in LEGEND" :key="kind"><StripSegment :kind="kind" />{{ t(`overview.legend.${kind}`) }}</li>
      </ul>
      <TextInput
        v-model="text"
        class="filter"
        type="search"
        :label="t('overview.filter')"
        :placeholder="t('overview.filter')"
        @keydown.esc="text = ''"
        @keydown.down.prevent="table?.walk(-Infinity)"
        @enter="table?.walk(-Infinity)"
      />
    </header>
    <LostWrites />
    <SiteStates />
    <LoadingState v-if="clusters.list === null" :text="t('overview.loading')" />
    <EmptyState v-else-if="lines.length === 0" :title="t('overview.nothingFits')"
      ><Button @press="text = ''">{{ t('overview.clear') }}</Button></EmptyState
    >
    <OverviewTable
      v-else
      ref="table"
      :lines="lines"
      :order="order"
      @open="open"
      @pointermove="isHovered = true"
      @pointerleave="isHovered = false"
      @focusin="isFocused = true"
      @focusout="onFocusOut"
    />
    <OutlookList :items="outlook" names-clusters />
    <LatestIncidents v-if="few.length > 0" :cluster-ids="few.map(({ id }) => id)" />
  </div>
</template>

<style scoped>
.overview {
  display: flex;
  flex-direction: column;
  gap: var(--space-2);
  height: 100%;
  padding: var(--space-2) var(--space-3);
}
.few {
  gap: var(--space-3);
  height: auto;
  min-height: 100%;
}
.top {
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
.legend {
  display: flex;
  gap: var(--space-3);
  color: var(--text-2);
  font-size: var(--text-s);
}
.legend li {
  display: flex;
  align-items: center;
  gap: 6px;
}
.legend .piece {
  width: 12px;
}
.filter {
  flex: 0 1 200px;
}
@media (max-width: 1240px) {
  .legend {
    display: none;
  }
}
</style>
