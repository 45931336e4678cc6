<script setup lang="ts">
/** A formatted number with its unit. An unknown value is never 0: it is a dash, with the reason in a tooltip. */
import { computed } from 'vue'
import { findLabel, locale, tr } from './i18n'
import Tooltip from './Tooltip.vue'
import { numberFormat } from './intl'
import { UNKNOWN_REASONS } from './labels'

const props = withDefaults(
  defineProps<{
    value: number | bigint | string | null | { readonly unknown: string }
    unit?: string
    size?: 'text' | 'm' | 'l'
    label?: string
  }>(),
  { size: 'text' },
)
const reason = computed(() => {
  if (props.value === null) return tr`Unknown`
  if (typeof props.value === 'object') return findLabel(UNKNOWN_REASONS, props.value.unknown) ?? tr`Unknown`
  return null
})
const text = computed(() => {
  const { value } = props
  if (typeof value === 'string') return value
  if (typeof value !== 'number' && typeof value !== 'bigint') return ''
  return numberFormat(locale.value, { maximumFractionDigits: 0 }).format(value)
})
</script>

<template>
  <span class="figure" :class="`figure-${size}`">
    <Tooltip v-if="reason" :text="reason">
      <span class="dash" tabindex="0" role="img" :aria-label="label ? `${label}: ${reason}` : reason">–</span>
    </Tooltip>
    <template v-else><span class="number">{{ text }}</span><span v-if="unit" class="unit">{{ unit }}</span></template>
    <span v-if="label && size !== 'text'" class="caption">{{ label }}</span>
  </span>
</template>

<style scoped>
.figure {
  display: inline-flex;
  align-items: baseline;
  flex-wrap: wrap;
  column-gap: 3px;
  font-variant-numeric: tabular-nums;
  white-space: nowrap;
}
.unit {
  color: var(--text-3);
  font-size: 0.86em;
  font-weight: var(--weight-normal);
}
.dash {
  color: var(--text-3);
  padding: 0 2px;
  cursor: help;
}
.figure-m .number,
.figure-m .dash {
  font-size: var(--figure-m);
  font-weight: var(--weight-medium);
  letter-spacing: -0.01em;
}
.figure-l .number,
.figure-l .dash {
  font-size: var(--figure-l);
  font-weight: var(--weight-medium);
  letter-spacing: -0.02em;
  line-height: 1.15;
}
.caption {
  flex-basis: 100%;
  color: var(--text-3);
  font-size: var(--text-s);
}
</style>
