<script setup lang="ts">
/** Shows the first screen until the user adds a cluster or a site, and then the table of all clusters. */
import { computed, defineAsyncComponent, ref } from 'vue'
import { useAccess, useClusters, useSites } from '../composables'
import NoAccess from '../components/access/NoAccess.vue'
import FirstScreen from '../features/first-screen/Page.vue'
import OverviewPage from '../features/overview/Page.vue'
import { Button } from '../ui'
import { tr } from '../ui/i18n'

const ReportDialog = defineAsyncComponent(() => import('../features/overview/ReportDialog.vue'))
const isReporting = ref(false)
const [access, clusters, sites] = [useAccess(), useClusters(), useSites()]
const isEmpty = computed(() => clusters.list?.length === 0)
</script>

<template>
  <NoAccess v-if="isEmpty && !access.canAll('admin')" is-home />
  <FirstScreen v-else-if="isEmpty || (clusters.hasOnlySandbox && sites.list.length === 0)">
    <Button @press="isReporting = true">{{ tr`Report…` }}</Button>
    <ReportDialog v-if="isReporting" @close="isReporting = false" />
  </FirstScreen>
  <OverviewPage v-else />
</template>
