<script setup lang="ts">
/**
 * Wraps the whole window and provides the CSP nonce for inserted styles, the text direction and a common tooltip delay.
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
