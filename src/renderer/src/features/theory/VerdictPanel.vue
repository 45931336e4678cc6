<script setup lang="ts">
/** The verdict in one sentence, with its minimal evidence. It is greyed out while a newer one is computed. */
import { computed } from 'vue'
import type { Verdict } from '#managed/theory'
import HistoryDrawing from '../../components/history/HistoryDrawing.vue'
import { formatVirtualTime } from '../../composables/simulation/event-messages'
import { Spinner } from '../../ui'
import { tr, translate } from '../../ui/i18n'
import { formatFigure } from './figure'
import { drawnRequests } from './model'
import OutcomeMark from './OutcomeMark.vue'

const props = defineProps<{
  verdict: Verdict | null
  progress: Pick<Verdict, 'runs' | 'runsMax'> | null
  canSeek: boolean
  isOld?: boolean
}>()
const emit = defineEmits<{ seek: [atMs: number] }>()
const reason = computed(() => props.verdict?.reason)
const hasTimes = computed(() => reason.value?.kind === 'trace' && reason.value.steps.some(({ atMs }) => atMs !== null))
const requests = computed(() =>
  reason.value?.kind === 'history' ? drawnRequests(reason.value.operations, reason.value.marked) : [],
)
</script>

<template>
  <section
    class="verdict"
    :class="progress || isOld ? 'old' : verdict?.outcome"
    :aria-label="tr`Verdict`"
    :aria-busy="progress !== null"
    tabindex="0"
  >
    <p class="sentence" role="status">
      <span class="mark"
        ><Spinner v-if="progress || !verdict" /><OutcomeMark v-else :outcome="verdict.outcome" :size-px="18"
      /></span>
      <span
        >{{ verdict ? translate(verdict.sentence) : tr`Running…` }}
        <small v-if="progress && progress.runs > 0">{{
          tr`run ${formatFigure(progress.runs)} of ${formatFigure(progress.runsMax)}`
        }}</small></span
      >
    </p>
    <slot />
    <HistoryDrawing
      v-if="requests.length > 0"
      class="reason"
      :requests="requests"
      :step="null"
      :room="{ lanePx: 56, widthPxMin: 460 }"
    />
    <ol
      v-else-if="reason?.kind === 'trace'"
      class="reason"
      :class="{ timed: hasTimes }"
      :aria-label="tr`Minimal counterexample`"
    >
      <li v-for="({ atMs, text }, at) of reason.steps" :key="at">
        <button
          v-if="atMs !== null && canSeek"
          type="button"
          class="when tabular"
          :title="tr`Show this moment`"
          @click="emit('seek', atMs)"
        >
          {{ formatVirtualTime(atMs) }}
        </button>
        <span v-else class="when tabular">{{
          atMs !== null ? formatVirtualTime(atMs) : hasTimes ? '' : `${at + 1}.`
        }}</span>
        {{ translate(text) }}
      </li>
    </ol>
  </section>
</template>

<style scoped>
.verdict {
  --tone: var(--line-control);
  display: flex;
  flex-direction: column;
  gap: var(--space-1);
  min-width: 0;
  padding: var(--space-3) var(--space-4);
  border: 1px solid var(--tone);
  border-left-width: 4px;
  border-radius: var(--radius-l);
  background: var(--surface-2);
  overflow-y: auto;
}
.holds {
  --tone: var(--state-ok);
}
.breaks {
  --tone: var(--state-risk);
}
.old {
  color: var(--text-3);
}
.old .reason {
  filter: grayscale(1);
  opacity: 0.6;
}
.sentence {
  display: flex;
  gap: var(--space-2);
  font-size: var(--text-l);
  font-weight: var(--weight-medium);
}
.mark {
  display: flex;
  flex: none;
  align-items: center;
  width: 18px;
  height: 1.45em;
  color: var(--tone);
}
.reason {
  flex: none;
}
.reason :deep(svg) {
  margin-left: 22px;
}
ol {
  margin-left: 26px;
  color: var(--text-2);
}
li {
  display: flex;
  align-items: baseline;
  gap: var(--space-3);
}
.when {
  flex: none;
  min-height: 24px;
  padding: 0;
  border: 0;
  background: none;
  color: var(--text-3);
  font-size: var(--text-s);
}
.timed .when {
  min-width: 7ch;
}
button.when {
  color: var(--accent);
  cursor: pointer;
}
</style>
