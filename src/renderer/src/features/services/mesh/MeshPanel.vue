<script setup lang="ts">
/** The service mesh: who calls whom, the rules, and the identities. */
import { computed, onScopeDispose, shallowRef } from 'vue'
import { Trash2 } from 'lucide-vue-next'
import type { MeshStatus, RuleChange } from '#contract/mesh'
import { ROUTE_LIMITS } from '#contract/routes'
import type { Failure } from '#core/base'
import type { MeshRule } from '#core/mesh'
import DeclaredBadge from '#renderer/components/config/DeclaredBadge.vue'
import ResourceActions from '#renderer/components/editing/ResourceActions.vue'
import { useAccess, useConsole, useFailureFormatter, useFormat, useToasts } from '#renderer/composables'
import { Badge, Button, ConfirmDialog, DataTable, FailureNotice, IconButton, Panel } from '#renderer/ui'
import { labelIn, tr } from '#renderer/ui/i18n'
import { MESH_ACTION_LABELS, MESH_COLUMN_LABELS, MESH_VERDICT_LABELS } from './labels'
import RuleForm from './RuleForm.vue'

const REFRESH_MS = 2_000
const COUNTS = ['open', 'accepted', 'denied', 'wouldDeny'] as const
const TONES = { allow: 'ok', deny: 'lost', 'would-deny': 'risk' } as const

const props = defineProps<{ atMs: number | null; showsUnused: boolean }>()
const client = useConsole()
const access = useAccess()
const format = useFormat()
const toasts = useToasts()
const describe = useFailureFormatter()
const [status, failure] = [shallowRef<MeshStatus | null>(null), shallowRef<Failure | null>(null)]
const [isAdding, removed] = [shallowRef(false), shallowRef<MeshRule | null>(null)]
const canChange = computed(() => access.canAll('admin') && props.atMs === null)

let timer: ReturnType<typeof setTimeout> | undefined
let isDisposed = false
async function refresh(): Promise<void> {
  const read = await client.call('mesh.status', {})
  failure.value = read.ok ? null : read.error
  status.value = read.ok ? read.value : null
  clearTimeout(timer)
  if (!isDisposed) timer = setTimeout(() => void refresh(), REFRESH_MS)
}
if (access.canAll('read')) void refresh()
onScopeDispose(() => {
  isDisposed = true
  clearTimeout(timer)
})

const column = (id: keyof typeof MESH_COLUMN_LABELS, width?: string) => ({
  id,
  text: labelIn(MESH_COLUMN_LABELS, id),
  ...(width && { width }),
})
const columns = computed(() => ({
  calls: [
    column('from', '20%'),
    column('to', '20%'),
    column('verdict'),
    ...COUNTS.map((id) => ({ ...column(id, '10%'), align: 'end' as const })),
  ],
  rules: [
    column('from', '20%'),
    column('to', '20%'),
    column('action'),
    ...(canChange.value ? [{ ...column('tools', '20%'), align: 'end' as const }] : []),
  ],
  identities: [column('name', '20%'), column('routes'), { ...column('expiry', '25%'), align: 'end' as const }],
}))

function onChanged({ pendingRoutes }: RuleChange): void {
  if (pendingRoutes.length > 0)
    toasts.show(tr`Rules`, tr`These routes do not enforce the rule yet: ${pendingRoutes.join(', ')}`, 'warning')
  void refresh()
}

async function remove({ from, to, audit }: MeshRule): Promise<void> {
  removed.value = null
  const result = await client.call('mesh.removeRule', { from, to, audit }, { timeoutMs: ROUTE_LIMITS.changeTimeoutMs })
  if (result.ok) onChanged(result.value)
  else toasts.fail(tr`Remove the rule from ${from} to ${to}`, result.error)
}
</script>

