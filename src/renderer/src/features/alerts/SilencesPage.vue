<script setup lang="ts">
/** The silences and maintenance windows of a cluster, or of all. */
import { computed, ref } from 'vue'
import { useAccess, useClusters, useQueryValue, useTime } from '../../composables'
import { Button } from '../../ui'
import { tr } from '../../ui/i18n'
import ClusterFilter from './ClusterFilter.vue'
import SilenceForm from './SilenceForm.vue'
import SilenceList from './SilenceList.vue'

const [access, clusters, time] = [useAccess(), useClusters(), useTime()]
const cluster = useQueryValue('cluster')
const preselected = computed(
  () => clusters.list?.find(({ id }) => id === (cluster.value || id) && access.can('operate', id))?.id,
)
const form = ref<'now' | 'planned' | null>(null)
</script>

<template>
  <div class="q-page narrow">
    <SilenceForm
      v-if="form && preselected && time.isLive"
      :key="form + cluster"
      :cluster-id="preselected"
      :planned="form === 'planned'"
      @close="form = null"
    />
    <SilenceList :cluster-id="cluster || undefined" with-past>
      <ClusterFilter v-model="cluster" />
      <template v-if="preselected && time.isLive">
        <Button size="s" @press="form = 'planned'">{{ tr`Schedule maintenance…` }}</Button>
        <Button size="s" variant="primary" @press="form = 'now'">{{ tr`New silence…` }}</Button>
      </template>
    </SilenceList>
  </div>
</template>
