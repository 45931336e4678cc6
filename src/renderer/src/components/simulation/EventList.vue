<script setup lang="ts">
/** Simulation events, newest first. Clicking one seeks to its time. */
import { computed, ref } from 'vue'
import type { SimulationPlan, TraceEvent } from '#managed/sim'
import { Checkbox } from '../../ui'
import {
  formatVirtualTime,
  EVENT_GROUPS,
  eventText,
  groupOfEvent,
  type EventGroup,
} from '../../composables/simulation/event-messages'
import { labelIn, tr } from '../../ui/i18n'
import { EVENT_LIST_GROUP_LABELS } from './labels'

const props = defineProps<{
  events: readonly TraceEvent[]
  protocol: SimulationPlan['protocol']
  showsClients?: boolean
}>()
const emit = defineEmits<{ seek: [atMs: number] }>()
const ROWS_MAX = 120
const hidden = ref<readonly EventGroup[]>(props.showsClients ? [] : ['clients'])
const shown = computed(() =>
  props.events
    .filter((event) => {
      const group = groupOfEvent(event)
      return group === null || !hidden.value.includes(group)
    })
    .slice(-ROWS_MAX)
    .reverse(),
)
const textOf = (event: TraceEvent): string => eventText(event, props.protocol)
const show = (group: EventGroup, on: boolean): void => {
  hidden.value = on ? hidden.value.filter((one) => one !== group) : [...hidden.value, group]
}
</script>

<template>
  <div class="filters" role="group" :aria-label="tr`Show`">
    <Checkbox
      v-for="group of EVENT_GROUPS"
      :key="group"
      :label="labelIn(EVENT_LIST_GROUP_LABELS, group)"
      :model-value="!hidden.includes(group)"
      @update:model-value="show(group, $event === true)"
    />
  </div>
  <ol v-if="shown.length > 0" class="events">
    <li v-for="(event, at) of shown" :key="`${event.atMs}-${shown.length - at}`" :class="event.kind">
      <button type="button" @click="emit('seek', event.atMs)">
        <time>{{ formatVirtualTime(event.atMs) }}</time><span>{{ textOf(event) }}</span>
      </button>
    </li>
  </ol>
  <p v-else class="none">{{ tr`No events yet.` }}</p>
</template>

<style scoped>
.filters {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-1) var(--space-3);
  padding: var(--space-2) var(--space-3);
  border-bottom: 1px solid var(--line);
  font-size: var(--text-s);
}
.events {
  max-height: 340px;
  overflow-y: auto;
  font-size: var(--text-s);
}
.events button {
  display: grid;
  grid-template-columns: 74px 1fr;
  gap: var(--space-2);
  width: 100%;
  padding: 4px var(--space-3);
  border: 0;
  background: transparent;
  color: var(--text-1);
  text-align: left;
  font: inherit;
}
.events button:hover {
  background: var(--surface-hover);
}
time {
  color: var(--text-3);
  font-variant-numeric: tabular-nums;
}
.violated,
.crash,
.rotten,
.misbehaviour {
  box-shadow: inset 3px 0 var(--state-lost);
}
.fault-began {
  box-shadow: inset 3px 0 var(--state-risk);
}
.none {
  padding: var(--space-3);
  font-size: var(--text-s);
  color: var(--text-3);
}
</style>
