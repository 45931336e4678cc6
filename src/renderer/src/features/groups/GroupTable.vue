<script setup lang="ts">
/** One row per group and one column per member, so that a failed member appears as a column of crosses. */
import { computed, ref, useId, useTemplateRef, watch } from 'vue'
import { useVirtualizer } from '@tanstack/vue-virtual'
import { lagText } from '#contract/activity-fields'
import { knownOr } from '#core/observation'
import { replicationLagOf, type GroupOverview } from '#core/observe'
import { useFailureFormatter, useFormat, useMessageFormatter } from '../../composables'
import { namesWidthPx, shortNames } from '../../composables/format/names'
import { conditionOf } from '#core/observe/condition'
import ConditionMark from '../../components/ranking/ConditionMark.vue'
import MemberMark from '../../components/groups/MemberMark.vue'
import { FailureNotice } from '../../ui'
import type { DisplayedKind } from '../../composables/groups/group-kind'
import { labelIn, tr, translate } from '../../ui/i18n'
import { GROUP_TAB_LABELS, groupNounLabels } from './labels'
import { useGroupRows, type Filter } from './useGroupRows'

const ROW_PX = 34
const HEAD_PX = 30
/** Above this count, all members share one column. */
const COLUMNS_MAX = 9

const props = defineProps<{
  clusterId: string
  kind: DisplayedKind
  isSharded: boolean
  hasIsr: boolean
  filter: Filter
  members: readonly { readonly id: string; readonly name: string }[]
  chosen: string | null
}>()
const emit = defineEmits<{ open: [groupId: string] }>()
const [format, formatMessage, describeFailure, id] = [
  useFormat(),
  useMessageFormatter(),
  useFailureFormatter(),
  useId(),
]
const scroller = useTemplateRef<HTMLElement>('scroller')
const [hasPointer, hasFocus, active, count] = [ref(false), ref(false), ref(0), ref(0)]
const virtual = useVirtualizer(
  computed(() => ({
    count: count.value,
    getScrollElement: () => scroller.value,
    estimateSize: () => ROW_PX,
    overscan: 4,
    paddingStart: HEAD_PX,
    scrollPaddingStart: HEAD_PX,
  })),
)
const items = computed(() => virtual.value.getVirtualItems())
const visibleRange = () => ({ first: items.value[0]?.index ?? 0, count: Math.ceil(window.innerHeight / ROW_PX) })
const { rowAt, matching, failure, isOutOfOrder } = useGroupRows(
  props.clusterId,
  () => props.filter,
  visibleRange,
  computed(() => hasPointer.value || hasFocus.value),
)
watch(matching, (rows) => {
  count.value = rows ?? 0
  active.value = Math.max(0, Math.min(active.value, count.value - 1))
})
watch(
  () => props.filter,
  () => goTo(0),
)
const lines = computed(() => items.value.map(({ index, start }) => ({ index, start, row: rowAt(index) })))
const columns = computed(() => (props.members.length > COLUMNS_MAX ? null : props.members))
const memberHeaders = computed(() => shortNames(columns.value?.map(({ name }) => name) ?? []))
const columnPx = computed(() => Math.max(48, namesWidthPx(memberHeaders.value)))
const template = computed(
  () =>
    `minmax(140px, 2fr) ${columns.value ? `repeat(${columns.value.length}, minmax(${columnPx.value}px, 0.45fr))` : 'minmax(200px, 3fr)'} ${props.hasIsr ? '84px' : ''} 72px 96px minmax(160px, 3fr)`,
)

