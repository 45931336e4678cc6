<script setup lang="ts">
/** Keeps the first paint's clusters on screen, with a current age, until the console responds. */
import { useTemplateRef, watchPostEffect } from 'vue'
import { useTime } from '../../composables'
import { locale } from '../../ui/i18n'
import { drawLastKnown } from './draw'
import type { LastKnown } from './storage'

const props = defineProps<{ known: LastKnown }>()
const time = useTime()
const holder = useTemplateRef<HTMLElement>('holder')
watchPostEffect(() => {
  const drawn = drawLastKnown(props.known, locale.value, time.nowMs)
  if (holder.value?.textContent !== drawn.textContent) holder.value?.replaceChildren(drawn)
})
</script>

<template>
  <div ref="holder" />
</template>
