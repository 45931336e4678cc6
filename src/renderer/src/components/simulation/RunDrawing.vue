<script setup lang="ts">
/** One frame of a simulation, drawn like a real cluster: summary, members, links and in-flight messages. */
import { computed } from 'vue'
import { derive } from '#core/observe'
import { StateMark } from '../../ui'
import ClusterDrawing from '../../ui/drawing/ClusterDrawing.vue'
import { hueOfKind, MESSAGE_SHAPE, type DrawingLink, type DrawingMessage } from '../../ui/drawing/glyphs'
import { drawingNodes, kindText } from '../../composables/drawing/drawing'
import { useMessageFormatter } from '../../composables/message/useMessageFormatter'
import { cutLinks, processesOf } from '../../composables/simulation/faults'
import type { SimulatorFrame } from '../../composables/simulation/messages'
import { tr } from '../../ui/i18n'

const selected = defineModel<string | null>('selected', { required: true })
const props = defineProps<{ frame: SimulatorFrame; drawsLine?: boolean }>()
const emit = defineEmits<{ split: [groups: readonly (readonly string[])[]] }>()
const formatMessage = useMessageFormatter()

const derivation = computed(() => derive(props.frame.moment, props.frame.moment.atMs))
const ids = computed(() => props.frame.nodes.map((node) => node.id))
const processes = computed(() => processesOf(props.frame.nodes))
const byzantineIds = computed(
  () => new Set(props.frame.nodes.filter((node) => node.isByzantine).map((node) => node.id)),
)
const nodes = computed(() =>
  drawingNodes(derivation.value.topology.nodes, processes.value).map((node) =>
    byzantineIds.value.has(node.id)
      ? {
          ...node,
          roleText: `${node.roleText} · ${tr`Byzantine`}`,
          description: `${node.description}, ${tr`Byzantine`}`,
        }
      : node,
  ),
)
const links = computed((): readonly DrawingLink[] => {
  const cut = cutLinks(
    props.frame.faults.filter((fault) => fault.isInForce).map((fault) => fault.what),
    ids.value,
  )
  return ids.value.flatMap((from) =>
    ids.value
      .filter((to) => to !== from)
      .map((to) => {
        const isCut = cut.has(`${from}>${to}`)
        return {
          from,
          to,
          state: isCut ? ('down' as const) : ('up' as const),
          weight: 1,
          rttText: null,
          faulted: isCut,
          description: tr.context('drawing')`${from} to ${to}`,
        }
      }),
  )
})
const messages = computed((): readonly DrawingMessage[] => {
  const now = props.frame
  return now.messages.map((one) => ({
    key: String(one.id),
    from: one.from,
    to: one.to,
    kind: kindText(one.message),
    lost: one.lost,
    progress: (now.nowMs - one.sentMs) / Math.max(1, one.arrivesMs - one.sentMs),
  }))
})
const summary = computed(() => formatMessage(derivation.value.sentence))
const kinds = computed(() => [...new Set(messages.value.map((message) => message.kind))].sort())
</script>

<template>
  <div class="run-drawing">
    <p class="state"><StateMark bare :state="derivation.state" :size-px="14" aria-hidden="true" /> {{ summary }}</p>
    <div class="members">
      <ClusterDrawing
        :label="tr`Members and in-flight messages`"
        :nodes="nodes"
        :links="links"
        :messages="messages"
        :selected-node="selected"
        :draws-line="drawsLine"
        @select="selected = $event"
        @clear="selected = null"
        @split="emit('split', $event)"
      />
    </div>
    <ul class="kinds" :aria-label="tr`Types of in-flight messages`">
      <li v-for="kind of kinds" :key="kind">
        <svg viewBox="-7 -6 16 12" width="12" height="9" aria-hidden="true">
          <path :d="MESSAGE_SHAPE" :fill="hueOfKind(kind)" /></svg
        >{{ kind }}
      </li>
    </ul>
  </div>
</template>

<style scoped>
.run-drawing {
  display: flex;
  flex-direction: column;
  min-width: 0;
}
.members {
  position: relative;
  flex: 1;
  min-height: 0;
}
.members > svg {
  position: absolute;
}
.state {
  display: flex;
  align-items: center;
  gap: var(--space-2);
  min-height: 40px;
  padding: var(--space-2) var(--space-3) 0;
  font-size: var(--text-s);
}
.kinds {
  display: flex;
  flex-wrap: wrap;
  gap: 0 var(--space-3);
  height: var(--kinds-height, 40px);
  padding: 0 var(--space-3);
  overflow: hidden;
  font-size: var(--text-s);
  color: var(--text-2);
  white-space: nowrap;
}
.kinds li {
  display: inline-flex;
  align-items: center;
  gap: 5px;
}
</style>
