<script setup lang="ts">
/**
 * Lists the numbered faults: the impact in large type, the injected fault in small type, and an undo button while it is
 * active.
 */
import { Undo2 } from 'lucide-vue-next'
import type { Incident } from '#contract/incidents'
import type { ActiveFault } from '#contract/managed'
import { useFormat, useMessageFormatter, useTime } from '../../composables'
import type { ManagedClusterHandle } from '../../composables/managed/useManagedCluster'
import { Button, Panel } from '../../ui'
import { tr } from '../../ui/i18n'
import { costSummary, type CostFormatters, type FaultRow } from './faults'
import { faultTexts } from './model'

const props = defineProps<{ rows: readonly FaultRow[]; sandbox: ManagedClusterHandle; hasLoad: boolean }>()
const time = useTime()
const format = useFormat()
const formatMessage = useMessageFormatter()
const EXACT_BELOW_MS = 10_000
const costFormatters: CostFormatters = {
  span: (ms) => (ms < EXACT_BELOW_MS ? format.value.milliseconds(ms) : format.value.span(ms)),
  number: (value) => format.value.number(value),
}
const textOf = (fault: ActiveFault): string => faultTexts(fault).join(' · ')
const isOver = ({ untilMs }: Incident): boolean => untilMs !== null && untilMs <= (time.viewMs ?? Infinity)
function effectOf({ incident, inForce }: FaultRow): string {
  if (!props.hasLoad && inForce.some(({ fault }) => fault.kind === 'lying'))
    return tr`Start the load to see Byzantine behaviour: without requests, the member has nothing to falsify.`
  if (incident === null) return ''
  if (!time.isLive && !isOver(incident)) return tr`Still ongoing at this time.`
  return costSummary(incident.cost, incident.untilMs ?? time.nowMs, costFormatters)
}
</script>

<template>
  <Panel :heading="tr`Fault impact`" flush>
    <template v-if="time.isLive" #tools><small>{{ tr`${sandbox.faults.value.length} active` }}</small></template>
    <p v-if="rows.length === 0" class="none">
      {{
        time.isLive ? tr`No faults yet. Select a tool and click a member or a link.` : tr`No faults up to this time.`
      }}
    </p>
    <ul v-else tabindex="0" :aria-label="tr`Fault impact`" class="q-divided">
      <li v-for="row of rows" :key="row.id">
        <b v-if="row.number !== null" class="number" :title="tr`Fault ${row.number}`">{{ row.number }}</b>
        <div class="words">
          <p class="done">
            <time>{{ format.when(row.sinceMs) }}</time>
            {{
              row.incident?.judgement.cause
                ? formatMessage(row.incident.judgement.cause.sentence)
                : row.inForce.map(textOf).join()
            }}
          </p>
          <p class="effect">{{ effectOf(row) }}</p>
        </div>
        <div class="undo" :class="{ several: row.inForce.length > 1 }">
          <Button
            v-for="fault of row.inForce"
            :key="fault.id"
            size="s"
            :busy="sandbox.busy.value.has(fault.id)"
            :aria-label="tr`Undo: ${textOf(fault)}`"
            :title="textOf(fault)"
            @press="sandbox.removeFault(fault.id)"
          >
            <template #icon><Undo2 :size="13" aria-hidden="true" /></template
            >{{ row.inForce.length > 1 ? tr`Undo: ${textOf(fault)}` : tr`Undo` }}
          </Button>
          <small v-if="row.inForce.length === 0 && row.incident && isOver(row.incident)">{{ tr`ended` }}</small>
        </div>
      </li>
    </ul>
  </Panel>
</template>

<style scoped>
.none {
  padding: var(--space-3);
  color: var(--text-3);
}
ul {
  height: 100%;
  overflow: auto;
  outline-offset: -2px;
}
li {
  display: grid;
  grid-template-columns: minmax(18px, auto) minmax(0, 1fr) auto;
  gap: var(--space-1) var(--space-2);
  align-items: start;
  padding: var(--space-2) var(--space-3);
}
.number {
  padding: 0 4px;
  border-radius: var(--radius-round);
  background: var(--text-2);
  color: var(--surface-2);
  font-size: 11px;
  line-height: 18px;
  text-align: center;
}
.words {
  grid-column: 2;
}
.done {
  font-size: var(--text-s);
}
time {
  color: var(--text-3);
}
.effect {
  font-size: var(--text-l);
  font-weight: var(--weight-medium);
}
.undo {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-1);
}
.several {
  grid-column: 2 / -1;
}
@media (max-width: 1200px) {
  .effect {
    font-size: var(--text-m);
  }
}
</style>
