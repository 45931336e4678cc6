<script setup lang="ts">
/** The drawing of a cluster, for a page that has room for it. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ClusterInfo } from '../../../../contract/clusters'
import { Panel } from '../../ui'
import ClusterDrawing from '../../ui/drawing/ClusterDrawing.vue'
import { useClusterMoment, useDerivation } from '../moments/moments'
import { drawingLinks, drawingNodes, followsOf } from './drawing'

const props = defineProps<{ cluster: ClusterInfo; heading?: string }>()
defineEmits<{ open: [] }>()
const { t, locale } = useI18n()
const derivation = useDerivation(() => props.cluster.id)
const nodes = computed(() => drawingNodes(derivation.value?.topology.nodes ?? [], new Map(), t))
const links = computed(() => (derivation.value ? drawingLinks(derivation.value, [], t, locale.value).filter(({ state }) => state !== 'unknown') : []))
const { moment } = useClusterMoment(() => props.cluster.id)
const follows = computed(() => (links.value.length === 0 ? followsOf(moment.value?.observations ?? []) : []))
</script>

<template>
  <Panel :heading="heading ?? cluster.name" flush><ClusterDrawing :label="cluster.name" :nodes="nodes" :links="links" :follows="follows" @select="$emit('open')" /></Panel>
</template>
