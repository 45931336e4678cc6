<script setup lang="ts">
/**
 * Live-updating age of a timestamp. `nowMs` pins it to another moment (the time bar). The tooltip shows the exact time.
 */
import { computed } from 'vue'
import { useNow } from './clock'
import { locale, tr } from './i18n'
import { spanText } from './span'
import { dateFormat } from './intl'

const props = defineProps<{ atMs: number; nowMs?: number | null; plain?: boolean }>()
const clockMs = useNow()
const ageMs = computed(() => Math.max(0, (props.nowMs ?? clockMs.value) - props.atMs))
const span = computed(() => spanText(Math.floor(ageMs.value / 1000) * 1000))
const text = computed(() =>
  ageMs.value < 1000 ? tr.context('ui')`now` : props.plain ? span.value : tr`${span.value} ago`,
)
const exact = computed(() => dateFormat(locale.value, { dateStyle: 'medium', timeStyle: 'medium' }).format(props.atMs))
</script>

<template>
  <time class="age" :datetime="new Date(atMs).toISOString()" :title="exact">{{ text }}</time>
</template>

<style scoped>
.age {
  white-space: nowrap;
  font-variant-numeric: tabular-nums;
}
</style>
