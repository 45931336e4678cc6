<script setup lang="ts">
/** A cluster's write availability, with one bar for each day. A click on a day with an outage seeks to it. */
import { computed } from 'vue'
import { formatRatio, worstStateOf } from '#contract/availability'
import type { ClusterInfo } from '#contract/clusters'
import { describeAvailability } from '#contract/report/tables'
import { formatDateTime } from '#contract/report/times'
import { UNIT_MS } from '#core/base'
import { useFormat } from '../../composables'
import { tr } from '../../ui/i18n'
import { useAvailability } from './useAvailability'
import { useWording } from './useWording'

const props = defineProps<{ cluster: ClusterInfo; condition: string }>()
defineEmits<{ open: [atMs: number] }>()
const [format, wording] = [useFormat(), useWording()]
const availability = useAvailability(props.cluster, () => props.condition)
const days = computed(() =>
  (availability.value?.days ?? []).map((day) => ({
    state: worstStateOf(day),
    atMs: day.firstOutageAtMs,
    text: `${formatDateTime(day.fromMs).slice(0, 10)} ${describeAvailability(day, wording.value)}`,
  })),
)
/** Without the time before the cluster was added, which the empty bars show. */
const unobservedMs = computed(() =>
  availability.value
    ? availability.value.unobservedMs - Math.max(0, props.cluster.createdAtMs - availability.value.fromMs)
    : 0,
)
const unobserved = computed(() => tr`${format.value.duration(unobservedMs.value)} unobserved`)
</script>

<template>
  <td class="end availability" :title="availability ? describeAvailability(availability, wording) : undefined">
    <div class="line">
      <div class="strip">
        <template v-for="({ state, atMs, text }, i) of days" :key="i">
          <i v-if="atMs === null" :data-state="state" :title="text" />
          <button
            v-else
            type="button"
            tabindex="-1"
            :data-state="state"
            :title="text"
            :aria-label="text"
            @click.stop="$emit('open', atMs)"
          />
        </template>
      </div>
      <span>{{ formatRatio(availability?.ratio ?? null) }}</span>
    </div>
    <small v-if="unobservedMs >= UNIT_MS.min" :title="unobserved">{{ unobserved }}</small>
  </td>
</template>

<style scoped>
small {
  display: block;
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
}
.line {
  display: flex;
  align-items: center;
}
span {
  margin-left: auto;
  white-space: nowrap;
}
.strip {
  display: flex;
  align-items: end;
  gap: 1px;
  width: 92px;
  height: 16px;
  contain: size layout;
}
.strip > * {
  width: 2px;
  height: 2px;
  padding: 0;
  border: 0;
  background: var(--line-strong);
}
.strip > [data-state='up'] {
  height: 8px;
  background: var(--state-ok);
}
.strip > [data-state='partial'] {
  height: 12px;
  background: var(--state-risk);
}
.strip > [data-state='down'] {
  height: 16px;
  background: var(--state-lost);
}
/* Not the other bars: each positioned element is a layer to paint. */
button {
  position: relative;
}
button::after {
  content: '';
  position: absolute;
  inset: -4px -2px;
  z-index: 1;
}
</style>
