<script setup lang="ts">
/** Describes a violated invariant, and on request finds the shortest run that violates it. */
import { computed } from 'vue'
import { Scissors, X } from 'lucide-vue-next'
import type { SimulationPlan, Violation } from '#managed/sim'
import { Button, Notice, Spinner } from '../../ui'
import type { ShortestRun } from '../../composables/simulation/messages'
import { formatVirtualTime, eventText } from '../../composables/simulation/event-messages'
import { findLabel, tr } from '../../ui/i18n'
import { SIMULATOR_INVARIANT_LABELS } from './labels'

const props = defineProps<{ violation: Violation; shortest: ShortestRun | null; isExplaining: boolean }>()
const emit = defineEmits<{ explain: []; stop: []; open: [plan: SimulationPlan]; seek: [atMs: number] }>()
/** The invariant's name, without the description that some have after a colon. */
const name = computed(() => props.violation.invariant.split(':')[0] ?? '')
/** The checker's original message, in English. */
const message = computed(() => props.violation.message.replace(/[^.]$/, '$&.'))
const meaning = computed(() => findLabel(SIMULATOR_INVARIANT_LABELS, name.value) ?? name.value)
const trace = computed(
  () =>
    props.shortest?.explanation.events.map(({ atMs, event }) => ({
      atMs,
      text: eventText(event, props.shortest?.plan.protocol ?? 'raft'),
    })) ?? [],
)
</script>

<template>
  <div class="violation">
    <Notice severity="critical" :title="tr`${name} does not hold.`"
      >{{ meaning }} <span lang="en">{{ message }}</span></Notice
    >
    <p class="faint">
      {{
        tr`${violation.source}. At ${formatVirtualTime(violation.atMs)}, detected on ${violation.nodeId ?? tr`the whole cluster`}.`
      }}
    </p>
    <div class="actions">
      <Button size="s" @press="emit('seek', violation.atMs)">{{ tr`Go to this time` }}</Button>
      <Button v-if="!shortest && !isExplaining" size="s" variant="primary" @press="emit('explain')"
        ><template #icon><Scissors :size="13" aria-hidden="true" /></template>{{ tr`Find the shortest run` }}</Button
      >
      <template v-if="isExplaining"
        ><Spinner /><span class="faint">{{ tr`Minimizing the run` }}</span
        ><Button size="s" @press="emit('stop')"
          ><template #icon><X :size="13" aria-hidden="true" /></template>{{ tr`Stop` }}</Button
        ></template
      >
    </div>
    <template v-if="shortest">
      <h3>
        {{
          shortest.runs === 1
            ? tr`The shortest run that violates it, after 1 attempt`
            : tr`The shortest run that violates it, after ${shortest.runs} attempts`
        }}
      </h3>
      <ol class="story">
        <li v-for="(line, at) of trace" :key="at">
          <time>{{ formatVirtualTime(line.atMs) }}</time><span>{{ line.text }}</span>
        </li>
      </ol>
      <Button size="s" class="open" @press="emit('open', shortest.plan)">{{ tr`Open the shortest run` }}</Button>
    </template>
  </div>
</template>

<style scoped>
.violation {
  display: flex;
  flex-direction: column;
  gap: var(--space-2);
}
.actions {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2);
}
h3 {
  font-size: var(--text-m);
  font-weight: var(--weight-strong);
}
.story {
  max-height: 320px;
  overflow-y: auto;
  font-size: var(--text-s);
}
.story li {
  display: grid;
  grid-template-columns: 74px 1fr;
  gap: var(--space-2);
  padding: 3px 0;
  border-bottom: 1px solid var(--line);
}
.open {
  align-self: start;
}
time {
  color: var(--text-3);
  font-variant-numeric: tabular-nums;
}
</style>
