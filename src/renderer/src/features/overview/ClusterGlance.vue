<script setup lang="ts">
/** The drawing of a cluster, for an overview that has room for it. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ClusterInfo } from '../../../../contract/clusters'
import { useClusterMoment, useDerivation } from '../../composables'
import { drawingLinks, drawingNodes, followsOf } from '../../composables/drawing/drawing'
import { Panel } from '../../ui'
import ClusterDrawing from '../../ui/drawing/ClusterDrawing.vue'

const props = defineProps<{ cluster: ClusterInfo }>()
defineEmits<{ open: [] }>()
const { t, locale } = useI18n()
const derivation = useDerivation(() => props.cluster.id)
const nodes = computed(() => drawingNodes(derivation.value?.topology.nodes ?? [], new Map(), t))
const links = computed(() => (derivation.value ? drawingLinks(derivation.value, [], t, locale.value).filter(({ state }) => state !== 'unknown') : []))
const { moment } = useClusterMoment(() => props.cluster.id)
const follows = computed(() => (links.value.length === 0 ? followsOf(moment.value?.observations ?? []) : []))
</script>

<template>
  <Panel :heading="cluster.name" flush><ClusterDrawing :label="cluster.name" :nodes="nodes" :links="links" :follows="follows" @select="$emit('open')" /></Panel>
</template>
