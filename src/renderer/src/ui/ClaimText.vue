<script setup lang="ts">
/** A value that somebody said: whose word it is and how old, on hover and focus. Unknown is a dash with its reason. */
import { computed } from 'vue'
import Tooltip from './Tooltip.vue'
import { useNow } from './ticking'
import { fill, spanText, useUiWords, type UnknownWhy } from './words'
import { dateFormat } from './intl'

const props = defineProps<{
  claim:
    | { readonly value: string | number | bigint | null; readonly by: string; readonly atMs: number }
    | { readonly unknown: string; readonly by: string; readonly atMs: number }
  /** What is shown in place of the bare value, and for null. */
  text?: string
  byName?: string
  nowMs?: number | null
}>()
const words = useUiWords()
const ticking = useNow()
const known = computed(() => 'value' in props.claim)
const shown = computed(() => props.text ?? ('value' in props.claim ? String(props.claim.value ?? '–') : '–'))
const reason = computed(() =>
  'value' in props.claim
    ? null
    : (words.value.unknownBecause[props.claim.unknown as UnknownWhy] ?? words.value.unknown),
)
const said = computed(() => {
  const age = spanText(
    Math.floor(Math.max(0, (props.nowMs ?? ticking.value) - props.claim.atMs) / 100) * 100,
    words.value.units,
  )
  const time = dateFormat(words.value.locale, { timeStyle: 'medium' }).format(props.claim.atMs)
  const by = fill(words.value.saidBy, { name: props.byName ?? props.claim.by })
  return `${by} ${fill(words.value.saidAt, { time, age: fill(words.value.ago, { age }) })}`
})
</script>

<template>
  <Tooltip>
    <span class="claim" :class="{ missing: !known }" tabindex="0"><slot>{{ shown }}</slot></span>
    <template #content>
      <p v-if="reason">{{ reason }}</p>
      <p>{{ said }}</p>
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
