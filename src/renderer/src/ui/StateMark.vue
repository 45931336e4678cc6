<script setup lang="ts">
/**
 * The state of a cluster as a shape: filled disc (quorate), triangle (at risk), barred square (no quorum), hollow
 * dashed ring (unknown), half ring (starting, stopping), hollow square (stopped), clock (the console is behind). The
 * label is shown beside it; with `bare` it is only announced.
 */
import { computed } from 'vue'
import { labelIn } from './i18n'
import { STATE_LABELS, type StateName } from './labels'

const props = withDefaults(defineProps<{ state: StateName; bare?: boolean; sizePx?: number }>(), { sizePx: 14 })
const stateLabel = computed(() => labelIn(STATE_LABELS, props.state))
const TONES: Readonly<Record<StateName, string>> = {
  quorate: 'ok',
  'at-risk': 'risk',
  'no-quorum': 'lost',
  starting: 'unknown',
  stopping: 'unknown',
  stopped: 'unknown',
  unknown: 'unknown',
  behind: 'behind',
}
</script>

<template>
  <span
    class="state-mark"
    :class="TONES[state]"
    :role="bare ? 'img' : undefined"
    :aria-label="bare ? stateLabel : undefined"
  >
    <svg :width="sizePx" :height="sizePx" viewBox="0 0 16 16" aria-hidden="true">
      <g v-if="state === 'quorate'">
        <circle cx="8" cy="8" r="6" fill="currentColor" />
        <path
          d="m5.2 8.2 2 2 3.7-4"
          fill="none"
          stroke="var(--surface-2)"
          stroke-width="1.7"
          stroke-linecap="round"
          stroke-linejoin="round"
        />
      </g>
      <g v-else-if="state === 'at-risk'">
        <path d="M8 1.6 15 14H1Z" fill="currentColor" stroke="currentColor" stroke-width="1" stroke-linejoin="round" />
        <path d="M8 6v3.6M8 11.6v.6" stroke="var(--surface-2)" stroke-width="1.7" stroke-linecap="round" />
      </g>
      <g v-else-if="state === 'no-quorum'">
        <rect x="1.8" y="1.8" width="12.4" height="12.4" rx="1.5" fill="currentColor" />
        <path d="m5.2 5.2 5.6 5.6m0-5.6-5.6 5.6" stroke="var(--surface-2)" stroke-width="1.8" stroke-linecap="round" />
      </g>
      <g v-else-if="state === 'stopped'">
        <rect x="3" y="3" width="10" height="10" rx="1" fill="none" stroke="currentColor" stroke-width="1.6" />
      </g>
      <g v-else-if="state === 'behind'">
        <circle cx="8" cy="8" r="6" fill="none" stroke="currentColor" stroke-width="1.6" />
        <path
          d="M8 4.6V8l2.4 1.6"
          fill="none"
          stroke="currentColor"
          stroke-width="1.5"
          stroke-linecap="round"
          stroke-linejoin="round"
        />
      </g>
      <g v-else-if="state === 'unknown'">
        <circle cx="8" cy="8" r="6" fill="none" stroke="currentColor" stroke-width="1.6" stroke-dasharray="2.6 2.1" />
        <path
          d="M6.4 6.4c.2-1.9 3.3-1.8 3.2.1 0 1.2-1.6 1.3-1.6 2.5M8 11.3v.2"
          fill="none"
          stroke="currentColor"
          stroke-width="1.4"
          stroke-linecap="round"
        />
      </g>
      <g v-else>
        <circle cx="8" cy="8" r="6" fill="none" stroke="currentColor" stroke-width="1.6" stroke-opacity="0.35" />
        <path
          :d="state === 'starting' ? 'M8 2a6 6 0 0 1 0 12' : 'M8 14A6 6 0 0 1 8 2'"
          fill="none"
          stroke="currentColor"
          stroke-width="1.8"
          stroke-linecap="round"
        />
      </g>
    </svg>
    <span v-if="!bare" class="word">{{ stateLabel }}</span>
  </span>
</template>

<style scoped>
.state-mark {
  display: inline-flex;
  align-items: center;
  gap: 6px;
  vertical-align: middle;
  white-space: nowrap;
}
.word {
  font-weight: var(--weight-medium);
}
.ok {
  color: var(--state-ok);
}
.risk {
  color: var(--state-risk);
}
.lost {
  color: var(--state-lost);
}
.unknown {
  color: var(--state-unknown);
}
.behind {
  color: var(--past);
}
</style>
