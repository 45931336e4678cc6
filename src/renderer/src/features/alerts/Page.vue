<script setup lang="ts">
/** The alerts of one cluster, as they stand at the moment of the time bar. */
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { BellOff, CheckCheck } from 'lucide-vue-next'
import { CONSOLE } from '../../../../core/observe'
import type { AlertState } from '../../../../contract/health'
import { useClusters, useDerivation, useFailure, useTime } from '../../composables'
import type { Asking } from '../../composables/sandbox/membership'
import MemberDialog from '../../composables/sandbox/MemberDialog.vue'
import { useSandbox } from '../../composables/sandbox/useSandbox'
import { EmptyState, FailureNotice, LoadingState, Tabs } from '../../ui'
import AlertCard from './AlertCard.vue'
import RuleTable from './RuleTable.vue'
import { useClusterAlerts } from './useClusterAlerts'

const props = defineProps<{ clusterId: string }>()
const { t } = useI18n()
const tellFailure = useFailure()
const time = useTime()
const derivation = useDerivation(() => props.clusterId)
const alerts = useClusterAlerts(props.clusterId)
const sandbox = useSandbox(props.clusterId)
const clusters = useClusters()
const info = computed(() => clusters.byId(props.clusterId))
const asking = ref<Asking | null>(null)
const tab = ref('firing')
// What was resolved is a list of the present; the past has no such tab.
watch(() => time.isLive, (live) => { if (!live && tab.value === 'history') tab.value = 'firing' })

const nameOf = (id: string): string => (id === CONSOLE ? t('alerts.console') : nodeName(id))
const nodeName = (id: string): string => derivation.value?.topology.nodes.find((node) => node.id === id)?.name ?? id
const lists = computed(() => alerts.lists.value)
const tabs = computed(() => [
  { id: 'firing', text: t('alerts.tabs.firing'), count: lists.value?.firing.length ?? 0 },
  { id: 'pending', text: t('alerts.tabs.pending'), count: lists.value?.pending.length ?? 0 },
  { id: 'silenced', text: t('alerts.tabs.silenced'), count: lists.value?.silenced.length ?? 0 },
  ...(time.isLive ? [{ id: 'history', text: t('alerts.tabs.history') }] : []),
  { id: 'rules', text: t('alerts.tabs.rules') },
])
const shown = computed<readonly { readonly id: string; readonly alerts: readonly AlertState[] }[]>(() => [
  { id: 'firing', alerts: lists.value?.firing ?? [] },
  { id: 'pending', alerts: lists.value?.pending ?? [] },
  { id: 'silenced', alerts: lists.value?.silenced ?? [] },
  { id: 'history', alerts: lists.value?.resolved ?? [] },
])
</script>

<template>
  <div class="page">
    <FailureNotice v-if="alerts.failure.value" :words="tellFailure(alerts.failure.value)" :title="t('alerts.unavailable')" />
    <Tabs v-model="tab" :label="t('alerts.title')" :tabs="tabs">
      <template v-for="list of shown" :key="list.id" #[list.id]>
        <LoadingState v-if="lists === null && !alerts.failure.value" class="list" />
        <EmptyState v-else-if="list.alerts.length === 0" :icon="list.id === 'silenced' ? BellOff : CheckCheck" :title="t(`alerts.empty.${list.id}`)" :text="t(`alerts.emptyHint.${list.id}`)" />
        <div v-else class="list">
          <AlertCard
            v-for="alert of list.alerts" :key="alert.id" :alert="alert" :now-ms="time.atMs" :view-ms="time.viewMs" :name-of="nameOf" :busy="alerts.busy.value === alert.id"
            @acknowledge="alerts.acknowledge(alert.id, $event)" @open="time.goTo"
            @refill="(nodeId) => (asking = { kind: 'refill', nodeId })"
          />
        </div>
      </template>
      <template #rules>
        <div class="list">
          <RuleTable :cluster-id="clusterId" />
        </div>
      </template>
    </Tabs>
    <MemberDialog v-model="asking" :sandbox="sandbox" :cluster="info?.name ?? ''" :critical="info?.critical ?? false" :members="derivation?.topology.nodes ?? []" />
  </div>
</template>

<style scoped>
.page { padding: var(--space-2) var(--space-4) var(--space-4); }
.list { display: flex; flex-direction: column; gap: var(--space-2); padding-top: var(--space-3); }
</style>
