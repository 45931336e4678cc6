<script setup lang="ts">
/** Keys with concurrent writes. Viewing the past preserves what the user has typed. */
import { useTime } from '../../composables'
import LiveConflicts from './LiveConflicts.vue'
import PastConflicts from './PastConflicts.vue'

defineProps<{ clusterId: string }>()
const time = useTime()
</script>

<template>
  <div class="page">
    <LiveConflicts v-show="time.isLive" :cluster-id="clusterId" />
    <PastConflicts v-if="!time.isLive" :cluster-id="clusterId" />
  </div>
</template>

<style scoped>
.page {
  display: grid;
  grid-template: minmax(0, 1fr) / minmax(0, 1fr);
  min-height: 100%;
  padding: var(--space-3) var(--space-4);
}
@media (min-width: 900px) {
  .page {
    height: 100%;
  }
}
</style>
