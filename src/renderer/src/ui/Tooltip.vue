<script setup lang="ts">
/** Says more about its slot on hover and on focus. The slot must be one focusable element. */
import { TooltipContent, TooltipPortal, TooltipRoot, TooltipTrigger } from 'reka-ui'

/**
 * Inside a landmark, where the page has a place for it: text outside of all landmarks is lost to who jumps between
 * them.
 */
const PLACE = '#tooltips'
const place = (): string => (document.querySelector(PLACE) ? PLACE : 'body')

withDefaults(defineProps<{ text?: string; side?: 'top' | 'right' | 'bottom' | 'left' }>(), { side: 'top' })
</script>

<template>
  <TooltipRoot :disabled="!text && !$slots['content']">
    <TooltipTrigger as-child><slot /></TooltipTrigger>
    <TooltipPortal :to="place()">
      <TooltipContent class="q-floating q-tooltip" :side="side" :side-offset="6" :collision-padding="8">
        <slot name="content">{{ text }}</slot>
      </TooltipContent>
    </TooltipPortal>
  </TooltipRoot>
</template>
