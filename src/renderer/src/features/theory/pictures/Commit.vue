<script setup lang="ts">
/**
 * One lane per group, with its locks, their outcomes and its outages. Below: the last in-doubt transaction, and the
 * responses to the clients.
 */
import { computed } from 'vue'
import type { GroupSpan } from '#managed/theory/shards/types'
import InDoubtDrawing from '#renderer/components/shards/InDoubtDrawing.vue'
import { labelIn, tr, translate } from '#renderer/ui/i18n'
import { formatFigure } from '../figure'
import ClientResponses from './ClientResponses.vue'
import { PICTURE_COMMIT_LABELS } from './labels'
import type { PictureProps } from './props'
import { useShardPlayback } from './useShardPlayback'

const props = defineProps<PictureProps>()
const emit = defineEmits<{ seek: [atMs: number] }>()
/** A shorter lock has no room for its label. */
const LABELLED_MS_MIN = 2_500
const { whole, frame, frames, latest } = useShardPlayback(props)
const shownMs = computed(() => Math.min(props.nowMs, whole.value.durationMs))
const share = (ms: number): string => `${(100 * ms) / whole.value.durationMs}%`
function placed<Span extends GroupSpan>(spans: readonly Span[], group: number) {
  return spans
    .filter((span) => span.group === group && span.fromMs <= shownMs.value)
    .map((span) => {
      const forMs = Math.min(span.untilMs ?? Infinity, shownMs.value) - span.fromMs
      return {
        ...span,
        forMs,
        isOver: (span.untilMs ?? Infinity) <= shownMs.value,
        style: { left: share(span.fromMs), width: share(forMs) },
      }
    })
}
const lanes = computed(() =>
  frame.value.groups.map(({ id }) => ({
    id,
    locks: placed(whole.value.locks, id),
    outages: placed(whole.value.outages, id),
  })),
)
const doubt = computed(
  () =>
    frames.value.findLast(({ inDoubt }) => inDoubt?.isBlocked === true) ??
    frames.value.findLast(({ inDoubt }) => inDoubt !== null),
)
</script>

<template>
  <div class="commit-picture">
    <div class="lanes">
      <template v-for="{ id, locks, outages } of lanes" :key="id">
        <b>{{ tr.context('theory')`Group ${formatFigure(id)}` }}</b>
        <div class="lane">
          <span v-for="{ kind, fromMs, style } of outages" :key="`out ${fromMs}`" class="outage" :style="style">{{
            labelIn(PICTURE_COMMIT_LABELS, kind)
          }}</span>
          <span v-for="{ fromMs, forMs, isOver, outcome, style } of locks" :key="fromMs" class="lock" :style="style">
            {{ forMs >= LABELLED_MS_MIN ? tr`locked` : ''
            }}<em v-if="isOver && outcome" :class="outcome">{{ labelIn(PICTURE_COMMIT_LABELS, outcome) }}</em>
          </span>
          <i :style="{ left: share(shownMs) }" />
        </div>
      </template>
      <p class="faint">{{ latest ? translate(latest.text) : '' }}</p>
    </div>
    <figure>
      <template v-if="doubt?.inDoubt">
        <figcaption class="faint">
          {{ tr`The transaction in doubt, as the console saw it at ${(doubt.atMs / 1_000).toFixed(1)} s` }}
        </figcaption>
        <InDoubtDrawing :transaction="doubt.inDoubt" />
      </template>
    </figure>
    <ClientResponses :film="whole" :now-ms="nowMs" @seek="emit('seek', $event)" />
  </div>
</template>

<style scoped>
.commit-picture {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-2) var(--space-5);
  padding: var(--space-3);
}
.lanes {
  display: grid;
  flex: 0 0 100%;
  grid-template-columns: auto minmax(0, 1fr);
  align-items: center;
  gap: var(--space-1) var(--space-3);
}
.lanes p {
  grid-column: 2;
  min-height: 1.5em;
}
.lane {
  position: relative;
  height: 46px;
  border-radius: var(--radius-s);
  background: var(--surface-1);
  font-size: var(--text-s);
}
.lane > * {
  position: absolute;
  white-space: nowrap;
}
.outage {
  inset-block: 0;
  background: var(--state-lost-soft);
  color: var(--state-lost);
  text-indent: 4px;
}
.lock {
  bottom: 4px;
  min-width: 3px;
  height: 20px;
  border-radius: 3px;
  background: var(--state-risk);
  color: var(--surface-2);
  line-height: 20px;
  text-align: center;
}
em {
  position: absolute;
  left: calc(100% + 4px);
  color: var(--text-1);
  font-style: normal;
  font-weight: var(--weight-strong);
}
em.commit {
  color: var(--state-ok);
}
i {
  inset-block: -2px;
  border-left: 1.5px solid var(--accent);
}
figure {
  flex: 2 1 440px;
  min-width: 0;
}
figcaption {
  font-size: var(--text-s);
}
</style>
