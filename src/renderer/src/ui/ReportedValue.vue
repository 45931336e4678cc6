<script setup lang="ts">
/** A reported value, with its source and age in a tooltip. An unknown value is a dash with the reason. */
import { computed } from 'vue'
import Tooltip from './Tooltip.vue'
import { useNow } from './clock'
import { findLabel, locale, tr } from './i18n'
import { spanText } from './span'
import { dateFormat } from './intl'
import { UNKNOWN_REASONS } from './labels'

const props = defineProps<{
  claim:
    | { readonly value: string | number | bigint | null; readonly by: string; readonly atMs: number }
    | { readonly unknown: string; readonly by: string; readonly atMs: number }
  /** Text shown instead of the raw value, or for null. */
  text?: string
  byName?: string
  nowMs?: number | null
}>()
const clockMs = useNow()
const known = computed(() => 'value' in props.claim)
const shown = computed(() => props.text ?? ('value' in props.claim ? String(props.claim.value ?? '–') : '–'))
const reason = computed(() =>
  'value' in props.claim ? null : (findLabel(UNKNOWN_REASONS, props.claim.unknown) ?? tr`Unknown`),
)
const attribution = computed(() => {
  const age = spanText(Math.floor(Math.max(0, (props.nowMs ?? clockMs.value) - props.claim.atMs) / 100) * 100)
  const time = dateFormat(locale.value, { timeStyle: 'medium' }).format(props.claim.atMs)
  const by = tr.context('ui')`Reported by ${props.byName ?? props.claim.by}`
  return `${by} ${tr`at ${time}, ${tr`${age} ago`}`}`
})
</script>

<template>
  <Tooltip>
    <span class="claim" :class="{ missing: !known }" tabindex="0"><slot>{{ shown }}</slot></span>
    <template #content>
      <p v-if="reason">{{ reason }}</p>
      <p>{{ attribution }}</p>
    </template>
  </Tooltip>
</template>

<style scoped>
.claim {
  border-radius: 2px;
  text-decoration: underline dotted transparent;
  text-underline-offset: 3px;
}
.claim:hover {
  text-decoration-color: var(--text-3);
}
.missing {
  color: var(--text-3);
  cursor: help;
}
</style>
