<script setup lang="ts">
/**
 * The cluster diagram with a fault injection tool. A link is selected directly or through its two members, which also
 * works with the keyboard.
 */
import { computed, ref, watch } from 'vue'
import { Crosshair, Hourglass, MoveRight, Pause, Scissors, Split, Zap } from 'lucide-vue-next'
import { useKeys, useTime } from '../../composables'
import { actionsFor } from '../../composables/managed/actions'
import type { ManagedClusterHandle } from '../../composables/managed/useManagedCluster'
import { Segmented } from '../../ui'
import ClusterDrawing from '../../ui/drawing/ClusterDrawing.vue'
import type { DrawingLink, DrawingNode } from '../../ui/drawing/glyphs'
import { labelIn, tr } from '../../ui/i18n'
import { LAB_TOOL_HINTS, LAB_TOOL_LABELS } from './labels'
import { linkFaultOf, NO_FAULT } from './model'

const TOOLS = [
  { value: 'aim', icon: Crosshair, keys: 'Escape' },
  { value: 'kill', icon: Zap, keys: 'K' },
  { value: 'pause', icon: Pause, keys: 'P' },
  { value: 'cutBoth', icon: Scissors, keys: 'C' },
  { value: 'cutOne', icon: MoveRight, keys: 'O' },
  { value: 'partition', icon: Split, keys: 'D' },
  { value: 'slow', icon: Hourglass, keys: 'S' },
] as const
type Tool = (typeof TOOLS)[number]['value']
const LINK_FAULTS = {
  cutBoth: { cut: true },
  cutOne: { cut: true, bothWays: false },
  slow: { latencyMs: 200 },
} as const
const isForLinks = (each: Tool): each is keyof typeof LINK_FAULTS => each in LINK_FAULTS

const props = defineProps<{
  sandbox: ManagedClusterHandle
  nodes: readonly DrawingNode[]
  links: readonly DrawingLink[]
  aim: { readonly from: string; readonly to: string } | null
  disabled: boolean
}>()
const emit = defineEmits<{ aim: [from: string, to: string]; split: [groups: readonly (readonly string[])[]] }>()
const time = useTime()
const tool = ref<Tool>('aim')
const selectedId = ref<string | null>(null)
const tools = computed(() => TOOLS.map((each) => ({ ...each, text: labelIn(LAB_TOOL_LABELS, each.value) })))
useKeys(
  () => tr`Tool`,
  () =>
    props.disabled ? [] : tools.value.map(({ value, keys, text }) => ({ keys, text, run: () => (tool.value = value) })),
)
watch(tool, () => (selectedId.value = null))
watch(
  () => props.disabled,
  () => (tool.value = 'aim'),
)

function onLink(from: string, to: string): void {
  selectedId.value = null
  if (isForLinks(tool.value))
    void props.sandbox.addFault(linkFaultOf({ ...NO_FAULT, from, to, ...LINK_FAULTS[tool.value] }))
  else if (tool.value === 'aim' && !props.disabled) emit('aim', from, to)
}
function onMember(id: string): void {
  if (tool.value === 'kill' || tool.value === 'pause') {
    const state = props.sandbox.processes.value.get(id)
    const action = tool.value === 'pause' && state === 'paused' ? 'resume' : tool.value
    if (state && actionsFor(state).includes(action)) void props.sandbox.node(id, action)
  } else if (selectedId.value === id) selectedId.value = null
  else if (selectedId.value !== null && isForLinks(tool.value)) onLink(selectedId.value, id)
  else selectedId.value = id
}
</script>

<template>
  <div class="bar">
    <Segmented
      v-if="time.isLive"
      v-model="tool"
      class="tools"
      :label="tr`Tool`"
      :options="tools"
      :disabled="disabled"
    />
    <p class="faint" aria-live="polite">
      {{
        !time.isLive
          ? tr`You are viewing history. Return to the live view to inject faults.`
          : disabled
            ? tr`Start the cluster first.`
            : selectedId && isForLinks(tool)
              ? tr`Now click the member at the other end of the link from ${selectedId}.`
              : labelIn(LAB_TOOL_HINTS, tool)
      }}
    </p>
  </div>
  <div
    class="stage"
    :class="{ links: isForLinks(tool), members: tool === 'kill' || tool === 'pause' }"
    @keydown.esc.capture="tool = 'aim'"
  >
    <ClusterDrawing
      :label="tr`Diagram`"
      :nodes="nodes"
      :links="links"
      :selected-node="selectedId"
      :selected-link="aim"
      show-rtt
      :draws-line="tool === 'partition'"
      @select="onMember"
      @select-link="onLink"
      @clear="selectedId = null"
      @split="emit('split', $event)"
    />
  </div>
</template>

<style scoped>
.bar {
  display: grid;
  justify-items: start;
  gap: var(--space-1);
  padding: var(--space-2) var(--space-3) 0;
}
.tools {
  flex-wrap: wrap;
}
.stage {
  flex: 1;
  min-height: 150px;
  contain: strict;
}
.stage > * {
  position: absolute;
}
.links :deep(.half),
.members :deep(.node) {
  cursor: crosshair;
}
.stage.links :deep(.half:hover .wire) {
  stroke: var(--state-lost);
}
@media (max-width: 1200px) {
  .tools :deep(svg) {
    display: none;
  }
}
</style>
