<script setup lang="ts">
/**
 * A run on real processes: the cluster as its members reported it, beside what the checkers compared. A click on a row
 * highlights its member or link.
 */
import { computed, ref, watch } from 'vue'
import { derive } from '#core/observe'
import type { Text } from '#core/base'
import { drawingLinks, drawingNodes } from '#renderer/composables/drawing/drawing'
import ClusterDrawing from '#renderer/ui/drawing/ClusterDrawing.vue'
import { locale, tr, translate } from '#renderer/ui/i18n'
import type { PictureProps } from './props'

const props = defineProps<PictureProps>()
const real = computed(() => props.side.real)
const derivation = computed(() => real.value && derive(real.value.moment, real.value.moment.atMs))
const nodes = computed(() => drawingNodes(derivation.value?.topology.nodes ?? [], new Map()))
const links = computed(() => (derivation.value ? drawingLinks(derivation.value, [], locale.value) : []))

const selected = ref<{ readonly place: string; readonly nodeIds: readonly string[] } | null>(null)
watch(real, () => {
  selected.value = null
})
const highlighted = computed(() => {
  const [from = null, to, ...more] = selected.value?.nodeIds ?? []
  return from !== null && to !== undefined && more.length === 0
    ? { node: null, link: { from, to } }
    : { node: from, link: null }
})
const cellText = (cell: Text): string => (typeof cell === 'string' ? cell : translate(cell))
</script>

<template>
  <div v-if="real" class="sheet">
    <div class="members">
      <ClusterDrawing
        show-rtt
        :label="translate(side.title)"
        :nodes="nodes"
        :links="links"
        :selected-node="highlighted.node"
        :selected-link="highlighted.link"
        @select="selected = { place: '', nodeIds: [$event] }"
        @clear="selected = null"
      />
    </div>
    <div v-if="nowMs > 0 && real.sheet.length > 0" class="tables">
      <table v-for="({ columns, rows }, which) of real.sheet" :key="which" class="tabular">
        <thead>
          <tr>
            <th v-for="(column, at) of columns" :key="at" scope="col">{{ translate(column) }}</th>
          </tr>
        </thead>
        <tbody>
          <tr
            v-for="({ cells: [first = '', ...rest], nodeIds, isWrong }, row) of rows"
            :key="row"
            :class="{ wrong: isWrong }"
            @click="selected = { place: `${which} ${row}`, nodeIds }"
          >
            <th scope="row">
              <button type="button" :aria-pressed="selected?.place === `${which} ${row}`">
                <span v-if="isWrong" role="img" :aria-label="tr`Violation found`">✗ </span>{{ cellText(first) }}
              </button>
            </th>
            <td v-for="(cell, at) of rest" :key="at">{{ cellText(cell) }}</td>
          </tr>
        </tbody>
      </table>
    </div>
  </div>
</template>

<style scoped>
.sheet {
  display: flex;
  flex: 1;
  flex-wrap: wrap;
  min-width: 0;
}
.members {
  position: relative;
  flex: 1 1 260px;
  min-height: 250px;
}
.members > svg {
  position: absolute;
}
.tables {
  display: flex;
  flex: 2 1 auto;
  flex-direction: column;
  justify-content: center;
  gap: var(--space-3);
  min-width: 0;
  padding: var(--space-2) var(--space-3);
  overflow-x: auto;
}
table {
  width: 100%;
  font-size: var(--text-s);
}
th,
td {
  padding: 0 6px;
  border-bottom: 1px solid var(--line);
  font-weight: inherit;
  text-align: left;
}
thead th {
  color: var(--text-2);
  font-weight: var(--weight-medium);
  vertical-align: bottom;
}
tbody tr {
  cursor: pointer;
}
tbody tr:hover,
tr:has([aria-pressed='true']) {
  background: var(--surface-1);
}
button {
  min-width: 24px;
  min-height: 24px;
  padding: 0;
  border: 0;
  background: none;
  color: inherit;
  font: inherit;
  text-align: left;
  white-space: nowrap;
}
[aria-pressed='true'] {
  font-weight: var(--weight-medium);
  text-decoration: underline;
}
.wrong {
  color: var(--state-risk);
}
</style>
