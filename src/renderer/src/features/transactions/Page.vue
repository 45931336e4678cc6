<script setup lang="ts">
/** In-doubt transactions and sagas at the selected time. */
import { computed, ref } from 'vue'
import { useClusters, useDerivation, useTime } from '../../composables'
import { useManagedCluster } from '../../composables/managed/useManagedCluster'
import StoppedGroups from '../../components/shards/StoppedGroups.vue'
import { EmptyState, LoadingState, Notice, StaleBadge } from '../../ui'
import { tr } from '../../ui/i18n'
import InDoubt from './InDoubt.vue'
import RunPanel from './RunPanel.vue'
import Sagas from './Sagas.vue'

const props = defineProps<{ clusterId: string }>()
const [clusters, time] = [useClusters(), useTime()]
const derivation = useDerivation(() => props.clusterId)
const managed = useManagedCluster(props.clusterId)
const name = computed(() => clusters.byId(props.clusterId)?.name ?? '')
const shards = computed(() => derivation.value?.shards)
const isCurrent = computed(() => shards.value?.isStale === false && derivation.value?.state !== 'behind')
const sagaId = ref<string | null>(null)
</script>

<template>
  <LoadingState v-if="!derivation" class="page" />
  <EmptyState
    v-else-if="!shards"
    :title="tr`No slot table is available at this time`"
    :text="tr`Only a cluster created with shards has a slot table, and at least one member must be responding.`"
  />
  <div v-else class="page">
    <StoppedGroups class="wide" :shards="shards" :sandbox="managed" />
    <p v-if="!isCurrent" class="wide"><StaleBadge :at-ms="shards.atMs" :now-ms="time.viewMs" /></p>
    <div class="q-stack">
      <InDoubt :shards="shards" :name="name" :is-heard="isCurrent" />
      <Notice v-if="shards.table.commit === 'three-phase'" severity="warning">{{
        tr.context(
          'shards',
        )`Three-phase commit is for learning only. During a partition, one group may commit a transaction that another aborts.`
      }}</Notice>
      <RunPanel
        :cluster-id="clusterId"
        :name="name"
        :disabled="!managed.canAct.value || managed.state.value?.phase !== 'running'"
        @saga="sagaId = $event"
      />
    </div>
    <Sagas v-model="sagaId" :sagas="shards.sagas" :left-out="shards.sagasLeftOut" :is-heard="isCurrent" />
  </div>
</template>

<style scoped>
.page {
  display: grid;
  grid-template-columns: minmax(0, 3fr) minmax(0, 2fr);
  gap: var(--space-3);
  align-items: start;
  padding: var(--space-3) var(--space-4) var(--space-4);
}
.wide {
  grid-column: 1 / -1;
}
@media (max-width: 960px) {
  .page {
    grid-template-columns: minmax(0, 1fr);
  }
}
</style>
