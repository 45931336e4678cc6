<script setup lang="ts">
/** One side of a run: the cluster, the scenario's picture, the clients' requests, and each checker's finding. */
import { computed, ref } from 'vue'
import EventList from '../../components/simulation/EventList.vue'
import { formatVirtualTime, eventText } from '../../composables/simulation/event-messages'
import RunDrawing from '../../components/simulation/RunDrawing.vue'
import { tr, translate } from '../../ui/i18n'
import OutcomeMark from './OutcomeMark.vue'
import { PICTURES } from './pictures'
import type { PictureProps } from './pictures/props'
import RequestStrip from './RequestStrip.vue'

const props = defineProps<{ shown: PictureProps; isVeiled: boolean; isAlone: boolean; seed: number }>()
const emit = defineEmits<{ seek: [atMs: number] }>()
const MARKS = { kept: 'holds', broken: 'breaks', undecided: 'undecided' } as const
const selected = ref<string | null>(null)
const replay = computed(() => props.shown.replay)
const picture = computed(() => PICTURES[props.shown.side.real ? 'sheet' : props.shown.scenario.picture])
/**
 * The requests to show. A `sheet` scenario checks the console's own claims, not the requests of a load, so it has none.
 */
const operations = computed(
  () =>
    replay.value?.operations ??
    (props.shown.scenario.picture === 'sheet' ? [] : (props.shown.side.real?.operations ?? [])),
)
/** Undecided findings are hidden after a violation, which may end the run before the other checkers can decide. */
const findings = computed(() =>
  props.shown.findings.filter(
    ({ outcome }, _, all) => outcome !== 'undecided' || !all.some((other) => other.outcome === 'broken'),
  ),
)
const latest = computed(() => {
  const { events = [], plan } = replay.value?.frame ?? {}
  const event = events.findLast(({ kind }) => kind !== 'violated')
  return event && plan ? `${formatVirtualTime(event.atMs)} ${eventText(event, plan.protocol)}` : ''
})
</script>

<template>
  <section class="side" :aria-label="translate(shown.side.title)">
    <header>
      <h2>{{ translate(shown.side.title) }}</h2>
      <span v-if="!shown.side.real" class="faint seed">{{ tr`seed ${String(seed)}` }}</span
      ><small class="tabular" :title="latest">{{ latest }}</small>
    </header>
    <ul v-if="!isVeiled" class="findings">
      <li v-for="({ outcome, label, clause }, at) of findings" :key="at" :class="outcome" :title="translate(clause)">
        <OutcomeMark :outcome="MARKS[outcome]" :size-px="13" />{{ translate(label) }}
      </li>
    </ul>
    <div class="parts" :class="{ beside: isAlone }">
      <RunDrawing v-if="replay" v-model:selected="selected" class="cluster" :frame="replay.frame" />
      <div v-if="picture && !(replay && isVeiled)" class="picture" :class="{ second: replay }">
        <component :is="picture" v-bind="shown" @seek="emit('seek', $event)" />
      </div>
      <div v-else-if="replay && isAlone && !isVeiled" class="picture second events">
        <EventList
          shows-clients
          :events="replay.frame.events"
          :protocol="replay.frame.plan.protocol"
          @seek="emit('seek', $event)"
        />
      </div>
    </div>
    <RequestStrip
      v-if="!isVeiled && operations.length > 0"
      :operations="operations"
      :faults="replay?.frame.faults ?? []"
      :end-ms="replay?.endMs ?? 0"
      :findings="shown.findings"
      :now-ms="shown.nowMs"
      @seek="emit('seek', $event)"
      @look="selected = $event"
    />
  </section>
</template>

<style scoped>
.side {
  --kinds-height: 20px;
  display: flex;
  flex-direction: column;
  min-width: 0;
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
  background: var(--surface-2);
  overflow: clip;
}
header {
  display: flex;
  align-items: baseline;
  gap: var(--space-3);
  padding: 6px var(--space-3);
  border-bottom: 1px solid var(--line);
}
header small {
  flex: 1;
  min-width: 0;
  overflow: hidden;
  text-align: right;
  text-overflow: ellipsis;
  white-space: nowrap;
}
.seed {
  flex: none;
}
.parts {
  display: flex;
  flex: 1;
  flex-direction: column;
}
.beside {
  flex-direction: row;
}
.cluster {
  flex: 2 1 0;
  min-height: 250px;
}
.picture {
  position: relative;
  display: flex;
  flex: 3 1 0;
  flex-direction: column;
  min-width: 0;
}
.second {
  min-height: 150px;
  border-top: 1px solid var(--line);
  overflow: auto;
  contain: size;
}
.beside .second {
  border-top: 0;
  border-left: 1px solid var(--line);
}
.events {
  flex-grow: 1.6;
}
.events :deep(.events) {
  max-height: none;
}
.findings {
  display: flex;
  flex-wrap: wrap;
  gap: 2px var(--space-4);
  padding: 3px var(--space-3);
  border-bottom: 1px solid var(--line);
  background: var(--surface-1);
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
.findings li {
  display: flex;
  align-items: center;
  gap: var(--space-1);
}
.kept {
  color: var(--state-ok);
}
.broken {
  color: var(--state-risk);
}
</style>
