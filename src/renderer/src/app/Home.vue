<script setup lang="ts">
/** Shows the overview, or the first-run screen while there are no clusters. */
import { useClusters } from '../composables'
import OverviewPage from '../features/overview/Page.vue'
import WelcomePage from '../features/welcome/Page.vue'

const clusters = useClusters()
</script>

<template>
  <WelcomePage v-if="clusters.list?.length === 0" />
  <OverviewPage v-else />
</template>
