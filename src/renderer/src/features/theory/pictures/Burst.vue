<script setup lang="ts">
/** The backlog and the instances of a function over time, with the crash and the bill. */
import { computed } from 'vue'
import { present } from '#core/base'
import { CRASH_AT_MS, STEP_MS } from '#managed/theory/serverless/burst'
import { labelIn, tr } from '#renderer/ui/i18n'
import { formatFigure } from '../figure'
import { pictureBurstLabels } from './labels'
import type { PictureProps } from './props'

const props = defineProps<PictureProps>()
const [WIDTH, HEIGHT] = [660, 84]
const record = computed(() => present(props.side.burst, 'the side is a burst'))
const isShown = computed(() => props.nowMs > 0)
const xOf = (atMs: number): number => (WIDTH * atMs) / (record.value.samples.length * STEP_MS)
const charts = computed(() =>
  (['waiting', 'instances'] as const).map((name, row) => {
    const values = record.value.samples.map((sample) => sample[name])
    const [most, baseline] = [Math.max(1, ...values), 110 + 120 * row]
    const steps = values.map((value, i) => `V${baseline - (HEIGHT * value) / most}H${xOf((i + 1) * STEP_MS)}`)
    return {
      name,
      baseline,
      title: labelIn(pictureBurstLabels(formatFigure(most)), name),
      path: `M0 ${baseline}${steps.join('')}V${baseline}z`,
    }
  }),
)
const bill = computed(() => tr`Bill: ${formatFigure(record.value.billedMs / 1_000)} instance seconds`)
const end = computed(() => tr`${formatFigure(Math.round((record.value.samples.length * STEP_MS) / 1_000))} s`)
</script>

<template>
  <div class="burst">
    <svg :viewBox="`0 0 ${WIDTH} 260`" role="img" :aria-label="[...charts.map(({ title }) => title), bill].join('; ')">
      <g v-for="{ name, baseline, title, path } of charts" :key="name" :class="name">
        <text :x="WIDTH" :y="baseline - HEIGHT - 8" text-anchor="end">{{ title }}</text>
        <path v-if="isShown" :d="path" />
        <line :x2="WIDTH" :y1="baseline" :y2="baseline" />
      </g>
      <template v-if="isShown">
        <line class="crash" :x1="xOf(CRASH_AT_MS)" :x2="xOf(CRASH_AT_MS)" y1="22" y2="230" />
        <text :x="xOf(CRASH_AT_MS)" y="16" text-anchor="middle">{{ tr`crash` }}</text>
        <text :x="WIDTH / 2" y="252" text-anchor="middle">{{ bill }}</text>
      </template>
      <text y="252">0</text>
      <text :x="WIDTH" y="252" text-anchor="end">{{ end }}</text>
    </svg>
  </div>
</template>

<style scoped>
.burst {
  display: flex;
  flex: 1;
  align-items: center;
  justify-content: center;
  padding: var(--space-4);
  background: var(--surface-2);
}
svg {
  width: 100%;
  max-width: 760px;
}
path {
  fill: var(--state-unknown-soft);
  stroke: var(--text-3);
}
.instances path {
  fill: var(--state-ok-soft);
  stroke: var(--state-ok);
}
line {
  stroke: var(--text-3);
}
.crash {
  stroke: var(--state-lost);
  stroke-dasharray: 4 4;
}
text {
  fill: currentcolor;
}
</style>
