<script setup lang="ts">
/** The members that Quorate stopped, by whom, and the way back. Those of one maintenance stand together. */
import { computed } from 'vue'
import type { TopologyNode } from '#core/observe'
import { useFormat, useTime } from '../../composables'
import { Panel } from '../../ui'
import { tr } from '../../ui/i18n'
import RestoreButton from './RestoreButton.vue'

const props = defineProps<{ clusterId: string; nodes: readonly TopologyNode[] }>()
const [format, time] = [useFormat(), useTime()]
const stops = computed(() =>
  [...Map.groupBy(props.nodes, ({ id, plannedStop }) => plannedStop?.maintenanceOf ?? id).values()].flatMap((own) => {
    const [node] = own
    const names = own.map(({ name }) => name).join(tr.context('state')`, `)
    return node?.plannedStop ? [{ node, names, ...node.plannedStop }] : []
  }),
)
</script>

<template>
  <Panel
    v-for="{ node, names, by, sinceMs, untilMs, maintenanceOf } of stops"
    :key="node.id"
    :heading="names"
    :note="tr`since ${format.when(sinceMs)}`"
  >
    <div class="q-stack">
      <p>
        {{ maintenanceOf ? tr`Stopped for maintenance of ${maintenanceOf ?? ''} by ${by}` : tr`Stopped by ${by}` }}
      </p>
      <p v-if="untilMs">{{ tr`Due back: ${format.when(untilMs)}` }}</p>
      <RestoreButton v-if="time.isLive" :cluster-id="clusterId" :node="node" />
    </div>
  </Panel>
</template>
