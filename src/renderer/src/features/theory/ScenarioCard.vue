<script setup lang="ts">
/** The card of one scenario: the outcomes of its `holds` and `breaks` variants, and their duration. */
import { computed } from 'vue'
import { Cpu, Play } from 'lucide-vue-next'
import type { Scenario } from '#managed/theory'
import { needsProcesses } from '#managed/theory/processes/procedure'
import { IconButton, Spinner } from '../../ui'
import { findLabel, tr, translate } from '../../ui/i18n'
import { formatFigure } from './figure'
import { THEORY_QUESTIONS } from './labels'
import { isSearch } from './model'
import OutcomeMark from './OutcomeMark.vue'
import { isUnexpected, useResults } from './useResults'

/** `isCurrent`: this card is the tab stop, and the arrow keys move from it. */
const props = defineProps<{ scenario: Scenario; isCurrent: boolean }>()
const store = useResults()
const result = computed(() => store.results.get(props.scenario.id))
const queueIndex = computed(() => store.queue.indexOf(props.scenario))
const halves = computed(() =>
  (['holds', 'breaks'] as const).flatMap((half) => {
    const verdict = result.value?.[half]
    if (!verdict) return []
    const [right, wrong] =
      half === 'holds'
        ? [tr`holds`, tr`should hold, did not`]
        : isSearch(props.scenario)
          ? [tr`no counterexample`, tr`counterexample found`]
          : [tr`breaks as expected`, tr`should break, did not`]
    return [
      {
        half,
        mark: verdict.asExpected ? verdict.outcome : ('amiss' as const),
        text: verdict.asExpected ? right : verdict.outcome === 'undecided' ? tr`undecided` : wrong,
        title: translate(verdict.sentence),
      },
    ]
  }),
)
const running = computed(() => {
  const { progress, leftMs } = store
  return progress
    ? tr`run ${formatFigure(progress.runs)} of ${formatFigure(progress.runsMax)}`
    : leftMs === null
      ? tr.context('theory')`running`
      : tr`about ${formatFigure(Math.max(1, Math.ceil(leftMs / 1_000)))} s left`
})
const seconds = computed(() => {
  const tookMs = result.value?.tookMs
  return tookMs === undefined
    ? `≈ ${tr`${formatFigure(props.scenario.takesSeconds)} s`}`
    : tr`${Math.max(0.1, tookMs / 1_000).toFixed(1)} s`
})
</script>

<template>
  <li class="card" :class="{ amiss: isUnexpected(result), fresh: !result }">
    <span class="number tabular">{{ scenario.number }}</span>
    <RouterLink :to="`/theory/${scenario.id}`" :data-card="scenario.id" :tabindex="isCurrent ? 0 : -1">{{
      translate(scenario.title)
    }}</RouterLink>
    <span class="question">{{ findLabel(THEORY_QUESTIONS, scenario.id) ?? scenario.id }}</span>
    <p>
      <span v-for="{ half, mark, text, title } of halves" :key="half" class="half" :class="mark" :title="title"
        ><OutcomeMark :outcome="mark" :size-px="13" />{{ text }}</span
      >
      <span v-if="queueIndex === 0" class="running"><Spinner />{{ running }}</span>
      <span v-else-if="result?.failure !== undefined" class="half amiss" :title="result.failure"
        ><OutcomeMark outcome="amiss" :size-px="13" />{{ tr`could not run` }}</span
      >
      <span v-else-if="queueIndex > 0 || !result">{{ queueIndex > 0 ? tr`waiting` : tr`not run yet` }}</span>
      <span class="time tabular"
        ><Cpu v-if="needsProcesses(scenario)" :size="12" role="img" :aria-label="tr`On real processes`" />{{
          seconds
        }}</span
      >
    </p>
    <span class="run"
      ><IconButton
        size="s"
        :label="tr`Run “${translate(scenario.title)}”`"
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
.question {
  grid-column: 2;
  color: var(--text-2);
  font-size: var(--text-s);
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
