<script setup lang="ts">
/**
 * Navigation rail with as many clusters as fit, worst first. Dragging or Alt+arrows reorders clusters of equal urgency.
 */
import { computed, ref, shallowRef, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import {
  BookOpen,
  GraduationCap,
  LayoutList,
  PanelLeftClose,
  PanelLeftOpen,
  Plus,
  Search,
  Server,
  Settings,
  Waypoints,
} from 'lucide-vue-next'
import { useAccess, useClusters, useHeight, useRanking } from '../../composables'
import { DropdownMenu } from '../../ui'
import SignOutEntry from '../sign-in/SignOutEntry.vue'
import { initialsOf } from './initials'
import RailCluster from './RailCluster.vue'
import RailEntry from './RailEntry.vue'
import { useRail } from './useRail'

defineEmits<{ palette: [] }>()
const access = useAccess()
const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const clusters = useClusters()
const ranking = useRanking()
const rail = useRail()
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
  if (neighbour !== undefined && access.canAll('admin'))
    void (by < 0 ? clusters.move(clusterId, neighbour) : clusters.move(neighbour, clusterId))
}
const isAt = (...names: readonly string[]): boolean => names.includes(String(route.name))
const add = (id: string): void => void router.push(id === 'site' ? '/settings/sites' : { name: id })
</script>

<template>
  <nav class="rail" :class="{ expanded: rail.isExpanded }" :aria-label="t('shell.rail.label')">
    <RailEntry to="/" :icon="LayoutList" :text="t('shell.rail.overview')" :is-current="isAt('overview')" />
    <RailEntry to="/hosts" :icon="Server" :text="t('shell.rail.hosts')" :is-current="isAt('hosts')" />
    <RailEntry to="/services" :icon="Waypoints" :text="t('services.title')" :is-current="isAt('services')" />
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
        :draggable="access.canAll('admin')"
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
        <RouterLink
          class="rail-entry more"
          to="/"
          :aria-label="t('overview.more', { n: more })"
          :aria-current="undefined"
          >{{ rail.isExpanded ? t('overview.more', { n: more }) : `+${more}` }}</RouterLink
        >
      </li>
      <li v-else class="end" @dragenter="over = 'end'" />
    </ol>
    <DropdownMenu
      v-if="access.canAll('admin')"
      side="right"
      align="start"
      :entries="[
        { id: 'attach', text: t('shell.rail.attach') },
        { id: 'welcome', text: t('shell.rail.startLocal') },
        { id: 'adopt', text: t('hosts.takeUp.title') },
        ...(access.identity?.isSignedIn ? [] : [{ id: 'site', text: t('sites.connect') }]),
      ]"
      @choose="add"
    >
      <template #trigger>
        <button
          class="rail-entry"
          type="button"
          :aria-label="t('shell.rail.add')"
          :title="rail.isExpanded ? undefined : t('shell.rail.add')"
        >
          <Plus :size="18" aria-hidden="true" />
          <span v-if="rail.isExpanded" class="rail-name">{{ t('shell.rail.add') }}</span>
        </button>
      </template>
    </DropdownMenu>
    <RailEntry
      :icon="Search"
      :text="t('shell.rail.palette')"
      aria-keyshortcuts="Control+Shift+P"
      @click="$emit('palette')"
    />
    <RailEntry
      to="/theory"
      :icon="GraduationCap"
      :text="t('navigation.learn')"
      :is-current="isAt('theory', 'simulator')"
    />
    <RailEntry to="/guide" :icon="BookOpen" :text="t('navigation.guide')" :is-current="isAt('guide')" />
    <RailEntry to="/settings" :icon="Settings" :text="t('shell.rail.settings')" :is-current="isAt('settings')" />
    <SignOutEntry v-if="access.identity?.isSignedIn" />
    <RailEntry
      :icon="rail.isExpanded ? PanelLeftClose : PanelLeftOpen"
      :text="t(rail.isExpanded ? 'navigation.collapse' : 'navigation.expand')"
      :aria-expanded="rail.isExpanded"
      @click="rail.toggle"
    />
  </nav>
</template>

<style scoped>
.rail {
  --rail-inset: calc((var(--rail-width) - 36px) / 2);
  grid-area: rail;
  display: flex;
  flex-direction: column;
  gap: 2px;
  width: var(--rail-width);
  padding: var(--space-2) 0;
  border-right: 1px solid var(--line);
  background: var(--surface-0);
  overflow: hidden auto;
  scrollbar-width: none;
}
.expanded {
  width: min(208px, 40vw);
}
.rail :deep(.rail-entry) {
  display: flex;
  flex: none;
  align-items: center;
  gap: 17px;
  height: 34px;
  margin: 0 var(--rail-inset);
  padding: 0 9px;
  border: 0;
  border-radius: var(--radius-l);
  background: transparent;
  color: var(--text-2);
  text-align: start;
  text-decoration: none;
}
.rail :deep(.rail-entry:hover) {
  background: var(--surface-hover);
  color: var(--text-1);
}
.rail :deep(.rail-entry[aria-current='page']) {
  background: var(--surface-pressed);
  color: var(--text-1);
}
.rail :deep(.rail-entry > svg) {
  flex: none;
}
.rail :deep(.rail-name) {
  min-width: 0;
  overflow: hidden;
  font-weight: var(--weight-medium);
  text-overflow: ellipsis;
  white-space: nowrap;
}
.rail .rail-entry.more {
  justify-content: center;
  padding: 0;
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
.rule {
  margin: var(--space-1) calc(var(--rail-inset) + 6px);
  border: 0;
  border-top: 1px solid var(--line);
}
.clusters {
  display: flex;
  flex: 1;
  flex-direction: column;
  gap: 11px;
  min-height: 46px;
  padding: 5px 0 4px;
  overflow: auto;
  scrollbar-width: none;
}
.over {
  box-shadow: 0 -3px 0 -1px var(--accent);
}
.end {
  flex: 1;
  min-height: 8px;
}
@media (max-width: 560px) {
  .rail {
    --rail-width: 48px;
  }
}
</style>
