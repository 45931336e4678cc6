<script setup lang="ts" generic="Row">
/**
 * A sortable table with arrow key navigation; Enter opens a row. The order is frozen while it has the pointer or focus,
 * so that live data does not move the row being read. A cell shows its column's `value`, or the slot `cell-ID`.
 */
import { computed, ref, shallowRef, useTemplateRef, watch } from 'vue'
import { ArrowDown, ArrowUp } from 'lucide-vue-next'
import { sortByKeyOrder, sortRows, type Column, type RowTone, type SortOrder } from './data-table'
import { locale } from './i18n'

const props = defineProps<{
  rows: readonly Row[]
  columns: readonly Column<Row>[]
  rowKey: (row: Row) => string
  label: string
  /** Rows are focusable and open on Enter. */
  openable?: boolean
  rowLabel?: (row: Row) => string
  tone?: (row: Row) => RowTone | null
}>()
const emit = defineEmits<{ open: [row: Row] }>()
const order = ref<SortOrder | null>(null)
const frozenOrder = shallowRef<readonly string[] | null>(null)
const sorted = computed(() => sortRows(props.rows, props.columns, order.value, locale.value))
const shown = computed(() =>
  frozenOrder.value ? sortByKeyOrder(props.rows, frozenOrder.value, props.rowKey) : sorted.value,
)
const freezeOrder = (): void => {
  frozenOrder.value ??= sorted.value.map(props.rowKey)
}
const body = useTemplateRef<HTMLElement>('body')
const unfreezeOrder = (): void => {
  if (!body.value?.contains(document.activeElement)) frozenOrder.value = null
}
const active = ref(0)
watch(
  () => props.rows.length,
  (length) => (active.value = Math.max(0, Math.min(active.value, length - 1))),
)

function sortByColumn(column: Column<Row>): void {
  const same = order.value?.columnId === column.id
  order.value = same && order.value?.descending ? null : { columnId: column.id, descending: same }
  frozenOrder.value = frozenOrder.value && sorted.value.map(props.rowKey)
}
const ariaSort = (column: Column<Row>): 'ascending' | 'descending' | undefined =>
  order.value?.columnId === column.id ? (order.value.descending ? 'descending' : 'ascending') : undefined

function onKey(event: KeyboardEvent, at: number, row: Row): void {
  if (event.target !== event.currentTarget) return
  if (event.key === 'Enter') return emit('open', row)
  const last = shown.value.length - 1
  const to = { ArrowDown: Math.min(last, at + 1), ArrowUp: Math.max(0, at - 1), Home: 0, End: last }[event.key]
  if (to === undefined) return
  event.preventDefault()
  event.stopPropagation()
  active.value = to
  body.value?.querySelectorAll<HTMLElement>(':scope > tr')[to]?.focus()
}
</script>

<template>
  <div class="frame" tabindex="-1">
    <table class="table">
      <caption class="visually-hidden">
        {{ label }}
      </caption>
      <thead>
        <tr>
          <th
            v-for="column in columns"
            :key="column.id"
            scope="col"
            :class="[column.align, { minor: column.minor }]"
            :style="{ width: column.width }"
            :aria-sort="ariaSort(column)"
          >
            <button v-if="column.sortBy" class="heading" type="button" @click="sortByColumn(column)">
              {{ column.text }}
              <ArrowDown v-if="ariaSort(column) === 'descending'" :size="12" aria-hidden="true" />
              <ArrowUp v-else-if="ariaSort(column)" :size="12" aria-hidden="true" />
            </button>
            <template v-else>{{ column.text }}</template>
          </th>
        </tr>
      </thead>
      <tbody
        ref="body"
        @pointerenter="freezeOrder"
        @pointerleave="unfreezeOrder"
        @focusin="freezeOrder"
        @focusout="unfreezeOrder"
      >
        <tr
          v-for="(row, at) in shown"
          :key="rowKey(row)"
          :tabindex="openable ? (at === active ? 0 : -1) : undefined"
          :class="[tone?.(row), { openable }]"
          :aria-label="rowLabel?.(row)"
          @click="openable && emit('open', row)"
          @keydown="onKey($event, at, row)"
          @focus="active = at"
        >
          <component
            :is="column.isHeader ? 'th' : 'td'"
            v-for="column in columns"
            :key="column.id"
            :scope="column.isHeader ? 'row' : undefined"
            class="cell"
            :class="[column.align, { minor: column.minor, mono: column.mono }]"
          >
            <slot :name="`cell-${column.id}`" :row="row">{{ column.value && (column.value(row) ?? '–') }}</slot>
          </component>
        </tr>
      </tbody>
    </table>
    <slot v-if="rows.length === 0" name="empty" />
  </div>
</template>

<style scoped>
.frame {
  overflow: auto;
  min-width: 0;
  max-height: 100%;
}
.table {
  width: 100%;
}
th {
  text-align: start;
}
thead th {
  position: sticky;
  top: 0;
  z-index: 1;
  height: 30px;
  padding: 0 var(--space-3);
  background: var(--surface-2);
  box-shadow: inset 0 -1px var(--line);
  color: var(--text-3);
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
  white-space: nowrap;
}
tbody th {
  font-weight: var(--weight-strong);
}
.cell {
  height: 34px;
  padding: 4px var(--space-3);
  border-bottom: 1px solid var(--line);
}
tbody tr:last-child .cell {
  border-bottom: 0;
}
.end {
  text-align: end;
}
.heading {
  display: inline-flex;
  align-items: center;
  gap: 3px;
  height: 24px;
  padding: 0 4px;
  margin: 0 -4px;
  border: 0;
  border-radius: var(--radius-s);
  background: transparent;
  color: inherit;
  font-weight: inherit;
}
.heading:hover {
  color: var(--text-1);
  background: var(--surface-hover);
}
.risk {
  background: var(--state-risk-soft);
}
.lost {
  background: var(--state-lost-soft);
}
.selected {
  background: var(--surface-selected);
  box-shadow: inset 3px 0 var(--accent);
}
.openable:not(.selected):hover {
  background: var(--surface-hover);
}
tr:focus-visible {
  outline-offset: -2px;
}
@media (max-width: 720px) {
  .minor {
    display: none;
  }
  .cell,
  thead th {
    padding-inline: var(--space-2);
  }
}
</style>
