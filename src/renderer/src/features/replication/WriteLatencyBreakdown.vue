<script setup lang="ts">
/**
 * Breaks down the latency of one write: network time to each member, that member's disk flush, and the client's total
 * wait.
 */
import { computed } from 'vue'
import { useFormat } from '../../composables'
import { niceCeiling } from '../../composables/charts/points'
import { tr } from '../../ui/i18n'
import type { WriteSegment } from './route'

const props = defineProps<{
  legs: readonly WriteSegment[]
  toldMs: number
  pacerId: string | undefined
  isOld: boolean
}>()
const highlightedId = defineModel<string | null>('lit', { required: true })
const format = useFormat()
const STEPS_MAX = 8
const scale = computed(() => {
  const longestMs = Math.max(
    0.1,
    props.toldMs,
    ...props.legs.map(({ sentAtMs, wayMs, flushMs }) => sentAtMs + wayMs + flushMs),
  )
  const stepMs = niceCeiling(longestMs / STEPS_MAX)
  return { stepMs, steps: Math.ceil(longestMs / stepMs) }
})
const share = (ms: number): string => `${(100 * ms) / scale.value.stepMs / scale.value.steps}%`
</script>

<template>
  <ol :class="{ old: isOld }" :style="{ '--step': share(scale.stepMs) }">
    <li
      v-for="leg of legs"
      :key="leg.id"
      :class="{ lit: highlightedId === leg.id, slow: leg.id === pacerId }"
      @pointerenter="highlightedId = leg.id"
      @pointerleave="highlightedId = null"
    >
      <b>{{ leg.name }}</b>
      <span class="track"
        ><i class="way" :style="{ marginLeft: share(leg.sentAtMs), width: share(leg.wayMs) }" /><i
          class="disk"
          :style="{ width: share(leg.flushMs) }"
      /></span>
      <span>{{ tr`disk ${format.milliseconds(leg.flushMs)}` }}</span>
    </li>
    <li>
      <b>{{ tr`Client` }}</b><span class="track"><i class="told" :style="{ width: share(toldMs) }" /></span
      ><b>{{ tr`acknowledged after ${format.milliseconds(toldMs)}` }}</b>
    </li>
    <li aria-hidden="true">
      <span class="axis faint"
        ><span v-for="step of scale.steps + 1" :key="step" :style="{ left: share((step - 1) * scale.stepMs) }">{{
          format.milliseconds((step - 1) * scale.stepMs)
        }}</span></span
      >
    </li>
  </ol>
</template>

<style scoped>
li {
  display: grid;
  grid-template-columns: 46px minmax(0, 1fr) 112px;
  align-items: center;
  gap: var(--space-2);
  font-size: var(--text-s);
  font-variant-numeric: tabular-nums;
}
.lit {
  background: var(--surface-hover);
}
.track {
  display: flex;
  align-items: center;
  height: 32px;
  background: linear-gradient(to right, var(--line) 1px, transparent 1px) 0 0 / var(--step);
  border-right: 1px solid var(--line);
}
.way {
  border-top: 1px solid var(--text-2);
}
.disk {
  min-width: 2px;
  height: 16px;
  background: var(--text-3);
  border-radius: 3px;
}
.told {
  height: 6px;
  background: var(--state-ok);
  border-radius: 3px;
}
.slow {
  color: var(--state-risk);
}
.slow .disk {
  background: currentcolor;
}
.old .disk,
.old .told {
  background: var(--line-strong);
}
.axis {
  position: relative;
  grid-column: 2;
  height: 20px;
}
.axis span {
  position: absolute;
  bottom: 0;
  translate: -50%;
  white-space: nowrap;
}
</style>
