<script setup lang="ts">
/** Lists the cluster's processes and the actions available for each. */
import { computed } from 'vue'
import type { ManagedNode } from '#contract/managed'
import { textOf } from '#core/base'
import { MEMBER_ACTION_LABELS } from '../../composables/labels/managed'
import { actionsFor, isDestructive, type NodeAction } from '../../composables/managed/actions'
import { Badge, Button, CopyButton, DataTable, type Column } from '../../ui'
import type { DrawingNode } from '../../ui/drawing/glyphs'
import GlyphShape from '../../ui/drawing/GlyphShape.vue'
import { labelIn, tr, translate } from '../../ui/i18n'
import { LAB_STATE_LABELS } from './labels'

const props = defineProps<{
  nodes: readonly ManagedNode[]
  drawn: readonly DrawingNode[]
  busy: ReadonlySet<string>
  disabled: boolean
  liars: ReadonlySet<string>
}>()
const emit = defineEmits<{ act: [nodeId: string, action: NodeAction] }>()
const drawnOf = (id: string): DrawingNode | undefined => props.drawn.find((one) => one.id === id)
const columns = computed((): Column<ManagedNode>[] => [
  { id: 'node', text: tr`Node`, isHeader: true },
  { id: 'state', text: tr`State` },
  { id: 'pid', text: tr`PID`, minor: true, mono: true, value: (node) => node.pid },
  { id: 'port', text: tr`Port`, minor: true, mono: true },
  { id: 'folder', text: tr`Directory`, minor: true },
  { id: 'restarts', text: tr`Restarts`, minor: true, value: (node) => node.restarts },
  { id: 'actions', text: tr.context('lab')`Actions` },
])
</script>

<template>
  <DataTable
    class="nodes"
    :label="tr`Cluster processes`"
    :rows="nodes"
    :columns="columns"
    :row-key="(row) => row.nodeId"
  >
    <template #cell-node="{ row: node }">
      <span class="who">
        <svg width="18" height="18" viewBox="-30 -30 60 60" aria-hidden="true">
          <GlyphShape :glyph="drawnOf(node.nodeId)?.glyph ?? 'unknown'" />
        </svg>
        {{ drawnOf(node.nodeId)?.name ?? node.nodeId }}<small>{{ drawnOf(node.nodeId)?.roleText }}</small
        ><Badge v-if="liars.has(node.nodeId)" tone="lost" outline>{{ tr`Byzantine` }}</Badge>
      </span>
    </template>
    <template #cell-state="{ row: node }">
      <span :class="node.state" :title="node.reason"
        >{{ labelIn(LAB_STATE_LABELS, node.state)
        }}<small v-if="node.reason" class="reason">{{ translate(textOf(node, 'reason')) }}</small></span
      >
    </template>
    <template #cell-port="{ row: node }">
      {{ node.host === undefined ? node.port : `${node.host}:${node.port}`
      }}<CopyButton bare :text="`${node.address}:${node.port}`" :label="tr`Copy: ${`${node.address}:${node.port}`}`" />
    </template>
    <template #cell-folder="{ row: node }">
      <CopyButton bare :text="node.directory" :label="tr`Copy: ${node.directory}`" />
    </template>
    <template #cell-actions="{ row: node }">
      <span class="actions" role="group" :aria-label="tr`Actions for ${node.nodeId}`">
        <Button
          v-for="action of actionsFor(node.state)"
          :key="action"
          size="s"
          :variant="isDestructive(action) ? 'danger' : 'default'"
          :disabled="disabled"
          :busy="busy.has(node.nodeId)"
          @press="emit('act', node.nodeId, action)"
          >{{ labelIn(MEMBER_ACTION_LABELS, action) }}</Button
        >
      </span>
    </template>
  </DataTable>
</template>

<style scoped>
.nodes {
  white-space: nowrap;
}
.who {
  display: inline-flex;
  align-items: center;
  gap: var(--space-2);
  vertical-align: middle;
}
.who small {
  line-height: inherit;
}
.reason {
  display: -webkit-box;
  -webkit-box-orient: vertical;
  -webkit-line-clamp: 2;
  max-width: 260px;
  overflow: hidden;
  white-space: normal;
}
.running {
  color: var(--state-ok);
}
.failed,
.killed,
.damaged {
  color: var(--state-lost);
}
.paused,
.starting {
  color: var(--state-risk);
}
.actions {
  display: flex;
  align-items: center;
  gap: var(--space-1);
}
@media (max-width: 640px) {
  .reason {
    max-width: 90px;
  }
  .actions {
    flex-wrap: wrap;
  }
}
</style>
