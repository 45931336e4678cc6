<script setup lang="ts">
/** The site, the link and the centre's history on one time axis, and the bytes that were sent. */
import { computed } from 'vue'
import { present } from '#core/base'
import { SENT_SHARE_MAX } from '#managed/theory/edge/checks'
import { DURATION_SECONDS, type Span } from '#managed/theory/edge/site'
import { labelIn, tr } from '#renderer/ui/i18n'
import { formatFigure } from '../figure'
import Bars from './Bars.vue'
import { PICTURE_EDGE_LABELS } from './labels'
import type { PictureProps } from './props'

const props = defineProps<PictureProps>()
const TICK_MINUTES = [0, 10, 20, 30]
type Part = Span & { readonly text: string; readonly tone: 'ok' | 'accent' | 'lost' }
const part = (fromSecond: number, toSecond: number, text: string, tone: Part['tone']): readonly Part[] =>
  toSecond > fromSecond ? [{ fromSecond, toSecond, text, tone }] : []
const record = computed(() => present(props.side.edge, 'the side is a site at the edge'))
const isShown = computed(() => props.nowMs > 0)
const rows = computed(() => {
  const { samples, cut, gaps, failedAtSecond, alertedAtSecond } = record.value
  const electedAtSecond = samples.findLastIndex(({ leader }) => leader === null) + 1
  const whole = part(0, DURATION_SECONDS, '', 'ok')
  const history = [
    ...whole,
    ...part(gaps.at(-1)?.toSecond ?? cut.fromSecond, cut.toSecond, tr`forwarded later`, 'accent'),
    ...gaps.flatMap(({ fromSecond, toSecond }) => part(fromSecond, toSecond, tr`gap`, 'lost')),
  ]
  const alert = part(alertedAtSecond ?? DURATION_SECONDS, DURATION_SECONDS, tr`fired`, 'accent')
  return {
    leader: [
      ...part(0, failedAtSecond, samples[0]?.leader ?? '', 'ok'),
      ...part(failedAtSecond, electedAtSecond, '', 'lost'),
      ...part(electedAtSecond, DURATION_SECONDS, samples.at(-1)?.leader ?? '', 'ok'),
    ],
    link: [...whole, ...part(cut.fromSecond, cut.toSecond, tr.context('theory')`cut`, 'lost')],
    alert: isShown.value ? alert : [],
    history: isShown.value ? history : [],
  }
})
const percent = (seconds: number): string => `${(100 * seconds) / DURATION_SECONDS}%`
</script>

<template>
  <div class="edge">
    <dl class="rows">
      <template v-for="(parts, name) of rows" :key="name">
        <dt>{{ labelIn(PICTURE_EDGE_LABELS, name) }}</dt>
        <dd class="track">
          <span
            v-for="({ fromSecond, toSecond, text, tone }, at) of parts"
            :key="at"
            :class="tone"
            :style="{ left: percent(fromSecond), width: percent(toSecond - fromSecond) }"
            >{{ text }}</span
          >
        </dd>
      </template>
      <dd class="axis tabular" aria-hidden="true">
        <small v-for="n of TICK_MINUTES" :key="n">{{ tr`${formatFigure(n)} min` }}</small>
      </dd>
    </dl>
    <Bars
      v-if="isShown"
      :bars="[
        { name: tr`Bytes sampled`, value: record.rawBytes },
        { name: tr`Bytes sent`, value: record.sentBytes, tone: 'accent' },
      ]"
      :most="Math.max(record.rawBytes, record.sentBytes)"
      :limit="SENT_SHARE_MAX * record.rawBytes"
    />
  </div>
</template>

<style scoped>
.edge {
  display: flex;
  flex: 1;
  flex-direction: column;
  justify-content: center;
  gap: var(--space-4);
  padding: var(--space-4);
  background: var(--surface-2);
}
.rows {
  display: grid;
  grid-template-columns: auto 1fr;
  align-items: center;
  gap: var(--space-2) var(--space-3);
  font-size: var(--text-s);
}
dt {
  color: var(--text-2);
}
.track {
  position: relative;
  height: 32px;
  outline: 1px solid var(--line);
}
.track span {
  position: absolute;
  inset-block: 0;
  overflow: hidden;
  background: linear-gradient(var(--tone), var(--tone)), var(--surface-2);
  box-shadow: inset 2px 0 var(--edge);
  line-height: 32px;
  text-indent: var(--space-2);
  white-space: nowrap;
}
.ok {
  --tone: var(--state-ok-soft);
  --edge: var(--state-ok);
}
.accent {
  --tone: color-mix(in srgb, var(--accent) 14%, transparent);
  --edge: var(--accent);
}
.lost {
  --tone: var(--state-lost-soft);
  --edge: var(--state-lost);
}
.axis {
  display: flex;
  grid-column: 2;
  justify-content: space-between;
}
</style>
