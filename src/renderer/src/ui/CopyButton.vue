<script setup lang="ts">
/**
 * Copies a text and briefly shows the result. With `bare` only the icon is shown, and the label is its accessible name.
 */
import { computed, onScopeDispose, ref } from 'vue'
import { Check, Copy, X } from 'lucide-vue-next'
import Button from './Button.vue'
import { tr } from './i18n'
import IconButton from './IconButton.vue'

const props = defineProps<{ text: string | (() => string); label?: string; bare?: boolean }>()
const FEEDBACK_MS = 3_000
const outcome = ref<'copied' | 'notCopied' | null>(null)
const icon = computed(() => (outcome.value === null ? Copy : { copied: Check, notCopied: X }[outcome.value]))
let timer: ReturnType<typeof setTimeout> | undefined

async function copy(): Promise<void> {
  const text = typeof props.text === 'string' ? props.text : props.text()
  outcome.value = await navigator.clipboard.writeText(text).then(
    () => 'copied' as const,
    () => 'notCopied' as const,
  )
  clearTimeout(timer)
  timer = setTimeout(() => (outcome.value = null), FEEDBACK_MS)
}
onScopeDispose(() => clearTimeout(timer))
</script>

<template>
  <span class="copy" :class="outcome">
    <IconButton v-if="bare" size="s" :label="label ?? tr`Copy`" @press="copy"
      ><component :is="icon" :size="13" aria-hidden="true"
    /></IconButton>
    <Button v-else size="s" @press="copy"
      ><template #icon><component :is="icon" :size="13" aria-hidden="true" /></template>{{ label ?? tr`Copy` }}</Button
    >
    <small :class="{ 'visually-hidden': outcome !== 'notCopied' }" aria-live="polite">{{
      outcome && (outcome === 'copied' ? tr`Copied` : tr`Not copied`)
    }}</small>
  </span>
</template>

<style scoped>
.copy {
  position: relative;
  display: inline-flex;
  align-items: center;
  gap: var(--space-1);
  vertical-align: middle;
}
.copied svg {
  color: var(--state-ok);
}
.notCopied svg {
  color: var(--state-lost);
}
</style>
