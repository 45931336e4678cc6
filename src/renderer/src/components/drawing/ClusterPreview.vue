<script setup lang="ts">
/** Panel with a cluster's topology, for pages that have space for it. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ClusterInfo } from '../../../../contract/clusters'
import { Panel } from '../../ui'
import ClusterCanvas from '../../ui/drawing/ClusterCanvas.vue'
import ClusterDrawing from '../../ui/drawing/ClusterDrawing.vue'
import { useClusterMoment, useDerivation, useHistorySubscription } from '../../composables/moments/moments'
import { replicationEdgesOf } from '../../composables/drawing/drawing'
import { useDrawing } from '../../composables/drawing/useDrawing'

const props = defineProps<{ cluster: ClusterInfo; heading?: string }>()
defineEmits<{ open: [] }>()
useHistorySubscription(() => props.cluster.id, 'page')
const { kind, nodes, wires, links: all } = useDrawing(() => props.cluster.id)
const links = computed(() => all.value.filter(({ state }) => state !== 'unknown'))
const { moment } = useClusterMoment(() => props.cluster.id)
const follows = computed(() => (links.value.length === 0 ? replicationEdgesOf(moment.value?.observations ?? []) : []))
const { t } = useI18n()
const derivation = useDerivation(() => props.cluster.id)
const note = computed(() => (derivation.value?.shards ? t('shards.rolesInBrief') : ''))
</script>

<template>
  <Panel :heading="heading ?? cluster.name" :note="note" flush>
    <ClusterDrawing
      v-if="kind === 'svg'"
      :label="cluster.name"
      :nodes="nodes"
      :links="links"
      :follows="follows"
      @select="$emit('open')"
    />
    <ClusterCanvas v-else :label="cluster.name" :nodes="nodes" :links="wires" @select="$emit('open')" />
  </Panel>
</template>
