<script setup lang="ts">
/** A state as a shape and a word. With `bare`, the word is only announced. The slot replaces the word. */
import { CONDITION_NAMES, type Condition } from '#core/observe'
import { TONES } from '../../composables/ranking/model'
import { StateMark } from '../../ui'
import { translate } from '../../ui/i18n'

withDefaults(defineProps<{ condition: Condition; bare?: boolean; badge?: boolean; sizePx?: number }>(), { sizePx: 14 })
const SHAPES = {
  down: 'no-quorum',
  'at-risk': 'at-risk',
  unknown: 'unknown',
  healthy: 'quorate',
  stopped: 'stopped',
} as const
</script>

<template>
  <span
    class="condition"
    :class="[TONES[condition], { badge }]"
    :role="bare ? 'img' : undefined"
    :aria-label="bare ? translate(CONDITION_NAMES[condition]) : undefined"
  >
    <svg
      v-if="condition === 'degraded' || condition === 'partly-down'"
      :width="sizePx"
      :height="sizePx"
      viewBox="0 0 16 16"
      aria-hidden="true"
    >
      <rect x="2.4" y="2.4" width="11.2" height="11.2" :rx="condition === 'degraded' ? 6 : 1" />
      <path :d="condition === 'degraded' ? 'M2 8a6 6 0 0 0 12 0Z' : 'M2 8h12v6H2Z'" fill="currentColor" />
    </svg>
    <StateMark v-else bare :state="SHAPES[condition]" :size-px="sizePx" aria-hidden="true" />
    <span v-if="!bare"><slot>{{ translate(CONDITION_NAMES[condition]) }}</slot></span>
  </span>
</template>

<style scoped>
.condition {
  --soft: var(--state-unknown-soft);
  display: inline-flex;
  flex: none;
  align-items: center;
  gap: 6px;
  color: var(--state-unknown);
  font-weight: var(--weight-medium);
  vertical-align: top;
}
rect {
  fill: none;
  stroke: currentColor;
  stroke-width: 1.6;
}
.condition.lost {
  --soft: var(--state-lost-soft);
  color: var(--state-lost);
}
.condition.risk {
  --soft: var(--state-risk-soft);
  color: var(--state-risk);
}
.condition.ok {
  --soft: var(--state-ok-soft);
  color: var(--state-ok);
}
.condition.ok:not(.badge) {
  color: var(--text-1);
  font-weight: var(--weight-normal);
}
.badge {
  height: var(--control-s);
  padding: 0 var(--space-2);
  border-radius: var(--radius-m);
  background: var(--soft);
  font-size: var(--text-m);
  font-weight: var(--weight-strong);
}
</style>
