<script setup lang="ts">
/** The legend of the diagram, limited to the shapes that appear in it. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Glyph } from '../../ui/drawing/glyphs'
import GlyphShape from '../../ui/drawing/GlyphShape.vue'

const props = defineProps<{ glyphs: readonly Glyph[]; hasLinks: boolean; hasFollows: boolean; isSharded: boolean }>()
const { t } = useI18n()
const shown = computed(() => [...new Set(props.glyphs)].sort())
</script>

<template>
  <ul class="legend" aria-hidden="true">
    <li v-for="glyph of shown" :key="glyph">
      <svg width="16" height="16" viewBox="-30 -30 60 60"><GlyphShape :glyph="glyph" /></svg
      >{{ t(`drawing.roles.${glyph}`) }}
    </li>
    <li v-if="hasLinks">
      <svg width="34" height="10">
        <path d="M1 5H15" />
        <path class="lost" d="M19 5H33" /></svg
      >{{ t('topology.oneWay') }}
    </li>
    <li v-if="hasFollows">
      <svg width="34" height="10"><path class="follows" d="M1 5H33" /></svg>{{ t('topology.follows') }}
    </li>
    <li v-if="isSharded">{{ t('shards.roles') }}</li>
  </ul>
</template>

<style scoped>
.legend {
  display: flex;
  flex-wrap: wrap;
  gap: 2px var(--space-3);
  font-size: var(--text-s);
  color: var(--text-3);
  pointer-events: none;
}
li {
  display: inline-flex;
  align-items: center;
  gap: 4px;
}
path {
  stroke: var(--text-3);
  stroke-width: 2.5;
}
.follows {
  stroke: var(--line-control);
  stroke-width: 1.5;
  stroke-dasharray: 1 5;
  stroke-linecap: round;
}
.lost {
  stroke: var(--state-lost);
  stroke-width: 1.5;
  stroke-dasharray: 4 4;
}
</style>
