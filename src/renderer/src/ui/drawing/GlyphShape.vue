<script setup lang="ts">
/** The shape of a member in an SVG drawing, centred at 0,0. */
import { computed } from 'vue'
import { glyphCorners, glyphMark, type Glyph } from './glyphs'

const props = withDefaults(
  defineProps<{ glyph: Glyph; radius?: number; stale?: boolean; selected?: boolean; faulty?: boolean }>(),
  { radius: 24, stale: false, selected: false },
)
const corners = computed(() => glyphCorners(props.glyph, props.radius))
const mark = computed(() => glyphMark(props.glyph, props.radius))
</script>

<template>
  <g class="glyph" :class="[`glyph-${glyph}`, { stale, selected, faulty }]">
    <polygon v-if="corners" class="body" :points="corners" />
    <circle v-else class="body" :r="radius" />
    <path v-if="mark" class="mark" :d="mark" />
    <text
      v-if="glyph === 'unknown'"
      class="question"
      text-anchor="middle"
      dominant-baseline="central"
      :font-size="radius * 0.9"
      >?</text
    >
  </g>
</template>

<style scoped>
.body {
  fill: var(--surface-2);
  stroke: var(--text-2);
  stroke-width: 2;
  stroke-linejoin: round;
}
.glyph-follower .body {
  fill: color-mix(in srgb, var(--text-3) 16%, var(--surface-2));
}
.mark {
  fill: none;
  stroke: var(--text-2);
  stroke-width: 2.2;
  stroke-linecap: round;
  stroke-linejoin: round;
}
.question {
  fill: var(--text-3);
  font-weight: var(--weight-strong);
}
.glyph-leader .body,
.glyph-primary .body {
  fill: var(--accent);
  stroke: var(--accent-strong);
}
.glyph-leader .mark,
.glyph-primary .mark {
  fill: var(--on-accent);
  stroke: var(--on-accent);
  stroke-width: 1.4;
}
.glyph-deposed .body {
  stroke-dasharray: 5 3;
}
.glyph-deposed .mark {
  stroke-width: 1.6;
}
.glyph-stopped .body {
  fill: var(--state-unknown-soft);
  stroke: var(--state-unknown);
}
.glyph-stopped .mark {
  fill: var(--state-unknown);
  stroke: var(--state-unknown);
}
.glyph-candidate .body {
  stroke: var(--state-risk);
  fill: var(--state-risk-soft);
}
.glyph-candidate .mark {
  stroke: var(--state-risk);
}
.glyph-learner .body,
.glyph-observer .body,
.glyph-witness .body,
.glyph-watcher .body {
  stroke-dasharray: 6 3;
}
.glyph-down .body {
  fill: var(--state-lost-soft);
  stroke: var(--state-lost);
  stroke-dasharray: 3 4;
}
.glyph-down .mark {
  stroke: var(--state-lost);
  stroke-width: 3;
}
.glyph-byzantine .body {
  fill: var(--state-lost);
  stroke: var(--state-lost);
}
.glyph-byzantine .mark {
  stroke: var(--surface-2);
  stroke-width: 4.5;
}
.glyph-paused .body {
  fill: var(--state-unknown-soft);
  stroke: var(--state-unknown);
  stroke-dasharray: 8 3;
}
.glyph-paused .mark {
  stroke: var(--state-unknown);
  stroke-width: 4;
}
.glyph-unknown .body {
  fill: var(--state-unknown-soft);
  stroke: var(--state-unknown);
  stroke-dasharray: 2 4;
}
.stale:not(.glyph-down) .body {
  opacity: 0.55;
}
.stale:not(.glyph-down) .mark {
  opacity: 0.7;
}
.faulty .body {
  stroke: var(--state-risk);
  stroke-width: 3;
  stroke-dasharray: 7 4;
}
.selected .body {
  stroke: var(--focus);
  stroke-width: 3.5;
}
</style>