<template>
  <Panel
    v-if="access.canAll('read') && (showsUnused || failure || status?.identities.length || status?.rules.length)"
    :heading="tr`Mesh`"
    data-testid="mesh"
  >
    <template v-if="canChange" #tools>
      <Button size="s" @press="isAdding = true">{{ tr`Add a rule` }}</Button>
    </template>
    <div class="parts">
      <FailureNotice v-if="failure" :words="describe(failure)" />
      <p v-if="status?.identities.length === 0" class="faint">
        {{
          tr`Routes that have a mesh identity connect to each other over mutual TLS. Rules control which identities may call each other; if no rule applies, all calls are allowed.`
        }}
      </p>
      <p v-else-if="status && atMs !== null" class="faint">
        {{ tr`Current calls and rules are shown. Denied calls appear in the event list.` }}
      </p>
      <section v-if="status?.calls.length">
        <h3>{{ tr`Who calls whom` }}</h3>
        <DataTable
          :rows="status.calls"
          :columns="columns.calls"
          :row-key="({ from, to }) => `${from} ${to}`"
          :label="tr`Who calls whom`"
        >
          <template #cell-from="{ row }">{{ row.from }}</template>
          <template #cell-to="{ row }">{{ row.to }}</template>
          <template #cell-verdict="{ row }"
            ><Badge :tone="TONES[row.verdict]">{{ labelIn(MESH_VERDICT_LABELS, row.verdict) }}</Badge></template
          >
          <template v-for="id of COUNTS" :key="id" #[`cell-${id}`]="{ row }">{{
            row.connections ? format.number(row.connections[id]) : '–'
          }}</template>
        </DataTable>
      </section>
      <section v-if="status?.rules.length">
        <h3>{{ tr`Rules` }}</h3>
        <DataTable
          :rows="status.rules"
          :columns="columns.rules"
          :row-key="({ from, to, audit }) => `${from} ${to} ${audit}`"
          :label="tr`Rules`"
        >
          <template #cell-from="{ row }">{{ row.from }}</template>
          <template #cell-to="{ row }">{{ row.to }}</template>
          <template #cell-action="{ row }">
            {{ labelIn(MESH_ACTION_LABELS, row.action) }}
            <Badge v-if="row.audit">{{ tr`Audit only` }}</Badge>
            <DeclaredBadge v-if="row.isDeclared" />
          </template>
          <template #cell-tools="{ row }">
            <ResourceActions
              v-if="!row.isDeclared"
              kind="mesh-rule"
              :entry="{ name: `${row.from}:${row.to}${row.audit ? ':audit' : ''}` }"
              @changed="refresh"
            />
            <IconButton
              v-if="!row.isDeclared"
              size="s"
              :label="tr`Remove the rule from ${row.from} to ${row.to}`"
              @press="removed = row"
              ><Trash2 :size="14" aria-hidden="true"
            /></IconButton>
          </template>
        </DataTable>
      </section>
      <section v-if="status?.identities.length">
        <h3>{{ tr`Identities` }}</h3>
        <DataTable
          :rows="status.identities"
          :columns="columns.identities"
          :row-key="({ name }) => name"
          :label="tr`Identities`"
        >
          <template #cell-name="{ row }">{{ row.name }}</template>
          <template #cell-routes="{ row }">{{ row.routes.join(', ') }}</template>
          <template #cell-expiry="{ row }">{{
            row.expiresAtMs === null ? '–' : format.when(row.expiresAtMs)
          }}</template>
        </DataTable>
      </section>
    </div>
    <RuleForm v-if="isAdding" @saved="onChanged" @close="isAdding = false" />
    <ConfirmDialog
      v-if="removed"
      open
      :title="tr`Remove the rule from ${removed.from} to ${removed.to}`"
      :description="tr`A less specific rule will then apply. If there is none, the calls will be allowed.`"
      :confirm="tr`Remove`"
      @confirm="remove(removed)"
      @update:open="removed = null"
    />
  </Panel>
</template>

<style scoped>
.parts {
  display: flex;
  flex-direction: column;
  gap: var(--space-4);
}
h3 {
  margin-bottom: var(--space-2);
}
</style>
