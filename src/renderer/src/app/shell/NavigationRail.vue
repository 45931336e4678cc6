<script setup lang="ts">
/** The sidebar: the pages of the fleet, the clusters, then help and settings. */
import { computed } from 'vue'
import { useRoute, useRouter } from 'vue-router'
import {
  Bell,
  BookOpen,
  GraduationCap,
  LayoutList,
  PanelLeftClose,
  PanelLeftOpen,
  Plus,
  Search,
  Server,
  Settings,
  SquareFunction,
  Waypoints,
} from 'lucide-vue-next'
import { t } from '#core/base'
import { useAccess, useIncidents, useSites, useTime } from '../../composables'
import { useSpanningIncident } from '../../composables/incidents/useSpanningIncident'
import { DropdownMenu } from '../../ui'
import { tr, translate } from '../../ui/i18n'
import SignOutEntry from '../sign-in/SignOutEntry.vue'
import RailClusters from './RailClusters.vue'
import RailEntry from './RailEntry.vue'
import RailRecordings from './RailRecordings.vue'
import { usePagesInUse } from './usePagesInUse'
import { useRail } from './useRail'

defineEmits<{ palette: [] }>()
/** By route. Adopting is left to search, and so is connecting to the first server. */
const WAYS_TO_ADD = [
  { id: 'attach', text: t`Attach a cluster`, about: t`Monitor a cluster that is already running.` },
  { id: 'log-files', text: t`Explain an outage`, about: t`Find the incidents in a cluster’s log files.` },
  { id: 'create', text: t`Create a cluster`, about: t`Run Quorate’s agents on this machine or on your SSH hosts.` },
  { id: 'sites', text: t`Connect to a server`, about: t`Show the clusters of a Quorate server.` },
]
const access = useAccess()
const route = useRoute()
const router = useRouter()
const rail = useRail()
const incidents = useIncidents()
const sites = useSites()
const badge = computed(() => incidents.badgeOf())
const inUse = usePagesInUse()
const waysToAdd = computed(() =>
  WAYS_TO_ADD.filter(({ id }) => id !== 'sites' || (access.managesSites && sites.list.length > 0)).map(
    ({ id, text, about }) => ({ id, text: translate(text), about: translate(about) }),
  ),
)
const [spanning, time] = [useSpanningIncident(), useTime()]
const root = computed(() => (spanning.value && !time.recording ? 'incidents' : (route.path.split('/')[1] ?? '')))
const linkTo = (...roots: [string, ...string[]]) => ({ to: `/${roots[0]}`, isCurrent: roots.includes(root.value) })
const toggleText = computed(() => (rail.isExpanded ? tr`Collapse sidebar` : tr`Expand sidebar`))
</script>

