<script setup lang="ts">
/**
 * Navigation rail with as many clusters as fit, worst first. Dragging or Alt+arrows reorders clusters of equal urgency.
 */
import { computed, ref, shallowRef, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import { FlaskConical, GraduationCap, LayoutList, Plus, Search, Server, Settings } from 'lucide-vue-next'
import { useClusters, useHeight, useRanking } from '../../composables'
import { DropdownMenu, IconButton, Tooltip } from '../../ui'
import { initialsOf } from './initials'
import RailCluster from './RailCluster.vue'

defineEmits<{ palette: [] }>()
const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const clusters = useClusters()
const ranking = useRanking()
const MARK_PX = 47
const heightPx = useHeight(useTemplateRef<HTMLElement>('marks'))
const initials = computed(() => initialsOf(clusters.list ?? []))
/** The order, frozen while the pointer is over the list; otherwise null. */
const frozenOrder = shallowRef<ReadonlyMap<string, number> | null>(null)
const freezeOrder = (): void =>
  void (frozenOrder.value = new Map(ranking.ranked.map(({ cluster }, at) => [cluster.id, at])))
const indexOf = (id: string): number => frozenOrder.value?.get(id) ?? ranking.ranked.length
/** Visible clusters, always including the open one. */
const shown = computed(() => {
  const all = ranking.ranked.toSorted((one, other) => indexOf(one.cluster.id) - indexOf(other.cluster.id))
  const capacity = Math.max(2, Math.floor(heightPx.value / MARK_PX))
  if (all.length <= capacity) return all
  const current = all.slice(capacity - 1).filter(({ cluster }) => cluster.id === route.params['clusterId'])
  return [...all.slice(0, capacity - 1 - current.length), ...current]
})
const more = computed(() => ranking.ranked.length - shown.value.length)
const dragged = ref<string | null>(null)
const over = ref<string | null>(null)

function drop(): void {
  if (dragged.value !== null && over.value !== null)
    void clusters.move(dragged.value, over.value === 'end' ? null : over.value)
  dragged.value = over.value = frozenOrder.value = null
}
function moveBy(clusterId: string, by: 1 | -1): void {
  const neighbour = ranking.ranked[ranking.ranked.findIndex(({ cluster }) => cluster.id === clusterId) + by]?.cluster.id
  frozenOrder.value = null
  if (neighbour !== undefined) void (by < 0 ? clusters.move(clusterId, neighbour) : clusters.move(neighbour, clusterId))
}
const add = (id: string): void => void router.push({ name: id })
</script>

<template>
  <nav class="rail" :aria-label="t('shell.rail.label')">
    <Tooltip :text="t('shell.rail.overview')" side="right">
      <RouterLink
        class="item"
        to="/"
        :aria-label="t('shell.rail.overview')"
        :aria-current="route.name === 'overview' ? 'page' : undefined"
        active-class=""
        exact-active-class=""
      >
        <LayoutList :size="18" aria-hidden="true" />
      </RouterLink>
    </Tooltip>
    <Tooltip :text="t('shell.rail.hosts')" side="right">
      <RouterLink class="item" to="/hosts" :aria-label="t('shell.rail.hosts')" active-class=""
        ><Server :size="17" aria-hidden="true"
      /></RouterLink>
    </Tooltip>
    <hr class="rule" />
    <ol
      ref="marks"
      class="clusters"
      @pointerenter="freezeOrder"
      @pointerleave="frozenOrder = null"
      @dragover.prevent
      @drop="drop"
    >
      <li
        v-for="{ cluster, ranked } in shown.map((each) => ({ cluster: each.cluster, ranked: each }))"
        :key="cluster.id"
        draggable="true"
        :class="{ over: over === cluster.id && dragged !== cluster.id }"
        @dragstart="dragged = cluster.id"
        @dragenter="over = cluster.id"
        @dragend="dragged = over = null"
        @keydown.alt.up.prevent="moveBy(cluster.id, -1)"
        @keydown.alt.down.prevent="moveBy(cluster.id, 1)"
      >
        <RailCluster
          :ranked="ranked"
          :initials="initials.get(cluster.id) ?? ''"
          :current="route.params['clusterId'] === cluster.id"
        />
      </li>
      <li v-if="more > 0">
        <RouterLink class="item more" to="/" :aria-label="t('overview.more', { n: more })" :aria-current="undefined"
          >+{{ more }}</RouterLink
        >
      </li>
      <li v-else class="end" @dragenter="over = 'end'" />
    </ol>
    <DropdownMenu
      side="right"
      align="start"
      :entries="[
        { id: 'welcome', text: t('shell.rail.startLocal') },
        { id: 'attach', text: t('shell.rail.attach') },
        { id: 'take-up', text: t('hosts.takeUp.title') },
      ]"
      @choose="add"
    >
      <template #trigger
        ><button class="item" type="button" :aria-label="t('shell.rail.add')" :title="t('shell.rail.add')">
          <Plus :size="18" aria-hidden="true" /></button
      ></template>
    </DropdownMenu>
    <Tooltip :text="t('simulator.title')" side="right">
      <RouterLink class="item" to="/simulator" :aria-label="t('simulator.title')" active-class=""
        ><FlaskConical :size="18" aria-hidden="true"
      /></RouterLink>
    </Tooltip>
    <Tooltip :text="t('shell.rail.theory')" side="right">
      <RouterLink
        class="item"
        to="/theory"
        :aria-label="t('shell.rail.theory')"
        :aria-current="$route.name === 'theory' ? 'page' : undefined"
        active-class=""
        ><GraduationCap :size="18" aria-hidden="true"
      /></RouterLink>
    </Tooltip>
    <IconButton class="item" :label="t('shell.rail.palette')" keys="Ctrl+Shift+P" size="l" @press="$emit('palette')"
      ><Search :size="17"
    /></IconButton>
    <Tooltip :text="t('shell.rail.settings')" side="right">
      <RouterLink class="item" to="/settings" :aria-label="t('shell.rail.settings')" active-class=""
        ><Settings :size="17" aria-hidden="true"
      /></RouterLink>
    </Tooltip>
  </nav>
</template>

<style scoped>
.rail {
  grid-area: rail;
  display: flex;
  flex-direction: column;
  align-items: center;
  gap: var(--space-1);
  width: var(--rail-width);
  padding: var(--space-2) 0;
  border-right: 1px solid var(--line);
  background: var(--surface-0);
  overflow: hidden;
}
.item {
  display: grid;
  place-items: center;
  flex: none;
  width: 36px;
  height: 36px;
  padding: 0;
  border: 0;
  border-radius: var(--radius-l);
  background: transparent;
  color: var(--text-2);
}
.item:hover {
  background: var(--surface-hover);
  color: var(--text-1);
}
.item[aria-current='page'] {
  background: var(--surface-pressed);
  color: var(--text-1);
}
.more {
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
.rule {
  width: 24px;
  margin: var(--space-1) 0;
  border: 0;
  border-top: 1px solid var(--line);
}
.clusters {
  display: flex;
  flex: 1;
  flex-direction: column;
  align-items: center;
  gap: 11px;
  width: 100%;
  min-height: 0;
  padding: 4px 0;
  overflow: auto;
  scrollbar-width: none;
}
.over {
  box-shadow: 0 -3px 0 -1px var(--accent);
}
.end {
  flex: 1;
  width: 100%;
  min-height: 8px;
}
@media (max-width: 560px) {
  .rail {
    width: 48px;
  }
}
</style>
