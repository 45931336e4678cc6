<script setup lang="ts">
/** Each member's states over the period of the logs, as a drawing and as a table. */
import { computed, ref, toRef } from 'vue'
import type { LogFilesReport } from '#contract/log-files'
import type { Stay } from '#contract/log-timeline'
import { stateText } from '#contract/log-timeline-texts'
import { useFormat } from '#renderer/composables'
import { DataTable, type Column } from '#renderer/ui'
import { tr, translate } from '#renderer/ui/i18n'
import { useTimelineText } from './useTimelineText'

type Row = Stay & { readonly member: string; readonly key: string }

const props = defineProps<{ report: LogFilesReport }>()
const TICKS = [0, 0.25, 0.5, 0.75, 1]
/** A narrower bar has no room for its label. */
const LABELLED_SHARE_MIN = 0.1
const format = useFormat()
const { period, time } = useTimelineText(toRef(props, 'report'))

const lanes = computed(() => props.report.timeline.lanes)
const rows = computed(() =>
  lanes.value.flatMap(({ member, stays }) => stays.map((stay, at) => ({ ...stay, member, key: `${member} ${at}` }))),
)
const states = computed(() => [...new Set(rows.value.map(({ state }) => state))])
const startMs = computed(() => period.value?.fromMs ?? 0)
const spanMs = computed(() => Math.max(1, (period.value?.toMs ?? 0) - startMs.value))
const shareOf = ({ fromMs, toMs }: Stay): number => (toMs - fromMs) / spanMs.value
const placeOf = (stay: Stay) => ({
  left: `${(100 * (stay.fromMs - startMs.value)) / spanMs.value}%`,
  width: `${100 * shareOf(stay)}%`,
})
const nameOf = ({ state }: Pick<Stay, 'state'>): string => translate(stateText(state))
const isLeading = ({ state }: Stay): boolean => state === 'primary' || state === 'leader'

const showsTable = ref(false)
const columns = computed((): Column<Row>[] => [
  { id: 'member', text: tr.context('log-timeline')`Member`, value: ({ member }) => member, isHeader: true },
  { id: 'state', text: tr`State`, value: nameOf },
  { id: 'from', text: tr.context('log-timeline')`From`, value: ({ fromMs }) => time(fromMs), mono: true },
  {
    id: 'for',
    text: tr.context('log-timeline')`Duration`,
    value: (row) => format.value.span(row.toMs - row.fromMs),
    align: 'end',
  },
])
</script>

<template>
  <div class="q-stack tight q-inset">
    <div class="lanes" role="img" :aria-label="tr`The state of each member over time`">
      <template v-for="{ member, stays } of lanes" :key="member">
        <b class="name" :title="member">{{ member }}</b>
        <div class="lane">
          <span
            v-for="(stay, at) of stays"
            :key="at"
            class="stay"
            :class="stay.state"
            :style="placeOf(stay)"
            :title="`${nameOf(stay)}: ${time(stay.fromMs)} – ${time(stay.toMs)}`"
            >{{ isLeading(stay) && shareOf(stay) >= LABELLED_SHARE_MIN ? nameOf(stay) : '' }}</span
          >
        </div>
      </template>
      <div class="ticks faint tabular">
        <span v-for="share of TICKS" :key="share">{{ time(startMs + share * spanMs) }}</span>
      </div>
    </div>
    <div class="q-row legend">
      <span v-for="state of states" :key="state"><i class="stay" :class="state" />{{ nameOf({ state }) }}</span>
      <span class="q-grow" />
      <button type="button" class="q-link" :aria-expanded="showsTable" @click="showsTable = !showsTable">
        {{ tr`States as a table` }}
      </button>
    </div>
    <DataTable
      v-if="showsTable"
      :rows="rows"
      :columns="columns"
      :row-key="({ key }) => key"
      :label="tr`The state of each member over time`"
    />
  </div>
</template>

<style scoped>
.lanes {
  display: grid;
  grid-template-columns: fit-content(180px) minmax(0, 1fr);
  align-items: center;
  gap: var(--space-2) var(--space-3);
  font-size: var(--text-s);
}
.name {
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
}
.lane {
  position: relative;
  display: flex;
  align-items: center;
  height: 18px;
}
/* States differ in height and pattern, and not only in colour. */
.stay {
  min-width: 3px;
  height: 8px;
  border-radius: 2px;
  background: var(--line-control);
}
.lane .stay {
  position: absolute;
}
.primary,
.leader {
  height: 18px;
  overflow: hidden;
  background: var(--accent);
  color: var(--on-accent);
  line-height: 18px;
  text-indent: var(--space-2);
  white-space: nowrap;
}
.replica,
.follower {
  background: color-mix(in srgb, var(--accent) 55%, var(--surface-2));
}
.starting,
.stopping,
.syncing {
  background: repeating-linear-gradient(90deg, var(--line-control) 0 3px, transparent 3px 5px);
}
.syncing {
  background: repeating-linear-gradient(90deg, var(--accent) 0 3px, transparent 3px 5px);
}
.cut-off,
.flapping {
  z-index: 1;
  height: 12px;
  background: repeating-linear-gradient(135deg, var(--state-risk) 0 3px, var(--state-risk-soft) 3px 5px);
}
.down {
  z-index: 1;
  height: 12px;
  background: var(--state-lost);
}
.unknown {
  min-width: 0;
  height: 2px;
  background: var(--line-strong);
}
.ticks {
  display: flex;
  grid-column: 2;
  justify-content: space-between;
}
.legend {
  column-gap: var(--space-3);
  color: var(--text-2);
  font-size: var(--text-s);
}
.legend .stay {
  display: inline-block;
  width: 13px;
  max-height: 12px;
  margin-right: var(--space-1);
  vertical-align: middle;
}
</style>
