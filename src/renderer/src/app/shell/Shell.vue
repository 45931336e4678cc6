<script setup lang="ts">
/**
 * Window layout: navigation rail, banners, page, drawer and time bar, plus the command palette and shortcuts dialog.
 */
import { computed, ref, useTemplateRef, watch } from 'vue'
import { useRoute } from 'vue-router'
import { fullNameOf } from '#contract/sites'
import { CONDITION_NAMES } from '#core/observe'
import { useAccess, useClusters, useConnection, useRanking } from '../../composables'
import { useScenarioCommands } from '../../features/theory/commands'
import { useSpanningIncident } from '../../composables/incidents/useSpanningIncident'
import { hasTimeBar } from '../../composables/time/address'
import { useTourCommands } from '../../composables/tour/commands'
import { useTour } from '../../composables/tour/tour'
import Captions from '../../components/first-steps/Captions.vue'
import NoAccess from '../../components/access/NoAccess.vue'
import { LoadingState } from '../../ui'
import { tr, translate } from '../../ui/i18n'
import LastKnownClusters from '../last-known/LastKnownClusters.vue'
import { lastKnownAtLaunch } from '../last-known/storage'
import { useSavedClusters } from '../last-known/useSavedClusters'
import HostPrompts from '../prompts/HostPrompts.vue'
import GlobalBanners from './GlobalBanners.vue'
import Drawer from './Drawer.vue'
import ErrorBoundary from './ErrorBoundary.vue'
import ShortcutsDialog from './ShortcutsDialog.vue'
import CommandPalette from './CommandPalette.vue'
import NavigationRail from './NavigationRail.vue'
import Operations from './Operations.vue'
import ConsoleStatusBar from './ConsoleStatusBar.vue'
import TimeBar from './TimeBar.vue'
import { useKeyDispatch } from './useKeyDispatch'
import { useDroppedFiles } from './useDroppedFiles'
import { useRecordingSources } from './useRecordingSources'
import { useShellCommands } from './useShellCommands'
import { useTimeOfPage } from './useTimeOfPage'

const access = useAccess()
const route = useRoute()
const clusters = useClusters()
const connection = useConnection()
const ranking = useRanking()
const tour = useTour()
const paletteOpen = ref(false)
const keysOpen = ref(false)
const page = useTemplateRef<HTMLElement>('page')
useKeyDispatch()
useRecordingSources()
useDroppedFiles()
useSavedClusters()
useTimeOfPage()
useShellCommands({ openPalette: () => (paletteOpen.value = true), openKeys: () => (keysOpen.value = true) })
useScenarioCommands(paletteOpen)
useTourCommands()

const clusterId = computed(() => String(route.params['clusterId'] ?? ''))
const spanning = useSpanningIncident()
const title = computed(() => {
  const cluster = clusters.byId(clusterId.value)
  const condition = cluster && !ranking.isLoading(cluster.id) && ranking.of(cluster.id)?.condition
  if (cluster?.recording) return `${tr`Recording`}: ${cluster.name}`
  if (spanning.value) return tr`Incidents`
  if (cluster)
    return [fullNameOf(cluster), condition && translate(CONDITION_NAMES[condition])].filter(Boolean).join(': ')
  return route.meta.title ? translate(route.meta.title) : tr`Overview`
})
watch(title, (next) => (document.title = `${next} · ${tr`Quorate`}`), { immediate: true })
const ready = computed(() => (clusters.list !== null && access.isLoaded) || route.name === 'gallery')
// The pages share one scroll container; each opens at its top.
watch(
  () => route.name,
  () => page.value && (page.value.scrollTop = 0),
)
const skip = (): void => page.value?.focus()
</script>

<template>
  <div class="shell">
    <a class="skip" href="#page" @click.prevent="skip">{{ tr`Skip to content` }}</a>
    <NavigationRail @palette="paletteOpen = true" />
    <GlobalBanners />
    <main id="page" ref="page" class="page" tabindex="-1">
      <ErrorBoundary>
        <NoAccess v-if="route.meta.isForAdmins && !access.canAll('admin')" />
        <RouterView v-else-if="ready" v-slot="{ Component }"><component :is="Component" :key="clusterId" /></RouterView>
        <LastKnownClusters v-else-if="lastKnownAtLaunch && route.path === '/'" :known="lastKnownAtLaunch" />
        <div v-else class="waiting">
          <LoadingState
            :rows="6"
            :text="connection.state === 'connected' ? tr`Connected` : tr`Connecting to the console service`"
          />
        </div>
      </ErrorBoundary>
    </main>
    <Drawer />
    <Captions v-if="tour.current && tour.caption && !tour.isDismissed" :tour="tour.current" :caption="tour.caption" />
    <TimeBar v-if="hasTimeBar(route)" />
    <footer v-else class="status-bar"><ConsoleStatusBar /></footer>
    <aside id="tooltips" class="tooltips" :aria-label="tr`Tooltips`" />
    <CommandPalette v-model:open="paletteOpen" />
    <ShortcutsDialog v-model:open="keysOpen" />
    <Operations />
    <HostPrompts />
  </div>
</template>

<style scoped>
.shell {
  display: grid;
  height: 100%;
  min-width: 0;
  background: var(--surface-1);
  grid-template:
    'rail page drawer' minmax(0, 1fr)
    'rail captions captions' auto
    'rail bands bands' auto
    'rail time time' auto / auto minmax(0, 1fr) auto;
}
.page {
  grid-area: page;
  min-width: 0;
  min-height: 0;
  overflow: auto;
}
.page:focus-visible {
  outline: none;
}
.status-bar {
  grid-area: time;
  display: flex;
  align-items: center;
  justify-content: flex-end;
  height: 32px;
  padding: 0 var(--space-3);
  border-top: 1px solid var(--line);
  background: var(--surface-0);
}
.tooltips {
  position: absolute;
  width: 0;
  height: 0;
}
.waiting {
  padding: var(--space-6);
  max-width: 760px;
}
.skip {
  position: absolute;
  left: -999px;
  top: var(--space-2);
  z-index: var(--z-toast);
  padding: var(--space-2) var(--space-3);
  background: var(--surface-3);
  border: 1px solid var(--line-strong);
  border-radius: var(--radius-m);
}
.skip:focus {
  left: var(--space-2);
}
</style>
