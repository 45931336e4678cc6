<script setup lang="ts">
/** Describes a violated invariant, and on request finds the shortest run that violates it. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { Scissors, X } from 'lucide-vue-next'
import type { SimulationPlan, Violation } from '#managed/sim'
import { Button, Notice, Spinner } from '../../ui'
import type { ShortestRun } from '../../composables/simulation/messages'
import { formatVirtualTime, eventPhrase, translatePhrase } from '../../composables/simulation/event-messages'

const props = defineProps<{ violation: Violation; shortest: ShortestRun | null; isExplaining: boolean }>()
const emit = defineEmits<{ explain: []; stop: []; open: [plan: SimulationPlan]; seek: [atMs: number] }>()
const { t } = useI18n()
/** The invariant's name, without the description that some have after a colon. */
const name = computed(() => props.violation.invariant.split(':')[0] ?? '')
/** The checker's original message, in English. */
const message = computed(() => props.violation.message.replace(/[^.]$/, '$&.'))
const meaning = computed(() => t(`simulator.invariants.${name.value}`))
const trace = computed(
  () =>
    props.shortest?.explanation.events.map(({ atMs, event }) => ({
      atMs,
      text: translatePhrase(eventPhrase(event, props.shortest?.plan.protocol ?? 'raft'), t),
    })) ?? [],
)
</script>

<template>
  <div class="violation">
    <Notice severity="critical" :title="t('simulator.violation.title', { name })"
      >{{ meaning }} <span lang="en">{{ message }}</span></Notice
    >
    <p class="faint">
      {{
        t('simulator.violation.source', {
          source: violation.source,
          time: formatVirtualTime(violation.atMs),
          node: violation.nodeId ?? t('simulator.violation.cluster'),
        })
      }}
    </p>
    <div class="actions">
      <Button size="s" @press="emit('seek', violation.atMs)">{{ t('simulator.violation.go') }}</Button>
      <Button v-if="!shortest && !isExplaining" size="s" variant="primary" @press="emit('explain')"
        ><template #icon><Scissors :size="13" aria-hidden="true" /></template
        >{{ t('simulator.violation.shorten') }}</Button
      >
      <template v-if="isExplaining"
        ><Spinner /><span class="faint">{{ t('simulator.violation.searching') }}</span
        ><Button size="s" @press="emit('stop')"
          ><template #icon><X :size="13" aria-hidden="true" /></template>{{ t('simulator.violation.stop') }}</Button
        ></template
      >
    </div>
    <template v-if="shortest">
      <h3>{{ t('simulator.violation.shortest', { runs: shortest.runs }, shortest.runs) }}</h3>
      <ol class="story">
        <li v-for="(line, at) of trace" :key="at">
          <time>{{ formatVirtualTime(line.atMs) }}</time><span>{{ line.text }}</span>
        </li>
      </ol>
      <Button size="s" class="open" @press="emit('open', shortest.plan)">{{ t('simulator.violation.open') }}</Button>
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
