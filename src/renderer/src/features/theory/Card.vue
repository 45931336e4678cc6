<script setup lang="ts">
/** One scenario among the cards: what both halves came to, and how long they take. */
import { computed } from 'vue'
import { Cpu, Play } from 'lucide-vue-next'
import type { Scenario } from '../../../../theory'
import { needsProcesses } from '../../../../theory/processes/offer'
import { IconButton, Spinner } from '../../ui'
import { isSearch } from './model'
import OutcomeMark from './OutcomeMark.vue'
import { isAmiss, useResults } from './useResults'
import { useWords, type Word } from './words'

/** `isCurrent`: Tab stops at this card, and arrows go on from it. */
const props = defineProps<{ scenario: Scenario; isCurrent: boolean }>()
const { say } = useWords()
const store = useResults()
const result = computed(() => store.results.get(props.scenario.id))
const place = computed(() => store.queue.indexOf(props.scenario))
const halves = computed(() =>
  (['holds', 'breaks'] as const).flatMap((half) => {
    const verdict = result.value?.[half]
    if (!verdict) return []
    const [right, wrong]: readonly [Word, Word] =
      half === 'holds'
        ? ['holds', 'shouldHold']
        : isSearch(props.scenario)
          ? ['foundNone', 'foundOne']
          : ['breaks', 'shouldBreak']
    return [
      {
        half,
        mark: verdict.asExpected ? verdict.outcome : ('amiss' as const),
        text: say(verdict.asExpected ? right : verdict.outcome === 'undecided' ? 'undecided' : wrong),
        title: say(verdict.sentence),
      },
    ]
  }),
)
const running = computed(() => {
  const { progress, leftMs } = store
  return progress
    ? say('runOf', { n: progress.runs, all: progress.runsMax })
    : leftMs === null
      ? say('running')
      : say('timeLeft', { n: Math.max(1, Math.ceil(leftMs / 1_000)) })
})
const seconds = computed(() => {
  const tookMs = result.value?.tookMs
  return tookMs === undefined
    ? `≈ ${say('seconds', { n: props.scenario.takesSeconds })}`
    : say('seconds', { n: Math.max(0.1, tookMs / 1_000).toFixed(1) })
})
</script>

<template>
  <li class="card" :class="{ amiss: isAmiss(result), fresh: !result }">
    <span class="number tabular">{{ scenario.number }}</span>
    <RouterLink :to="`/theory/${scenario.id}`" :data-card="scenario.id" :tabindex="isCurrent ? 0 : -1">{{
      say(scenario.title)
    }}</RouterLink>
    <code :title="scenario.formula">{{ scenario.formula }}</code>
    <p>
      <span v-for="{ half, mark, text, title } of halves" :key="half" class="half" :class="mark" :title="title"
        ><OutcomeMark :outcome="mark" :size-px="13" />{{ text }}</span
      >
      <span v-if="place === 0" class="running"><Spinner />{{ running }}</span>
      <span v-else-if="result?.failure !== undefined" class="half amiss" :title="result.failure"
        ><OutcomeMark outcome="amiss" :size-px="13" />{{ say('failed') }}</span
      >
      <span v-else-if="place > 0 || !result">{{ say(place > 0 ? 'waits' : 'notRunYet') }}</span>
      <span class="time tabular"
        ><Cpu v-if="needsProcesses(scenario)" :size="12" role="img" :aria-label="say('onReal')" />{{ seconds }}</span
      >
    </p>
    <span class="run"
      ><IconButton
        size="s"
        :label="say('runOne', { title: say(scenario.title) })"
        keys="R"
        :tabindex="isCurrent ? 0 : -1"
        @press="store.run([scenario])"
        ><Play :size="13" /></IconButton
    ></span>
  </li>
</template>

<style scoped>
.card {
  position: relative;
  display: grid;
  grid-template-columns: 18px minmax(0, 1fr) 24px;
  gap: 1px var(--space-2);
  margin-bottom: var(--space-2);
  padding: var(--space-2) var(--space-2) var(--space-2) var(--space-3);
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
  background: var(--surface-2);
  break-inside: avoid;
}
.card.fresh {
  background: none;
}
.card:hover {
  border-color: var(--line-control);
}
.card.amiss {
  border-color: var(--state-lost);
}
.number {
  grid-row: 1 / 4;
  color: var(--text-3);
  text-align: right;
}
a {
  color: var(--text-1);
  font-weight: var(--weight-medium);
  text-decoration: none;
  outline: none;
  scroll-margin: 60px;
}
a::after {
  content: '';
  position: absolute;
  inset: -1px;
  border-radius: var(--radius-l);
}
a:focus::after {
  outline: 2px solid var(--focus);
  outline-offset: -2px;
}
code {
  grid-column: 2;
  overflow: hidden;
  color: var(--text-2);
  font-size: var(--text-s);
  white-space: nowrap;
  text-overflow: ellipsis;
}
p {
  grid-column: 2 / 4;
  display: flex;
  flex-wrap: wrap;
  gap: 0 var(--space-2);
  margin-top: 3px;
  color: var(--text-3);
  font-size: var(--text-s);
}
p > span {
  display: inline-flex;
  align-items: center;
  gap: var(--space-1);
  white-space: nowrap;
}
.half {
  position: relative;
}
.half.holds {
  color: var(--state-ok);
}
.half.amiss {
  color: var(--state-lost);
  font-weight: var(--weight-medium);
}
.running {
  color: var(--accent);
}
.time {
  margin: 0 var(--space-1) 0 auto;
}
.run {
  position: relative;
  grid-area: 1 / 3 / 3;
}
</style>
