<script setup lang="ts">
/** The cluster of a run on real processes, displayed like any other cluster. */
import { computed } from 'vue'
import type { ClusterMoment } from '#core/observation'
import { derive, NO_LEADER } from '#core/observe'
import { useMessageFormatter } from '../../composables'
import MatrixTable from '../../components/consensus/MatrixTable.vue'
import { drawingLinks, drawingNodes } from '../../composables/drawing/drawing'
import { StateMark } from '../../ui'
import ClusterDrawing from '../../ui/drawing/ClusterDrawing.vue'
import { locale, tr } from '../../ui/i18n'

const props = defineProps<{ moment: ClusterMoment }>()
const formatMessage = useMessageFormatter()
const derivation = computed(() => derive(props.moment, props.moment.atMs))
const nodes = computed(() => drawingNodes(derivation.value.topology.nodes, new Map()))
const links = computed(() => drawingLinks(derivation.value, [], locale.value))
</script>

<template>
  <div class="live">
    <p><StateMark bare :state="derivation.state" aria-hidden="true" />{{ formatMessage(derivation.sentence) }}</p>
    <div class="members">
      <ClusterDrawing :label="tr`Members and in-flight messages`" :nodes="nodes" :links="links" show-rtt />
    </div>
    <MatrixTable
      :matrix="derivation.matrix"
      :members="derivation.topology.nodes"
      :now-ms="moment.atMs"
      :no-leader="NO_LEADER"
    />
  </div>
</template>

<style scoped>
.live {
  display: flex;
  flex-direction: column;
  height: 100%;
  overflow: auto;
}
.live > * {
  flex: none;
}
p {
  display: flex;
  align-items: center;
  gap: var(--space-2);
  min-height: 48px;
  padding: var(--space-1) var(--space-3);
}
.live > .members {
  position: relative;
  flex: 1;
  min-height: 240px;
}
.members > svg {
  position: absolute;
}
</style>
