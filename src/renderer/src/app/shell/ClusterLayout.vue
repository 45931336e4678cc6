<script setup lang="ts">
/** Layout of a cluster's pages: name, summary, tabs and the selected page. */
import { computed } from 'vue'
import { useRouter } from 'vue-router'
import { BellOff, Film, Lock } from 'lucide-vue-next'
import { isRunning } from '#contract/plans'
import {
  useClusterMoment,
  useClusters,
  useDerivation,
  useRanking,
  useSites,
  useHistorySubscription,
  useOperations,
  useTime,
} from '../../composables'
import MaintenanceMark from '../../components/maintenance/MaintenanceMark.vue'
import { useSpanningIncident } from '../../composables/incidents/useSpanningIncident'
import { useTerms } from '../../composables/state/useTerms'
import { stepsDone } from '../../composables/operations/runs'
import DeclaredBadge from '../../components/config/DeclaredBadge.vue'
import GroupScope from '../../components/groups/GroupScope.vue'
import SandboxControls from '../../components/managed/SandboxControls.vue'
import PageLinks from '../../components/navigation/PageLinks.vue'
import OperateMenu from '../../components/operations/OperateMenu.vue'
import SiteBadge from '../../components/sites/SiteBadge.vue'
import SiteLink from '../../components/sites/SiteLink.vue'
import { Badge, Button, EmptyState, Spinner, StaleBadge } from '../../ui'
import { tr, translate } from '../../ui/i18n'
import { CLUSTER_PAGES } from '../pages'
import ClusterState from './ClusterState.vue'
import ErrorBoundary from './ErrorBoundary.vue'
import MemberFilter from './MemberFilter.vue'
import { useClusterTabs } from './useClusterTabs'

const props = defineProps<{ clusterId: string }>()
const STALE_AFTER_MS = 10_000
const router = useRouter()
const clusters = useClusters()
const time = useTime()
const ranking = useRanking()
useHistorySubscription(() => props.clusterId, 'page')
const cluster = computed(() => clusters.byId(props.clusterId))
const sites = useSites()
const site = computed(() => sites.of(props.clusterId))
/** The pages of a site load their data again after each reconnection. */
const connections = computed(() => sites.connectionsOf(props.clusterId))
const isCutOff = computed(() => site.value !== null && site.value.state !== 'connected')
const { engine } = useTerms(() => props.clusterId)
const status = computed(() => ranking.statusOf(props.clusterId))
const { moment, isSuspended } = useClusterMoment(() => props.clusterId)
const isSilenced = computed(() => ranking.of(props.clusterId)?.isSilenced === true)
const lastSeenAtMs = computed(() =>
  Math.max(0, ...(moment.value?.observations.map((observation) => observation.atMs) ?? [])),
)
const stale = computed(
  () =>
    lastSeenAtMs.value > 0 &&
    (!isSuspended.value || isCutOff.value) &&
    time.atMs + (site.value?.server?.clockAheadMs ?? 0) - lastSeenAtMs.value > STALE_AFTER_MS &&
    status.value?.state !== 'stopped' &&
    status.value?.state !== 'behind',
)
const derivation = useDerivation(() => props.clusterId)
const operations = useOperations()
const run = computed(() => operations.of(props.clusterId)[0])
const spanning = useSpanningIncident()
const route = router.currentRoute
const tabs = useClusterTabs(() => props.clusterId)
const tab = computed(() => tabs.value.find(({ isCurrent }) => isCurrent))
const page = computed(() => CLUSTER_PAGES.find(({ name }) => name === route.value.name))
const recordedBeside = computed(() => time.recording?.clusters.filter(({ id }) => id !== props.clusterId) ?? [])
const group = computed({
  get: () => (typeof route.value.query['group'] === 'string' ? route.value.query['group'] : null),
  set: (name) => void router.replace({ query: name === null ? {} : { group: name } }),
})
</script>

