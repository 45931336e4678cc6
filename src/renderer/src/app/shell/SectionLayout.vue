<script setup lang="ts">
/** The title and tabs of an entry of the sidebar, above the selected page. */
import { computed, watch } from 'vue'
import { useRoute } from 'vue-router'
import PageLinks from '../../components/navigation/PageLinks.vue'
import { useAccess, useConsole, useRequest, useSites, useSystem } from '../../composables'
import { SECTION_TITLES } from '../../composables/labels/navigation'
import ErrorBoundary from './ErrorBoundary.vue'
import type { SectionPage } from '../../composables/navigation/pages'
import { labelIn } from '../../ui/i18n'
import { useSectionTabs } from './useSectionTabs'

const props = defineProps<{ section: SectionPage['section'] }>()
const all = useSectionTabs()
const [access, client, route, sites, system] = [useAccess(), useConsole(), useRoute(), useSites(), useSystem()]
const { run: listTokens, value: tokens } = useRequest(() => client.call('tokens.list', {}))
watch(
  () => route.name,
  () => props.section === 'settings' && access.canAll('admin') && listTokens(),
  { immediate: true },
)
/** The tabs that only search offers until they are in use. */
const isUnused = computed<Readonly<Record<string, boolean>>>(() => ({
  access: !access.identity?.isSignedIn && !tokens.value?.length && !system.settings.requirePostQuantum,
  sites: sites.list.length === 0,
}))
const tabs = computed(() =>
  all.value.filter(({ section, name, isCurrent }) => section === props.section && (isCurrent || !isUnused.value[name])),
)
</script>

<template>
  <div class="frame">
    <header>
      <h1>{{ labelIn(SECTION_TITLES, section) }}</h1>
      <PageLinks v-if="tabs.length > 1" variant="tabs" :label="labelIn(SECTION_TITLES, section)" :links="tabs" />
    </header>
    <div class="content">
      <ErrorBoundary><RouterView /></ErrorBoundary>
    </div>
  </div>
</template>

<style scoped>
.frame {
  display: grid;
  grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
  height: 100%;
}
header {
  padding: 0 var(--space-2);
  border-bottom: 1px solid var(--line);
  background: var(--surface-2);
}
h1 {
  padding: var(--space-3) var(--space-2) var(--space-2);
}
.content {
  position: relative;
  overflow: auto;
}
</style>
