<script setup lang="ts">
/** A figure's sparkline and peak, or a dash with the reason. The slot holds its present value. */
import { computed } from 'vue'
import type { Span } from '#contract/availability'
import { peakText } from '#contract/peaks'
import { useFormat } from '../../composables'
import { Sparkline } from '../../ui'
import { tr, translate } from '../../ui/i18n'
import { CEILING_MIN, periodOfPeak, type Figure } from './peaks'

/** `figure` is undefined while it is being read. */
const props = defineProps<{ label: string; figure: Figure | undefined; colour: number | undefined }>()
defineEmits<{ inspect: [period: Span] }>()
const format = useFormat()
const value = computed(() => (props.figure?.peak ? translate(peakText(props.figure.peak)) : ''))
const description = computed(() => {
  const { figure, label } = props
  if (figure?.peak === undefined) return figure ? translate(figure.reason) : ''
  return tr`${label}: peak of ${value.value} at ${format.value.when(figure.peak.fromMs)}. Open it in Health`
})
</script>

<template>
  <td class="end">
    <button
      v-if="figure?.peak"
      type="button"
      class="peak"
      tabindex="-1"
      :title="description"
      :aria-label="description"
      @click.stop="$emit('inspect', periodOfPeak(figure))"
    >
      <Sparkline
        aria-hidden="true"
        preserveAspectRatio="none"
        :style="colour && { color: `var(--series-${colour})` }"
        :values="figure.points"
        :label="label"
        :min="0"
        :max="CEILING_MIN[figure.peak.unit]"
      /><span>{{ value }}</span>
    </button>
    <span v-else-if="figure" class="faint" role="img" :title="description" :aria-label="description">–</span>
    <slot />
  </td>
</template>

<style scoped>
.peak {
  display: flex;
  align-items: center;
  gap: var(--space-1);
  width: 100%;
  padding: 0;
  border: 0;
  background: none;
  color: inherit;
  font: inherit;
  white-space: nowrap;
  cursor: pointer;
}
.peak:hover {
  text-decoration: underline;
}
svg {
  flex: 1;
  min-width: 0;
}
.peak span {
  min-width: 52px;
  text-align: end;
}
</style>