<template>
  <EmptyState v-if="!cluster" :title="tr`Cluster not found.`" :text="tr`The cluster may have been removed.`">
    <Button variant="primary" @press="router.push('/')">{{ tr`Go to the overview` }}</Button>
  </EmptyState>
  <div v-else :key="connections" class="frame">
    <header v-if="!spanning" class="head">
      <div class="title">
        <h1>{{ cluster.name }}</h1>
        <Badge v-if="cluster.recording" tone="accent"><Film :size="11" aria-hidden="true" />{{ tr`Recording` }}</Badge>
        <SiteBadge v-if="site" :site="site" />
        <span class="faint">{{ engine }}</span>
        <span v-if="derivation?.shards" class="faint">{{
          derivation.shards.groups.length === 1
            ? tr`1 group on ${derivation.topology.nodes.length} nodes`
            : tr`${derivation.shards.groups.length} groups on ${derivation.topology.nodes.length} nodes`
        }}</span>
        <Badge v-if="cluster.isSandbox" tone="accent">{{ tr`Sandbox` }}</Badge>
        <Badge v-if="cluster.critical"><Lock :size="11" aria-hidden="true" />{{ tr`Protected` }}</Badge>
        <MaintenanceMark :cluster-id="clusterId" />
        <Badge v-if="isSilenced"><BellOff :size="11" aria-hidden="true" />{{ tr`Silenced` }}</Badge>
        <DeclaredBadge v-if="cluster.isDeclared" />
        <StaleBadge v-if="stale" :at-ms="lastSeenAtMs" :now-ms="time.viewMs" />
        <div class="menus">
          <SandboxControls v-if="cluster.isSandbox && !cluster.critical" :cluster-id="clusterId" />
          <SiteLink v-if="site" :site="site" :cluster-id="clusterId" />
          <Button v-if="run && isRunning(run)" size="s" variant="quiet" @press="operations.show(run)">
            <template #icon><Spinner /></template>
            {{ tr`${translate(run.plan.title)}: ${stepsDone(run)} of ${run.steps.length} steps` }}
          </Button>
          <RouterLink
            v-for="{ id, name } of recordedBeside"
            :key="id"
            class="q-link"
            :to="{ name: 'topology', params: { clusterId: id } }"
            >{{ name }}</RouterLink
          >
          <OperateMenu v-if="!cluster.recording" :cluster-id="clusterId" />
        </div>
      </div>
      <ClusterState :key="clusterId" :cluster="cluster" />
      <PageLinks variant="tabs" :label="tr`Cluster pages`" :links="tabs" />
    </header>
    <div v-if="tab && tab.views.length > 1 && tab.views.some(({ isCurrent }) => isCurrent)" class="q-row subviews">
      <PageLinks variant="views" :label="tr`Views of ${tab.text}`" :links="tab.views" />
      <MemberFilter v-if="page?.hasMemberFilter" :cluster-id="clusterId" />
    </div>
    <div class="content">
      <EmptyState
        v-if="isCutOff && !moment"
        :title="tr`Details require a connection to the site`"
        :text="
          tr`If the site’s server is running, it is still polling and alerting. Its incidents will appear here once it is connected.`
        "
      />
      <EmptyState
        v-else-if="cluster.recording && !page?.isRecorded"
        :title="tr`This page is not available in a recording`"
      />
      <GroupScope
        v-else
        v-slot="{ groupId }"
        v-model="group"
        :cluster-id="clusterId"
        :is-of-one-group="page?.isGroupScoped === true"
        :has-charts="route.name === 'replication'"
        @list="router.push({ name: 'groups', params: { clusterId } })"
      >
        <ErrorBoundary><RouterView :key="groupId ?? ''" /></ErrorBoundary>
      </GroupScope>
    </div>
  </div>
</template>

<style scoped>
.frame {
  display: flex;
  flex-direction: column;
  min-height: 100%;
  height: 100%;
}
.head {
  flex: none;
  padding: var(--space-3) var(--space-4) 0;
  border-bottom: 1px solid var(--line);
  background: var(--surface-2);
}
.title {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 2px var(--space-2);
}
.menus {
  display: flex;
  align-items: center;
  gap: var(--space-1);
  margin-left: auto;
}
h1 {
  font-size: var(--figure-m);
  min-width: 0;
  overflow-wrap: anywhere;
}
.tabs {
  margin: var(--space-2) 0 0 calc(-1 * var(--space-2));
}
.subviews {
  flex: none;
  justify-content: space-between;
  padding: 6px var(--space-4);
  border-bottom: 1px solid var(--line);
}
.content {
  flex: 1;
  min-height: 0;
  overflow: auto;
}
@media (max-height: 560px) {
  .frame {
    height: auto;
  }
  .content {
    overflow: visible;
  }
}
</style>