function maxLagText({ lag }: GroupOverview): string {
  const { seconds, isEstimate } = replicationLagOf(...lag)
  if (typeof seconds === 'number') return translate(lagText(seconds, 'seconds', isEstimate))
  const most = (unit: 'entries' | 'bytes'): bigint =>
    lag.reduce((sofar, each) => (knownOr(each[unit], -1n) > sofar ? knownOr(each[unit], -1n) : sofar), -1n)
  return most('entries') >= 0n
    ? format.value.number(most('entries'))
    : most('bytes') >= 0n
      ? format.value.bytes(most('bytes'))
      : '–'
}
function goTo(index: number): void {
  active.value = Math.max(0, Math.min(count.value - 1, index))
  virtual.value.scrollToIndex(active.value)
}
function open(index: number): void {
  active.value = index
  const row = rowAt(index)
  if (row !== undefined) emit('open', row.groupId)
}
function onKey(event: KeyboardEvent): void {
  const page = Math.floor((scroller.value?.clientHeight ?? 0) / ROW_PX) - 1
  const step = { ArrowDown: 1, ArrowUp: -1, PageDown: page, PageUp: -page, Home: -Infinity, End: Infinity }[event.key]
  if (step === undefined && event.key !== 'Enter') return
  event.preventDefault()
  event.stopPropagation()
  if (step === undefined) open(active.value)
  else goTo(active.value + step)
}
defineExpose({ focus: () => scroller.value?.focus() })
</script>

<template>
  <FailureNotice v-if="failure" :title="tr`Could not load this group`" :words="describeFailure(failure)" />
  <div class="table">
    <div
      ref="scroller"
      class="scroller"
      role="grid"
      tabindex="0"
      :aria-label="labelIn(GROUP_TAB_LABELS, kind)"
      :aria-rowcount="count + 1"
      :aria-busy="matching === null && !failure"
      :aria-activedescendant="items.some(({ index }) => index === active) ? `${id}-${active}` : undefined"
      @keydown="onKey"
      @pointerenter="hasPointer = true"
      @pointerleave="hasPointer = false"
      @focus="hasFocus = true"
      @blur="hasFocus = false"
    >
      <div
        class="rows"
        role="rowgroup"
        :style="{
          height: `${virtual.getTotalSize()}px`,
          '--columns': template,
          minWidth: `${(hasIsr ? 612 : 520) + columnPx * (columns?.length ?? 4)}px`,
        }"
      >
        <div class="row head" role="row" aria-rowindex="1">
          <span role="columnheader">{{ formatMessage({ key: `group.noun.${kind}`, parameters: {} }) }}</span>
          <span
            v-for="(member, at) of columns"
            :key="member.id"
            class="middle"
            role="columnheader"
            :title="member.name"
            :aria-label="member.name"
            >{{ memberHeaders[at] }}</span
          >
          <span v-if="!columns" role="columnheader">{{ tr`Members` }}</span>
          <span v-if="hasIsr" role="columnheader">{{ tr`In sync` }}</span>
          <span class="end" role="columnheader">{{ tr`Tolerates` }}</span
          ><span class="end" role="columnheader">{{ tr`Lag` }}</span>
          <span role="columnheader">{{ tr`Problem` }}</span>
        </div>
        <div
          v-for="{ index, start, row } of lines"
          :id="`${id}-${index}`"
          :key="index"
          class="row"
          :class="{ active: index === active }"
          role="row"
          :aria-rowindex="index + 2"
          :aria-selected="row?.groupId === chosen"
          :style="{ transform: `translateY(${start}px)` }"
          @click="open(index)"
        >
          <span v-if="!row" class="faint" role="gridcell">…</span>
          <template v-else>
            <span role="rowheader" :title="row.groupId"
              ><b>{{ row.groupId }}</b> <small v-if="row.kind !== kind && !isSharded">{{
                formatMessage({ key: `group.noun.${row.kind}`, parameters: {} })
              }}</small></span
            >
            <span v-for="column of columns" :key="column.id" class="middle" role="gridcell">
              <MemberMark
                v-for="member of row.members.filter(({ nodeId }) => nodeId === column.id)"
                :key="member.nodeId"
                :member="member"
                :group="row"
              />
            </span>
            <span v-if="!columns" role="gridcell"
              ><span v-for="member of row.members" :key="member.nodeId" class="named"
                ><MemberMark :member="member" :group="row" /> {{ member.name }}</span
              ></span
            >
            <span v-if="hasIsr" role="gridcell">
              <template v-if="row.isr?.wanted">
                {{ row.isr.ids.length }}/{{ row.isr.wanted }}
                <small v-if="row.kind === 'partition'">{{ tr`min ${row.isr.minimum ?? '?'}` }}</small>
              </template>
            </span>
            <span
              class="end"
              :class="{ none: (row.margin.canLose ?? 1) <= 0 && row.state !== 'quorate' }"
              role="gridcell"
            >
              {{
                row.margin.canLose === null
                  ? '?'
                  : row.margin.canLose < 0
                    ? tr`stopped`
                    : row.margin.canLose || tr`none`
              }}
            </span>
            <span class="end" role="gridcell">{{ maxLagText(row) }}</span>
            <span class="wrong" role="gridcell" :title="row.ailment ? formatMessage(row.ailment) : undefined">
              <template v-if="row.ailment"
                ><ConditionMark bare aria-hidden="true" :condition="conditionOf(row)" :size-px="13" />
                {{ formatMessage(row.ailment) }}</template
              >
            </span>
          </template>
        </div>
      </div>
    </div>
    <p class="foot">
      <span v-if="matching !== null">{{
        matching === 0
          ? tr`Nothing matches the filter.`
          : `${format.number(matching)} ${hasIsr ? (matching === 1 ? tr`group` : tr.context('groups')`groups`) : labelIn(groupNounLabels(matching), kind)}`
      }}</span>
      <span v-if="isOutOfOrder">{{
        tr`The order has changed. The rows will be re-sorted when you leave the table.`
      }}</span>
    </p>
  </div>
