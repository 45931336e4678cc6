<script setup lang="ts">
/** The sites that are not connected. A site may have no row that would show it. */
import { computed } from 'vue'
import { useAccess, useSites } from '../../composables'
import SiteBadge from '../../components/sites/SiteBadge.vue'
import { tr } from '../../ui/i18n'

const access = useAccess()
const sites = useSites()
const cutOff = computed(() =>
  sites.list.filter(({ state }) => !['connected', 'connecting', 'disabled'].includes(state)),
)
</script>

<template>
  <p v-if="cutOff.length > 0" class="sites" role="status">
    <SiteBadge v-for="site of cutOff" :key="site.name" :site="site" />
    <span class="faint">{{
      tr`If the site’s server is running, it is still polling and alerting. Its incidents will appear here once it is connected.`
    }}</span>
    <RouterLink v-if="access.managesSites" to="/settings/sites">{{ tr`Manage sites` }}</RouterLink>
  </p>
</template>

<style scoped>
.sites {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-1) var(--space-2);
  font-size: var(--text-s);
}
</style>
