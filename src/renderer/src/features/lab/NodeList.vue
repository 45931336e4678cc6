<script setup lang="ts">
/** Lists the cluster's processes and the actions available for each. */
import { useI18n } from 'vue-i18n'
import { Users } from 'lucide-vue-next'
import type { ManagedNode } from '#contract/managed'
import { textOf } from '#core/base'
import { actionsFor, isDestructive, type NodeAction } from '../../composables/managed/actions'
import type { MemberAction } from '../../composables/managed/membership'
import { Badge, Button, CopyButton, DropdownMenu } from '../../ui'
import type { DrawingNode } from '../../ui/drawing/glyphs'
import GlyphShape from '../../ui/drawing/GlyphShape.vue'
import { useTranslation } from '../../composables'

const props = defineProps<{
  nodes: readonly ManagedNode[]
  drawn: readonly DrawingNode[]
  busy: ReadonlySet<string>
  disabled: boolean
  liars: ReadonlySet<string>
  memberActions: (nodeId: string) => readonly MemberAction[]
}>()
const emit = defineEmits<{
  act: [nodeId: string, action: NodeAction]
  member: [nodeId: string, action: MemberAction]
}>()
const { t } = useI18n()
const translate = useTranslation()
/** Columns that yield to the actions when there is no room for both. */
const OPTIONAL_COLUMNS = new Set(['pid', 'port', 'folder', 'restarts'])
const drawnOf = (id: string): DrawingNode | undefined => props.drawn.find((one) => one.id === id)
</script>

<template>
  <div class="scroll">
    <table>
      <caption class="visually-hidden">
        {{ t('lab.nodes.caption') }}
      </caption>
      <thead>
        <tr>
          <th
            v-for="column of ['node', 'state', 'pid', 'port', 'folder', 'restarts', 'actions']"
            :key="column"
            :class="{ minor: OPTIONAL_COLUMNS.has(column) }"
            scope="col"
          >
            {{ t(`lab.nodes.${column}`) }}
          </th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="node of nodes" :key="node.nodeId">
          <th scope="row">
            <span class="who">
              <svg width="18" height="18" viewBox="-30 -30 60 60" aria-hidden="true">
                <GlyphShape :glyph="drawnOf(node.nodeId)?.glyph ?? 'unknown'" />
              </svg>
              {{ drawnOf(node.nodeId)?.name ?? node.nodeId }}<small>{{ drawnOf(node.nodeId)?.roleText }}</small
              ><Badge v-if="liars.has(node.nodeId)" tone="lost" outline>{{ t('lab.nodes.lies') }}</Badge>
            </span>
          </th>
          <td :class="node.state" :title="node.reason">
            {{ t(`lab.states.${node.state}`)
            }}<small v-if="node.reason" class="reason">{{ translate(textOf(node, 'reason')) }}</small>
          </td>
          <td class="mono minor">{{ node.pid ?? '–' }}</td>
          <td class="mono minor" :title="`${node.address}:${node.port}`">
            {{ node.host === undefined ? node.port : `${node.host}:${node.port}`
            }}<CopyButton
              bare
              :text="`${node.address}:${node.port}`"
              :label="t('member.copy', { what: `${node.address}:${node.port}` })"
            />
          </td>
          <td class="minor">
            <CopyButton bare :text="node.directory" :label="t('member.copy', { what: node.directory })" />
          </td>
          <td class="minor">{{ node.restarts }}</td>
          <td>
            <span class="actions" role="group" :aria-label="t('sandbox.actions.label', { name: node.nodeId })">
              <Button
                v-for="action of actionsFor(node.state)"
                :key="action"
                size="s"
                :variant="isDestructive(action) ? 'danger' : 'default'"
                :disabled="disabled"
                :busy="busy.has(node.nodeId)"
                @press="emit('act', node.nodeId, action)"
                >{{ t(`sandbox.actions.${action}`) }}</Button
              >
              <Button
                v-if="memberActions(node.nodeId).includes('rebuild')"
                size="s"
                variant="primary"
                :disabled="disabled"
                @press="emit('member', node.nodeId, 'rebuild')"
                >{{ t('lab.members.rebuild') }}</Button
              >
              <DropdownMenu
                v-if="memberActions(node.nodeId).length"
                :entries="
                  memberActions(node.nodeId).map((action) => ({
                    id: action,
                    text: t(`lab.members.${action}`),
                    danger: action === 'remove',
                    disabled,
                  }))
                "
                @choose="emit('member', node.nodeId, $event as MemberAction)"
              >
                <template #trigger
                  ><button
                    type="button"
                    class="menu"
                    :disabled="disabled"
                    :aria-label="t('lab.members.menu', { name: node.nodeId })"
                    :title="t('lab.members.menu', { name: node.nodeId })"
                  >
                    <Users :size="14" aria-hidden="true" /></button
                ></template>
              </DropdownMenu>
            </span>
          </td>
        </tr>
      </tbody>
    </table>
  </div>
</template>

<style scoped>
.scroll {
  overflow-x: auto;
}
table {
  width: 100%;
  font-variant-numeric: tabular-nums;
}
th,
td {
  padding: 6px var(--space-3) 6px 0;
  border-bottom: 1px solid var(--line);
  text-align: left;
  white-space: nowrap;
}
th:first-child {
  padding-left: var(--space-3);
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
.menu {
  display: grid;
  place-items: center;
  width: var(--control-s);
  height: var(--control-s);
  padding: 0;
  border: 1px solid var(--line-control);
  border-radius: var(--radius-m);
  background: transparent;
  color: var(--text-2);
}
@media (max-width: 640px) {
  .minor {
    display: none;
  }
  .reason {
    max-width: 90px;
  }
  .actions {
    flex-wrap: wrap;
  }
}
.menu:hover:not(:disabled),
.menu[data-state='open'] {
  background: var(--surface-hover);
  color: var(--text-1);
}
</style>
