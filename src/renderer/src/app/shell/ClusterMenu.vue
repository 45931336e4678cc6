<script setup lang="ts">
/**
 * Menu of cluster-wide actions. Destructive actions need confirmation; for a critical cluster the user must type its
 * name.
 */
import { computed, defineAsyncComponent, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { EllipsisVertical } from 'lucide-vue-next'
import type { ClusterInfo } from '../../../../contract/clusters'
import type { Result } from '../../../../core/base'
import {
  useAccess,
  failureTextWithDetail,
  useCommands,
  useConsole,
  useEngines,
  useFailureFormatter,
  useToasts,
} from '../../composables'
import { usePrometheusSources } from '../../composables/charts/prometheus-sources'
import AddEndpointDialog from '../../components/engines/AddEndpointDialog.vue'
import { Button, Checkbox, ConfirmDialog, Dialog, DropdownMenu, Field, TextInput, type MenuEntry } from '../../ui'
import CanaryDialog from './CanaryDialog.vue'
import DependencyDialog from './DependencyDialog.vue'
import PrometheusDialog from './PrometheusDialog.vue'

const ResourceDialog = defineAsyncComponent(() => import('../../components/editing/ResourceDialog.vue'))
const props = defineProps<{ cluster: ClusterInfo }>()
const NAME_MAX = 60
const access = useAccess()
const { t } = useI18n()
const router = useRouter()
const client = useConsole()
const toasts = useToasts()
const formatFailure = useFailureFormatter()
const activeDialog = ref<
  'edit' | 'rename' | 'group' | 'address' | 'delete' | 'detach' | 'stop' | 'prometheus' | 'canary' | 'depends' | null
>(null)
const engines = useEngines()
const engine = computed(() => engines.value.find(({ id }) => id === props.cluster.kind))
const sources = usePrometheusSources()
const newName = ref('')
const deleteHistory = ref(false)
const busy = ref(false)
const error = ref<string | null>(null)
const isManaged = computed(() => props.cluster.isManaged)
/** These change the cluster's name or addresses, which the limits of other users rest on. */
const CONSOLE_WIDE = ['rename', 'prometheus', 'credentials', 'address']
const isAllowed = ({ id }: MenuEntry): boolean =>
  access.can(id === 'start' || id === 'stop' ? 'operate' : 'admin', props.cluster.id) &&
  (!CONSOLE_WIDE.includes(id) || access.canAll('admin'))
const allEntries = computed<MenuEntry[]>(() => [
  ...(props.cluster.site === undefined ? [{ id: 'edit', text: `${t('resources.edit')}…` }] : []),
  { id: 'rename', text: t('shell.menu.rename') },
  { id: 'group', text: t('overview.group.menu') },
  { id: 'mark', text: props.cluster.critical ? t('shell.menu.unmarkCritical') : t('shell.menu.markCritical') },
  ...(sources.engines.includes(props.cluster.kind) ? [{ id: 'prometheus', text: t('prometheus.menu') }] : []),
  ...(isManaged.value
    ? [
        {
          id: props.cluster.paused ? 'start' : 'stop',
          text: props.cluster.paused ? t('shell.menu.start') : t('shell.menu.stop'),
          separatorBefore: true,
        },
        { id: 'delete', text: t('shell.menu.delete'), danger: true },
      ]
    : [
        ...(engine.value?.canaryTarget === undefined ? [] : [{ id: 'canary', text: t('canary.menu') }]),
        { id: 'depends', text: t('depends.menu') },
        { id: 'credentials', text: t('shell.menu.credentials'), separatorBefore: true },
        { id: 'address', text: t('attach.member.add') },
        { id: 'detach', text: t('shell.menu.detach'), danger: true },
      ]),
])
const entries = computed(() => allEntries.value.filter(isAllowed))
useCommands(() =>
  entries.value.map((entry) => ({
    id: `cluster.${entry.id}`,
    text: entry.text,
    group: props.cluster.name,
    run: () => choose(entry.id),
  })),
)

/** Whether a key of the spec means anything for this cluster. */
function applies(path: string): boolean {
  const key = path.replace(/^(operator|canary)\./, '')
  if (isManaged.value) return ['name', 'group', 'critical', 'approval'].includes(key)
  if (engine.value === undefined) return true
  const { id, tokenVariable, secondPassword, takesDbAuth, canaryTarget } = engine.value
  const conditions: Readonly<Record<string, unknown>> = {
    user: !tokenVariable,
    password: !tokenVariable,
    token: tokenVariable,
    secondPassword,
    dbUser: takesDbAuth,
    dbPassword: takesDbAuth,
    canary: canaryTarget,
    prometheus: sources.engines.includes(id),
  }
  return !(key in conditions) || Boolean(conditions[key])
}

function choose(id: string): void {
  error.value = null
  deleteHistory.value = false
  newName.value = id === 'group' ? (props.cluster.group ?? '') : props.cluster.name
  const clusterId = props.cluster.id
  if (id === 'mark')
    void callOrToast(
      client.call('clusters.mark', { clusterId, critical: !props.cluster.critical }),
      t('shell.failed.mark'),
    )
  else if (id === 'start') void callOrToast(client.call('sandbox.start', { clusterId }), t('shell.failed.start'))
  else if (id === 'credentials') void router.push({ name: 'credentials', params: { clusterId } })
  else activeDialog.value = id as typeof activeDialog.value
}
async function callOrToast(call: Promise<Result<unknown>>, failed: string): Promise<void> {
  const result = await call
  if (!result.ok) toasts.fail(failed, result.error)
}
/** Runs the action of the open dialog. On failure the dialog stays open and shows the error. */
async function perform(call: Promise<Result<unknown>>, leavesPage: boolean): Promise<void> {
  busy.value = true
  const result = await call
  busy.value = false
  if (!result.ok) {
    error.value = failureTextWithDetail(formatFailure(result.error))
    return
  }
  activeDialog.value = null
  if (leavesPage) await router.push('/')
}
function rename(): void {
  const name = newName.value.trim()
  if (name === '' || name.length > NAME_MAX) error.value = t('shell.rename.tooLong')
  else void perform(client.call('clusters.rename', { clusterId: props.cluster.id, name }), false)
}
const regroup = (): void =>
  void perform(
    client.call('clusters.group', { clusterId: props.cluster.id, group: newName.value.trim() || null }),
    false,
  )
function confirmed(): void {
  const clusterId = props.cluster.id
  if (activeDialog.value === 'delete')
    void perform(client.call('sandbox.delete', { clusterId, name: props.cluster.name }), true)
  else if (activeDialog.value === 'detach')
    void perform(client.call('engines.detach', { clusterId, deleteHistory: deleteHistory.value }), true)
  else void perform(client.call('sandbox.stop', { clusterId }), false)
}
const destructiveAction = computed(() =>
  activeDialog.value === 'delete' || activeDialog.value === 'detach' || activeDialog.value === 'stop'
    ? activeDialog.value
    : null,
)
const setOpen = (open: boolean): void => {
  if (!open) activeDialog.value = null
}
</script>

<template>
  <DropdownMenu v-if="entries.length > 0" :entries="entries" @choose="choose">
    <template #trigger>
      <button
        class="trigger"
        type="button"
        :aria-label="t('shell.menu.label', { name: cluster.name })"
        :title="t('shell.menu.label', { name: cluster.name })"
      >
        <EllipsisVertical :size="16" aria-hidden="true" />
      </button>
    </template>
  </DropdownMenu>
  <Dialog
    :open="activeDialog === 'rename'"
    :title="t('shell.rename.title', { name: cluster.name })"
    @update:open="setOpen"
  >
    <Field :label="t('shell.rename.label')" :error="error"
      ><TextInput v-model="newName" :maxlength="NAME_MAX" @enter="rename"
    /></Field>
    <template #foot>
      <Button @press="activeDialog = null">{{ t('ui.cancel') }}</Button>
      <Button variant="primary" :busy="busy" @press="rename">{{ t('shell.rename.save') }}</Button>
    </template>
  </Dialog>
  <Dialog
    :open="activeDialog === 'group'"
    :title="t('overview.group.title', { name: cluster.name })"
    @update:open="setOpen"
  >
    <Field :label="t('overview.group.label')" :hint="t('overview.group.hint')" :error="error"
      ><TextInput v-model="newName" :maxlength="NAME_MAX" @enter="regroup"
    /></Field>
    <template #foot>
      <Button @press="activeDialog = null">{{ t('ui.cancel') }}</Button>
      <Button variant="primary" :busy="busy" @press="regroup">{{ t('overview.group.save') }}</Button>
    </template>
  </Dialog>
  <ResourceDialog
    v-if="activeDialog === 'edit'"
    :id="cluster.id"
    :key="cluster.id"
    kind="cluster"
    :name="cluster.name"
    :applies="applies"
    @close="activeDialog = null"
  />
  <PrometheusDialog
    v-if="activeDialog === 'prometheus'"
    :key="cluster.id"
    :cluster="cluster"
    @close="activeDialog = null"
  />
  <CanaryDialog
    v-if="activeDialog === 'canary' && engine"
    :key="cluster.id"
    :cluster="cluster"
    :engine="engine"
    @close="activeDialog = null"
  />
  <DependencyDialog
    v-if="activeDialog === 'depends'"
    :key="cluster.id"
    :cluster="cluster"
    @close="activeDialog = null"
  />
  <AddEndpointDialog v-if="activeDialog === 'address'" :cluster-id="cluster.id" @close="activeDialog = null" />
  <ConfirmDialog
    v-if="destructiveAction"
    :open="true"
    :title="t(`shell.${destructiveAction}.title`, { name: cluster.name })"
    :description="t(`shell.${destructiveAction}.text`)"
    :confirm="t(`shell.${destructiveAction}.confirm`)"
    :type-name="destructiveAction === 'delete' || cluster.critical ? cluster.name : undefined"
    :busy="busy"
    :error="error"
    @update:open="setOpen"
    @confirm="confirmed"
  >
    <Checkbox v-if="destructiveAction === 'detach'" v-model="deleteHistory" :label="t('shell.detach.deleteHistory')" />
  </ConfirmDialog>
</template>

<style scoped>
.trigger {
  display: grid;
  place-items: center;
  width: var(--control-m);
  height: var(--control-m);
  padding: 0;
  border: 0;
  border-radius: var(--radius-m);
  background: transparent;
  color: var(--text-2);
}
.trigger:hover,
.trigger[data-state='open'] {
  background: var(--surface-hover);
  color: var(--text-1);
}
</style>
