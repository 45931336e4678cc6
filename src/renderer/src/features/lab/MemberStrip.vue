<script setup lang="ts">
/**
 * The members below the diagram, each with its two most common actions. A past moment has no processes and no buttons.
 */
import { computed } from 'vue'
import type { ManagedNode } from '#contract/managed'
import { MEMBER_ACTION_LABELS } from '../../composables/labels/managed'
import { actionsFor, isDestructive, type NodeAction } from '../../composables/managed/actions'
import type { ManagedClusterHandle } from '../../composables/managed/useManagedCluster'
import { Button } from '../../ui'
import type { DrawingNode } from '../../ui/drawing/glyphs'
import GlyphShape from '../../ui/drawing/GlyphShape.vue'
import { labelIn, tr } from '../../ui/i18n'

const props = defineProps<{ sandbox: ManagedClusterHandle; nodes: readonly DrawingNode[] }>()
const QUICK_ACTIONS: readonly NodeAction[] = ['kill', 'start', 'pause', 'resume']
const quickActionsFor = ({ state }: ManagedNode): readonly NodeAction[] =>
  QUICK_ACTIONS.filter((action) => actionsFor(state).includes(action))
const cells = computed(() =>
  props.nodes.map((node) => ({
    node,
    process: props.sandbox.canAct.value
      ? props.sandbox.state.value?.nodes.find(({ nodeId }) => nodeId === node.id)
      : undefined,
  })),
)
</script>

<template>
  <ul class="strip" :aria-label="tr`Members`">
    <li v-for="{ node, process } of cells" :key="node.id">
      <p class="who" :title="node.roleText">
        <svg width="15" height="15" viewBox="-30 -30 60 60" aria-hidden="true"><GlyphShape :glyph="node.glyph" /></svg
        ><b>{{ node.name }}</b><span>{{ node.roleText }}</span>
      </p>
      <template v-if="process">
        <small :title="process.reason">{{ process.pid === null ? tr`no pid` : tr`pid ${process.pid}` }}</small>
        <div class="actions" role="group" :aria-label="tr`Actions for ${node.id}`">
          <!-- Keyed by position, so that the focus stays when Kill becomes Start. -->
          <Button
            v-for="(action, at) of quickActionsFor(process)"
            :key="at"
            size="s"
            :variant="isDestructive(action) ? 'danger' : 'default'"
            :busy="sandbox.busy.value.has(node.id)"
            :disabled="sandbox.state.value?.phase === 'stopped'"
            @press="sandbox.node(node.id, action)"
          >
            {{ labelIn(MEMBER_ACTION_LABELS, action) }}
          </Button>
        </div>
      </template>
    </li>
  </ul>
</template>

<style scoped>
.strip {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(104px, 1fr));
  margin-right: -1px;
}
li {
  padding: var(--space-2) 0 var(--space-2) var(--space-2);
  border: solid var(--line);
  border-width: 1px 1px 0 0;
}
.who {
  display: flex;
  align-items: center;
  gap: 5px;
  white-space: nowrap;
}
.who b {
  font-weight: var(--weight-strong);
}
.who span {
  overflow: hidden;
  text-overflow: ellipsis;
  color: var(--text-2);
}
.actions {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-1);
  margin-top: var(--space-1);
}
</style>
