<script setup lang="ts">
/**
 * The clusters by group, in the user's order, which dragging or Alt+arrows changes. Folding hides only healthy ones.
 */
import { computed, reactive, ref } from 'vue'
import { useRoute } from 'vue-router'
import { ChevronDown, ChevronRight } from 'lucide-vue-next'
import { useAccess, useClusters, useRanking } from '../../composables'
import { useSpanningIncident } from '../../composables/incidents/useSpanningIncident'
import type { RankedCluster } from '../../composables/ranking/model'
import { tr } from '../../ui/i18n'
import { initialsOf } from './initials'
import RailCluster from './RailCluster.vue'
import { useRail } from './useRail'

/** Of a larger fleet, the worst are listed, and the open one. */
const LISTED_MAX = 40
const [access, route, clusters, ranking, rail] = [useAccess(), useRoute(), useClusters(), useRanking(), useRail()]
const initials = computed(() => initialsOf(clusters.list ?? []))
const spanning = useSpanningIncident()
const isCurrent = ({ cluster }: RankedCluster): boolean => !spanning.value && cluster.id === route.params['clusterId']
const listed = computed(
  () =>
    new Map(
      ranking.ranked.filter((each, at) => at < LISTED_MAX || isCurrent(each)).map((each) => [each.cluster.id, each]),
    ),
)
const more = computed(() => ranking.ranked.length - listed.value.size)
const folded = reactive(new Set<string | null>())
const groups = computed(() =>
  [
    ...Map.groupBy(
      (clusters.list ?? []).flatMap(({ id }) => listed.value.get(id) ?? []),
      ({ cluster }) => cluster.group,
    ),
  ]
    .sort(([one], [other]) => Number(one === null) - Number(other === null))
    .map(([name, all]) => ({
      name,
      rows: all.filter((each) => !folded.has(name) || !rail.isExpanded || each.need !== 'well' || isCurrent(each)),
    })),
)

const [dragged, over] = [ref<string | null>(null), ref<string | null>(null)]
function drop(): void {
  if (dragged.value !== null) void clusters.move(dragged.value, over.value)
}
function putBefore(moved: RankedCluster | undefined, next: RankedCluster | undefined): void {
  if (moved && next && access.canAll('admin')) void clusters.move(moved.cluster.id, next.cluster.id)
}
</script>

<template>
  <div class="clusters" @dragenter.self="over = null" @dragover.prevent @drop="drop">
    <template v-for="{ name, rows } of groups" :key="name ?? ''">
      <button
        v-if="name !== null && rail.isExpanded"
        type="button"
        class="rail-entry group"
        :aria-expanded="!folded.has(name)"
        @click="folded.delete(name) || folded.add(name)"
      >
        <component :is="folded.has(name) ? ChevronRight : ChevronDown" :size="14" aria-hidden="true" /><span
          class="rail-name"
          >{{ name }}</span
        >
      </button>
      <ol :aria-label="name ?? undefined">
        <li
          v-for="(row, at) of rows"
          :key="row.cluster.id"
          :draggable="access.canAll('admin')"
          :class="{ over: over === row.cluster.id && dragged !== over }"
          @dragstart="dragged = row.cluster.id"
          @dragenter="over = row.cluster.id"
          @dragend="dragged = over = null"
          @keydown.alt.up.prevent="putBefore(row, rows[at - 1])"
          @keydown.alt.down.prevent="putBefore(rows[at + 1], row)"
        >
          <RailCluster :ranked="row" :initials="initials.get(row.cluster.id) ?? ''" :current="isCurrent(row)" />
        </li>
      </ol>
    </template>
    <RouterLink v-if="more > 0" class="rail-entry group" to="/" :aria-current="undefined">{{
      rail.isExpanded ? tr.context('navigation')`${more} more` : `+${more}`
    }}</RouterLink>
  </div>
</template>

<style scoped>
.clusters {
  position: relative;
  display: flex;
  flex: 1;
  flex-direction: column;
  min-height: 56px;
  overflow: hidden auto;
}
ol {
  margin-bottom: 6px;
}
ol + ol {
  margin-top: 6px;
}
.group {
  font-size: var(--text-s);
  font-weight: var(--weight-strong);
}
.over {
  box-shadow: 0 -3px 0 -1px var(--accent);
}
</style>
