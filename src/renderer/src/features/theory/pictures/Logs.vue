<script setup lang="ts">
/** The logs of all members, side by side. */
import LogColumns from '#renderer/components/simulation/LogColumns.vue'
import type { PictureProps } from './props'

defineProps<PictureProps>()
</script>

<template>
  <div v-if="replay"><LogColumns :logs="replay.frame.logs" /></div>
</template>
