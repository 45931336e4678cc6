<script setup lang="ts">
/** The timeline of a consistency test, above its progress or verdict. */
import { computed } from 'vue'
import { ScanSearch } from 'lucide-vue-next'
import { checkCommandOf, verdictOf } from '#contract/consistency-test'
import { textOf } from '#core/base'
import { LEVELS } from '#managed/core/machine'
import { useFormat, useTime } from '#renderer/composables'
import { CopyButton, EmptyState, Notice, Panel, Progress } from '#renderer/ui'
import { findLabel, labelIn, tr, translate } from '#renderer/ui/i18n'
import {
  LEVEL_MEANINGS,
  PROBE_LEVEL_LABELS,
  PROBE_MODEL_LABELS,
  PROBE_PHASE_LABELS,
  PROBE_VERDICT_LABELS,
} from './labels'
import TestTimeline from './TestTimeline.vue'
import TestVerdict from './TestVerdict.vue'
import VerdictMark from './VerdictMark.vue'
import type { ConsistencyTestControls } from './useConsistencyTest'

const props = defineProps<{ probe: ConsistencyTestControls }>()
defineEmits<{ moment: [] }>()
const [format, time] = [useFormat(), useTime()]
/** The latest run, unless it started after the selected time. */
const run = computed(() =>
  props.probe.run && props.probe.run.startedAtMs <= (time.viewMs ?? Infinity) ? props.probe.run : null,
)
const done = computed(() => (run.value?.phase === 'done' ? run.value : null))
const settings = computed(() => run.value?.settings ?? props.probe.settings)
const status = computed(() => {
  if (done.value) return labelIn(PROBE_VERDICT_LABELS, verdictOf(done.value))
  return run.value
    ? run.value.isCancelled
      ? tr`Cancelling: clearing the faults first`
      : (findLabel(PROBE_PHASE_LABELS, run.value.phase) ?? '')
    : ''
})
const note = computed(() => {
  if (!run.value) return ''
  const {
    counts: { ok, failed, unknown },
    faults,
  } = run.value
  const areUndone = done.value && faults.length > 0 && faults.every(({ untilMs }) => untilMs !== null)
  return [
    tr`${format.value.number(ok + failed + unknown)} requests, ${format.value.number(failed + unknown)} without a response`,
    faults.length === 0 ? tr`no faults` : faults.length === 1 ? tr`1 fault` : tr`${faults.length} faults`,
    ...(areUndone ? [tr`all cleared`] : []),
  ].join(' · ')
})
const guarantees = computed(() =>
  LEVELS.filter((level) => settings.value.model === 'kv' || level === 'strong').map((level) => {
    const verdict =
      done.value &&
      (level === settings.value.consistency
        ? verdictOf(done.value)
        : (done.value.finding?.weaker.find((each) => each.level === level)?.verdict ?? null))
    const { model } = settings.value
    return {
      level,
      verdict,
      name: model === 'kv' ? labelIn(PROBE_LEVEL_LABELS, level) : labelIn(PROBE_MODEL_LABELS, model),
      means: model === 'kv' ? labelIn(LEVEL_MEANINGS, level) : labelIn(LEVEL_MEANINGS, model),
      word: labelIn(PROBE_VERDICT_LABELS, verdict ?? (props.probe.offered.includes(level) ? 'untried' : 'refused')),
    }
  }),
)
const command = computed(() =>
  done.value?.finding && done.value.files.history
    ? checkCommandOf(done.value.files.history, done.value.finding, done.value.settings.model)
    : null,
)
</script>

<template>
  <span class="visually-hidden" role="status">{{ status }}</span>
  <Notice v-if="run?.trouble" severity="warning" :title="tr`The test encountered an error`"
    ><span>{{ translate(textOf(run, 'trouble')) }}</span></Notice
  >
  <Notice v-if="done && done.keysLeft !== 0" severity="warning">{{
    tr`Keys with the prefix ${done.prefix} may remain in the cluster.`
  }}</Notice>
  <div class="probe">
    <Panel class="above" :heading="tr`Test run`" :note="note">
      <template v-if="run" #tools
        ><small
          >{{ format.when(run.startedAtMs) }} – {{ format.when(run.startedAtMs + run.elapsedMs) }}</small
        ></template
      >
      <TestTimeline :run="run" :seconds="settings.seconds" />
    </Panel>
    <TestVerdict v-if="done" :key="done.prefix" :run="done" @moment="$emit('moment')" />
    <Panel v-else :heading="tr`Verdict`">
      <EmptyState
        class="waiting"
        :icon="ScanSearch"
        :title="
          status || (time.isLive ? tr`Does this cluster meet its guarantee?` : tr`No test was recorded at that time`)
        "
        :text="
          tr`Clients read and write dedicated keys while faults are injected and cleared. Then every response is checked, and the keys are deleted. Alerts are silenced during the faults.`
        "
      >
        <Progress
          v-if="run"
          class="progress"
          :label="status"
          :value="run.phase === 'running' ? run.elapsedMs : null"
          :max="settings.seconds * 1_000"
        />
      </EmptyState>
    </Panel>
    <div class="side" tabindex="0">
      <Panel :heading="tr`Result by guarantee`" flush>
        <ul class="q-divided">
          <li v-for="{ level, verdict, name, means, word } of guarantees" :key="level">
            <b>{{ name }}</b
            ><span class="word" :class="verdict"><VerdictMark v-if="verdict" :verdict="verdict" />{{ word }}</span
            ><small>{{ means }}</small>
          </li>
        </ul>
      </Panel>
      <Panel v-if="command" :heading="tr`Reproduce`">
        <template #tools><CopyButton :text="command" bare /></template>
        <small>{{ tr`The history is retained until the next test and can be checked on any computer.` }}</small
        ><code>{{ command }}</code>
      </Panel>
    </div>
  </div>
</template>

<style scoped>
.probe {
  display: grid;
  flex: 1;
  grid-template: auto 1fr / minmax(0, 2fr) minmax(0, 1fr);
  gap: var(--space-3);
}
.above {
  grid-column: 1 / -1;
}
.waiting {
  height: 100%;
}
.progress {
  width: 280px;
}
.side {
  display: grid;
  grid-template-rows: 1fr;
  gap: var(--space-3);
  contain: size;
  overflow: auto;
}
ul {
  display: grid;
  height: 100%;
}
li {
  display: grid;
  grid-template-columns: 1fr auto;
  align-content: center;
  padding: var(--space-1) var(--space-3);
}
li small {
  grid-column: 1 / -1;
}
b,
.word {
  font-weight: var(--weight-medium);
}
.word {
  display: flex;
  align-items: center;
  gap: var(--space-1);
  color: var(--text-2);
}
.word.kept {
  color: var(--state-ok);
}
.word.broken {
  color: var(--state-lost);
}
code {
  display: block;
  margin-top: var(--space-1);
  padding: var(--space-2);
  border: 1px solid var(--line);
  border-radius: var(--radius-m);
  background: var(--surface-1);
  font-size: var(--text-s);
  overflow-wrap: anywhere;
}
@media (max-width: 700px) {
  .probe {
    grid-template: none / minmax(0, 1fr);
  }
  .side {
    contain: none;
  }
}
</style>
