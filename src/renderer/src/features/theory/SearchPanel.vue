<script setup lang="ts">
/**
 * The search for a counterexample: the number and kinds of runs tried. It uses its own worker, so that the rest of the
 * page stays responsive.
 */
import { onScopeDispose, ref, shallowRef } from 'vue'
import { Search } from 'lucide-vue-next'
import type { Scenario, Verdict } from '#managed/theory'
import { Button, Progress } from '../../ui'
import { tr, translate } from '../../ui/i18n'
import { formatFigure } from './figure'
import { useResults } from './useResults'
import { messageOf, ScenarioWorkerClient } from './scenario-worker-client'

const props = defineProps<{ scenario: Scenario; seed: number }>()
const store = useResults()
const worker = new ScenarioWorkerClient()
const verdict = shallowRef<Verdict | null>(null)
const isRunning = ref(false)
const failure = ref<string | null>(null)

function stop(): void {
  worker.terminate()
  isRunning.value = false
}
async function start(): Promise<void> {
  if (isRunning.value) return
  isRunning.value = true
  failure.value = null
  verdict.value = null
  try {
    for await (const next of worker.evaluate(props.scenario, { half: 'breaks', seed: props.seed })) {
      verdict.value = next
      if (next.isDone) store.note(props.scenario.id, 'breaks', next)
    }
  } catch (error) {
    failure.value = messageOf(error)
  }
  stop()
}
onScopeDispose(stop)
defineExpose({ start })
</script>

<template>
  <section class="search" :aria-label="tr`Can it be broken?`" tabindex="0">
    <header>
      <h2>{{ tr`Can it be broken?` }}</h2>
      <Button size="s" @press="isRunning ? stop() : start()"
        ><template #icon><Search v-if="!isRunning" :size="13" aria-hidden="true" /></template
        >{{ isRunning ? tr`Cancel` : tr`Search` }}</Button
      >
    </header>
    <Progress v-if="isRunning" :label="tr`Search`" :value="verdict?.runs ?? null" :max="verdict?.runsMax ?? 1" />
    <p v-if="failure !== null" role="alert">{{ tr`The run failed: ${failure}` }}</p>
    <p v-else-if="!verdict">{{ translate(scenario.breaks.says) }}</p>
    <template v-else>
      <p :role="isRunning ? undefined : 'status'">
        {{
          verdict.outcome === 'holds'
            ? tr`No counterexample in ${formatFigure(verdict.runs)} of ${formatFigure(verdict.runsMax)} runs.`
            : translate(verdict.sentence)
        }}
        {{ isRunning || verdict.isDone ? '' : tr`Cancelled.` }}
      </p>
      <ul>
        <li
          v-for="{ label, runs } of verdict.tally"
          :key="label.en"
          :style="{ '--share': `${(100 * runs) / verdict.runs}%` }"
        >
          {{ translate(label) }}<b class="tabular">{{ runs }}</b>
        </li>
      </ul>
    </template>
  </section>
</template>

<style scoped>
.search {
  display: flex;
  flex-direction: column;
  gap: var(--space-2);
  padding: var(--space-3);
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
  background: var(--surface-2);
  overflow-y: auto;
}
.search > * {
  flex: none;
}
header,
li {
  display: flex;
  align-items: center;
  justify-content: space-between;
  gap: var(--space-2);
}
p {
  color: var(--text-2);
}
li {
  padding: 3px 0 6px;
  background: linear-gradient(var(--line-control), var(--line-control)) bottom left / var(--share) 4px no-repeat;
  font-size: var(--text-s);
}
</style>
