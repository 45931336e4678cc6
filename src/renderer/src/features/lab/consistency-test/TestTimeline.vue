<script setup lang="ts">
/** Charts the injected faults and the responses per second over the duration of a consistency test. */
import { computed } from 'vue'
import type { ConsistencyTestRun } from '#contract/consistency-test'
import { useFormat } from '#renderer/composables'
import { labelIn, tr } from '#renderer/ui/i18n'
import { probeFaultLabels } from './labels'

const props = defineProps<{ run: ConsistencyTestRun | null; seconds: number }>()
const format = useFormat()
const TICKS = [0, 1, 2, 3, 4, 5]
const percent = (ms: number): number => Math.max(0, Math.min(100, ms / props.seconds / 10))
const highest = computed(() => Math.max(0, ...(props.run?.rates ?? []).map(({ perSecond }) => perSecond)))
const curve = computed(() => {
  const points = (props.run?.rates ?? []).map(({ atMs, perSecond }) => [
    percent(atMs),
    99 - (90 * perSecond) / (highest.value || 1),
  ])
  return points[0] ? `M0,${points[0][1]} L${points.join(' ')}` : null
})
const faults = computed(() =>
  (props.run?.faults ?? []).map(({ kind, members, fromMs, untilMs }) => ({
    text: labelIn(probeFaultLabels(members.join(', ')), kind),
    at: tr`${(fromMs / 1_000).toFixed(1)} s`,
    style: { left: `${percent(fromMs)}%`, right: `${100 - percent(untilMs ?? props.run?.elapsedMs ?? 0)}%` },
  })),
)
const violation = computed(() => props.run?.finding?.smallest.find(({ isWrong }) => isWrong))
</script>

<template>
  <div class="course">
    <span>{{ tr`Faults` }}</span>
    <div class="plot">
      <svg v-if="curve" viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
        <path class="area" :d="`${curve} V100 H0`" />
        <path class="line" :d="curve" />
      </svg>
      <ul :aria-label="tr`Faults`">
        <li v-for="(fault, at) of faults" :key="at" :style="fault.style" :title="`${fault.at}: ${fault.text}`">
          <span class="visually-hidden">{{ fault.at }}</span><b>{{ fault.text }}</b>
        </li>
      </ul>
      <i
        v-if="violation"
        :style="{ left: `${percent(violation.untilMs)}%` }"
        :title="tr`The guarantee was violated here`"
      />
    </div>
    <span>{{ tr`Responses per second` }}<small v-if="curve">{{ tr`up to ${format.number(highest)}` }}</small></span>
    <div class="axis" aria-hidden="true">
      <span v-for="tick of TICKS" :key="tick">{{ tr`${(seconds * tick) / 5} s` }}</span>
    </div>
  </div>
</template>

<style scoped>
.course {
  display: grid;
  grid-template: 22px clamp(52px, 8vh, 96px) 20px / 104px minmax(0, 1fr);
  align-items: center;
  padding-right: var(--space-4);
  color: var(--text-2);
  font-size: var(--text-s);
}
small {
  display: block;
}
.plot {
  position: relative;
  grid-row: span 2;
  height: 100%;
  border-bottom: 1px solid var(--line-strong);
}
svg {
  position: absolute;
  bottom: 0;
  width: 100%;
  height: calc(100% - 26px);
}
.area {
  fill: var(--text-2);
  opacity: 0.12;
}
.line {
  fill: none;
  stroke: var(--text-2);
  stroke-width: 1.3;
  vector-effect: non-scaling-stroke;
}
li {
  position: absolute;
  inset-block: 0;
  border-radius: var(--radius-s) var(--radius-s) 0 0;
  background: color-mix(in srgb, var(--text-2) 10%, transparent);
}
b {
  display: block;
  overflow: hidden;
  border-radius: var(--radius-s);
  background: var(--text-2);
  color: var(--surface-2);
  font-weight: var(--weight-medium);
  line-height: 20px;
  text-align: center;
  text-overflow: ellipsis;
  white-space: nowrap;
}
i {
  position: absolute;
  inset-block: 22px -3px;
  width: 12px;
  margin-left: -6px;
  background: var(--state-lost);
  clip-path: polygon(0 0, 100% 0, 7px 7px, 7px 100%, 5px 100%, 5px 7px);
}
.axis {
  display: flex;
  grid-column: 2;
  align-self: end;
  justify-content: space-between;
}
.axis span {
  display: flex;
  justify-content: center;
  width: 0;
  white-space: nowrap;
}
</style>
