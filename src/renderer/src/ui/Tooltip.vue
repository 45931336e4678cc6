<script setup lang="ts">
/** Shows a tooltip on hover and focus. The slot must be a single focusable element. */
import { TooltipContent, TooltipPortal, TooltipRoot, TooltipTrigger } from 'reka-ui'

/**
 * Rendered inside a landmark if the page has one for it, since users who navigate by landmarks miss text outside them.
 */
const PORTAL_TARGET = '#tooltips'
const portalTarget = (): string => (document.querySelector(PORTAL_TARGET) ? PORTAL_TARGET : 'body')

withDefaults(defineProps<{ text?: string; side?: 'top' | 'right' | 'bottom' | 'left' }>(), { side: 'top' })
</script>

<template>
  <TooltipRoot :disabled="!text && !$slots['content']">
    <TooltipTrigger as-child><slot /></TooltipTrigger>
    <TooltipPortal :to="portalTarget()">
      <TooltipContent class="q-floating q-tooltip" :side="side" :side-offset="6" :collision-padding="8">
        <slot name="content">{{ text }}</slot>
      </TooltipContent>
    </TooltipPortal>
  </TooltipRoot>
</template>