</template>

<style scoped>
.table {
  display: flex;
  flex: 1;
  flex-direction: column;
  min-height: 160px;
  overflow: hidden;
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
  background: var(--surface-2);
}
.scroller {
  flex: 1;
  min-height: 0;
  overflow: auto;
  overflow-anchor: none;
  contain: strict;
}
.scroller:focus-visible {
  outline: none;
}
.scroller:focus-visible .active {
  outline: 2px solid var(--focus);
  outline-offset: -2px;
}
.rows {
  position: relative;
}
.row {
  position: absolute;
  inset: 0 0 auto;
  display: grid;
  grid-template-columns: var(--columns);
  align-items: center;
  gap: var(--space-2);
  height: 34px;
  padding: 0 var(--space-3);
  border-bottom: 1px solid var(--line);
  font-variant-numeric: tabular-nums;
  cursor: default;
}
.row > * {
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
}
.row:not(.head):hover {
  background: var(--surface-hover);
}
.row[aria-selected='true']:not(.head) {
  background: var(--surface-selected);
  box-shadow: inset 3px 0 var(--accent);
}
.head {
  position: sticky;
  z-index: 1;
  height: 30px;
  background: var(--surface-2);
  color: var(--text-3);
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
small {
  margin-left: var(--space-1);
  color: var(--text-2);
  font-size: var(--text-s);
}
.middle {
  text-align: center;
}
.end {
  padding-right: var(--space-2);
  text-align: end;
}
.named {
  margin-right: var(--space-3);
}
.none {
  color: var(--state-lost);
  font-weight: var(--weight-strong);
}
.wrong {
  color: var(--text-2);
  font-size: var(--text-s);
}
.wrong > * {
  vertical-align: -2px;
}
.foot {
  display: flex;
  justify-content: space-between;
  gap: var(--space-3);
  min-height: 28px;
  padding: var(--space-1) var(--space-3);
  border-top: 1px solid var(--line);
  background: var(--surface-1);
  color: var(--text-2);
  font-size: var(--text-s);
}
</style>
