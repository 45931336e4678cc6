<script setup lang="ts">
/**
 * Stands around the whole window: the nonce for styles that components add, text direction, one tooltip delay for all.
 */
import { ConfigProvider, TooltipProvider } from 'reka-ui'

defineProps<{ nonce?: string; locale?: string }>()
const TOOLTIP_DELAY_MS = 350
</script>

<template>
  <ConfigProvider :nonce="nonce" :locale="locale" :scroll-body="false">
    <TooltipProvider :delay-duration="TOOLTIP_DELAY_MS" :skip-delay-duration="150"><slot /></TooltipProvider>
  </ConfigProvider>
</template>