<template>
  <nav class="rail" :class="{ expanded: rail.isExpanded }" :aria-label="tr`Clusters`">
    <div class="heading">
      <b v-if="rail.isExpanded" class="product">{{ tr`Quorate` }}</b>
      <button
        class="rail-entry"
        type="button"
        :aria-label="toggleText"
        :title="toggleText"
        :aria-expanded="rail.isExpanded"
        @click="rail.toggle"
      >
        <component :is="rail.isExpanded ? PanelLeftClose : PanelLeftOpen" :size="16" aria-hidden="true" />
      </button>
    </div>
    <RailEntry
      class="search"
      :icon="Search"
      :text="tr`Search`"
      aria-keyshortcuts="Control+Shift+P"
      @click="$emit('palette')"
    />
    <RailEntry v-bind="linkTo('')" :icon="LayoutList" :text="tr`Overview`" />
    <RailEntry
      v-bind="linkTo('incidents')"
      :icon="Bell"
      :text="tr`Incidents`"
      :aria-description="badge.count || undefined"
    >
      <span v-if="badge.count > 0" class="count" :class="badge.tone" :data-text="badge.count" aria-hidden="true" />
    </RailEntry>
    <RailEntry v-bind="linkTo('hosts')" :icon="Server" :text="tr`Hosts`" />
    <RailEntry
      v-if="inUse.services || linkTo('services').isCurrent"
      v-bind="linkTo('services')"
      :icon="Waypoints"
      :text="tr`Services`"
    />
    <RailEntry
      v-if="access.canAll('admin') && (inUse.functions || linkTo('functions').isCurrent)"
      v-bind="linkTo('functions')"
      :icon="SquareFunction"
      :text="tr`Functions`"
    />
    <hr />
    <div class="heading">
      <b v-if="rail.isExpanded">{{ tr`Clusters` }}</b>
      <DropdownMenu
        v-if="access.canAll('admin')"
        side="right"
        align="start"
        :entries="waysToAdd"
        @choose="router.push({ name: $event })"
      >
        <template #trigger>
          <button class="rail-entry" type="button" :aria-label="tr`Add a cluster`" :title="tr`Add a cluster`">
            <Plus :size="16" aria-hidden="true" />
          </button>
        </template>
      </DropdownMenu>
    </div>
    <RailClusters />
    <RailRecordings />
    <hr />
    <RailEntry v-bind="linkTo('theory', 'simulator')" :icon="GraduationCap" :text="tr`Learn`" />
    <RailEntry v-bind="linkTo('guide')" :icon="BookOpen" :text="tr`Guide`" />
    <RailEntry v-bind="linkTo('settings')" :icon="Settings" :text="tr`Settings`" />
    <SignOutEntry v-if="access.identity?.isSignedIn" />
  </nav>
</template>

<style scoped>
.rail {
  --entry-gap: var(--space-2);
  --entry-padding: 10px;
  grid-area: rail;
  display: flex;
  flex-direction: column;
  width: 49px;
  padding: var(--space-2) 0;
  border-right: 1px solid var(--line);
  background: var(--surface-0);
  overflow: hidden auto;
  scrollbar-width: none;
}
.expanded {
  width: min(200px, 40vw);
}
.rail :deep(.rail-entry) {
  position: relative;
  display: flex;
  flex: none;
  align-items: center;
  gap: var(--entry-gap);
  min-height: 28px;
  margin: 0 6px;
  padding: 2px var(--entry-padding);
  border: 0;
  border-radius: var(--radius-m);
  background: transparent;
  color: var(--text-2);
  text-align: start;
  text-decoration: none;
  outline-offset: -2px;
}
.rail :deep(.rail-entry:hover) {
  background: var(--surface-hover);
  color: var(--text-1);
}
.rail :deep(.rail-entry[aria-current='page']) {
  background: var(--surface-2);
  box-shadow: inset 0 0 0 1px var(--line);
  color: var(--text-1);
  font-weight: var(--weight-strong);
}
.rail :deep(.rail-name) {
  flex: 1;
  min-width: 0;
  line-height: 1.25;
  overflow-wrap: anywhere;
}
.expanded :deep(.search) {
  margin-block: var(--space-2);
  box-shadow: inset 0 0 0 1px var(--line-strong);
}
.heading {
  display: flex;
  align-items: center;
  justify-content: space-between;
}
b {
  margin-left: var(--space-4);
  color: var(--text-2);
  font-size: var(--text-s);
}
.product {
  color: var(--text-1);
  font-size: var(--text-l);
}
hr {
  margin: 6px var(--space-4);
  border: 0;
  border-top: 1px solid var(--line);
}
.count {
  min-width: 17px;
  padding: 0 4px;
  border-radius: var(--radius-round);
  background: var(--state-lost);
  color: var(--surface-2);
  font-size: var(--text-s);
  font-weight: var(--weight-strong);
  text-align: center;
}
.count.risk {
  background: var(--state-risk-soft);
  color: var(--state-risk);
}
.count::before {
  content: attr(data-text);
}
.rail:not(.expanded) .count {
  position: absolute;
  top: -2px;
  right: -4px;
}
</style>
