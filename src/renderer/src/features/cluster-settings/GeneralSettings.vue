<script setup lang="ts">
/** A row for each setting and action of a cluster. Destructive ones need confirmation: if it is protected, its name. */
import { computed, defineAsyncComponent, ref, useTemplateRef, watch } from 'vue'
import { useRoute, useRouter } from 'vue-router'
import type { ClusterInfo } from '#contract/clusters'
import type { ChecklistItem } from '#contract/setup'
import type { Result } from '#core/base'
import FormDialog from '../../components/editing/FormDialog.vue'
import {
  useAccess,
  failureTextWithDetail,
  useCommands,
  useConsole,
  useEngines,
  useFailureFormatter,
  useRequest,
  useToasts,
} from '../../composables'
import { usePrometheusSources } from '../../composables/charts/prometheus-sources'
import { useOperationSettings } from '../../composables/operations/useOperationSettings'
import DeclaredNote from '../../components/config/DeclaredNote.vue'
import AddEndpointDialog from '../../components/engines/AddEndpointDialog.vue'
import ProxyOffers from '../../components/entries/ProxyOffers.vue'
import { MODE_LABELS } from '../../composables/labels/operations'
import { Button, Checkbox, ConfirmDialog, Field, Panel, TextInput } from '../../ui'
import { findLabel, labelIn, tr, translate } from '../../ui/i18n'
import CanaryDialog from './CanaryDialog.vue'
import ClusterChecklist from './ClusterChecklist.vue'
import DependencyDialog from './DependencyDialog.vue'
import {
  CLUSTER_SETTING_HINTS,
  CLUSTER_SETTING_LABELS,
  CLUSTER_SETTING_SECRET_LABELS,
  CLUSTER_SETTING_SECTION_LABELS,
  REMOVAL_CONFIRMATIONS,
  REMOVAL_TEXTS,
  SHELL_MENU_LABELS,
  removalTitles,
} from './labels'
import Permissions from './Permissions.vue'
import PrometheusDialog from './PrometheusDialog.vue'
import SetupOffer from './SetupOffer.vue'

interface Row {
  readonly id: keyof typeof CLUSTER_SETTING_LABELS
  /** Of its button. */
  readonly text: string
  readonly value?: string | null | undefined
  readonly isDangerous?: true
}

const KEYS_BY_ROW: Readonly<Record<string, readonly string[]>> = {
  rename: ['name'],
  group: ['group'],
  capture: ['capture'],
  credentials:
    'address user password token secondPassword dbUser dbPassword ca cert key serverName verify via addressMap sshConfig kubeconfig'.split(
      ' ',
    ),
}
/** The rows that the checklist replaces, by its item. */
const ROW_BY_ITEM: Partial<Record<ChecklistItem['id'], string>> = {
  members: 'address',
  store: 'depends',
  canary: 'canary',
}
const ResourceDialog = defineAsyncComponent(() => import('../../components/editing/ResourceDialog.vue'))
const props = defineProps<{ cluster: ClusterInfo }>()
const NAME_MAX = 60
const access = useAccess()
const router = useRouter()
const client = useConsole()
const toasts = useToasts()
const formatFailure = useFailureFormatter()
const activeDialog = ref<
  | 'capture'
  | 'credentials'
  | 'rename'
  | 'group'
  | 'address'
  | 'delete'
  | 'detach'
  | 'stop'
  | 'prometheus'
  | 'canary'
  | 'depends'
  | null
>(null)
const engines = useEngines()
const engine = computed(() => engines.value.find(({ id }) => id === props.cluster.kind))
const sources = usePrometheusSources()
const newName = ref('')
const deleteHistory = ref(false)
const busy = ref(false)
const error = ref<string | null>(null)
const addedAddresses = ref(0)
const isManaged = computed(() => props.cluster.isManaged)
/** These change the cluster's name or addresses, which the limits of other users rest on. */
const CONSOLE_WIDE = ['rename', 'prometheus', 'credentials', 'address']
const isAllowed = ({ id }: Row): boolean =>
  id === 'start' || id === 'stop'
    ? access.can('operate', props.cluster.id)
    : !props.cluster.isDeclared &&
      access.can('admin', props.cluster.id) &&
      (!CONSOLE_WIDE.includes(id) || access.canAll('admin'))
/** A site does not serve its resources, so its clusters have forms of their own. */
const isOwn = computed(() => props.cluster.site === undefined)
const editedKeys = computed(() => KEYS_BY_ROW[activeDialog.value ?? ''])

const { run: readConnection, value: connection } = useRequest(() =>
  client.call('engines.target', { clusterId: props.cluster.id }),
)
watch(activeDialog, (open) => open ?? (isManaged.value || readConnection()), { immediate: true })
const { run: readCanary, value: canary } = useRequest(() =>
  client.call('canary.status', { clusterId: props.cluster.id }),
)
watch([activeDialog, engine], ([open]) => open ?? (engine.value?.canaryTarget && readCanary()), { immediate: true })
const { run: readChecklist, value: checklist } = useRequest(() =>
  client.call('setup.checklist', { clusterId: props.cluster.id }),
)
const { settings, reload } = useOperationSettings(props.cluster.id)
void reload()
watch(
  [activeDialog, () => JSON.stringify(settings.value)],
  ([open]) => open ?? (isOwn.value && !isManaged.value && readChecklist()),
  { immediate: true },
)
const connectionText = computed(() => {
  if (connection.value === null) return null
  const {
    target: { endpoints, via, auth },
    secretsHeld,
  } = connection.value
  return [
    endpoints.join(', '),
    via && tr`through ${via}`,
    auth?.user,
    labelIn(CLUSTER_SETTING_SECRET_LABELS, secretsHeld),
    settings.value && labelIn(MODE_LABELS, settings.value.mode),
  ]
    .filter(Boolean)
    .join(' · ')
})

const sections = computed(() => {
  const { id, name, group, critical, kind, paused } = props.cluster
  const [isAttached, power] = [!isManaged.value, paused ? 'start' : 'stop'] as const
  const all: Record<keyof typeof CLUSTER_SETTING_SECTION_LABELS, readonly (Row | false)[]> = {
    general: [
      { id: 'rename', text: tr`Rename`, value: name },
      { id: 'group', text: tr`Set group`, value: group },
      { id: 'mark', text: critical ? tr`Remove protection` : tr`Protect` },
    ],
    connection: [
      isAttached && { id: 'credentials', text: tr`Edit connection`, value: connectionText.value },
      isAttached && { id: 'address', text: tr`Add a member’s address` },
      isAttached && { id: 'depends', text: tr`Depends on…` },
      engine.value?.canaryTarget !== undefined && {
        id: 'canary',
        text: tr`Canary…`,
        value: canary.value?.isOn ? tr`The canary is enabled.` : null,
      },
      sources.engines.includes(kind) && {
        id: 'prometheus',
        text: tr`History from Prometheus…`,
        value: sources.of(id)?.url,
      },
      isAttached && isOwn.value && { id: 'capture', text: tr`Save evidence…` },
    ],
    cluster: [
      !isAttached && { id: power, text: labelIn(SHELL_MENU_LABELS, power) },
      isAttached
        ? { id: 'detach', text: tr`Detach the cluster`, isDangerous: true }
        : { id: 'delete', text: tr`Delete the cluster`, isDangerous: true },
    ],
  }
  return (['general', 'connection', 'cluster'] as const)
    .map((section) => [section, all[section].filter((row) => row !== false)] as const)
    .filter(([, rows]) => rows.length > 0)
})
const entries = computed(() => sections.value.flatMap(([, rows]) => rows).filter(isAllowed))
const isInChecklist = (row: Row): boolean => checklist.value?.some(({ id }) => ROW_BY_ITEM[id] === row.id) === true
const rowOf = ({ id }: ChecklistItem): Row | undefined => entries.value.find((row) => row.id === ROW_BY_ITEM[id])
// A link can open the form: `?edit=credentials`.
const route = useRoute()
watch(
  () => route.query['edit'],
  async (asked) => {
    if (asked !== 'credentials') return
    await router.replace({ query: {} })
    if (entries.value.some(({ id }) => id === asked)) choose(asked)
  },
  { immediate: true },
)
const permissions = useTemplateRef<{ $el: HTMLElement }[]>('permissionsPart')
function showPermissions(): void {
  permissions.value?.[0]?.$el.focus({ preventScroll: true })
  permissions.value?.[0]?.$el.scrollIntoView()
}
// `?section=permissions` scrolls there, and again when what lies above it has loaded.
watch(
  [permissions, () => Boolean(settings.value), () => Boolean(checklist.value)],
  () => route.query['section'] === 'permissions' && showPermissions(),
  { flush: 'post' },
)
useCommands(() =>
  entries.value.map((entry) => ({
    id: `cluster.${entry.id}`,
    text: entry.text,
    group: props.cluster.name,
    run: () => choose(entry.id),
  })),
)

/** Whether a key of the spec means anything for this cluster. */
function applies(key: string): boolean {
  if (!editedKeys.value?.includes(key)) return false
  if (engine.value === undefined) return true
  const { tokenVariable, secondPassword, takesDbAuth } = engine.value
  const conditions: Readonly<Record<string, unknown>> = {
    user: !tokenVariable,
    password: !tokenVariable,
    token: tokenVariable,
    secondPassword,
    dbUser: takesDbAuth,
    dbPassword: takesDbAuth,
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
      // A dormant rule of approval must not come back with the protection.
      client.call('clusters.mark', { clusterId, critical: !props.cluster.critical, approval: false }),
      tr`Could not change the protection setting`,
    )
  else if (id === 'permissions') showPermissions()
  else if (id === 'start')
    void callOrToast(client.call('sandbox.start', { clusterId }), tr`Could not start the cluster`)
  else if (id === 'credentials' && !isOwn.value) void router.push({ name: 'credentials', params: { clusterId } })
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
async function rename() {
  const name = newName.value.trim()
  const renamed = await client.call('clusters.rename', { clusterId: props.cluster.id, name })
  if (renamed.ok) for (const note of renamed.value?.notes ?? []) toasts.show(name, translate(note), 'warning')
  return renamed
}
const regroup = () =>
  client.call('clusters.group', { clusterId: props.cluster.id, group: newName.value.trim() || null })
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
  <DeclaredNote v-if="cluster.isDeclared" />
  <ProxyOffers v-if="addedAddresses > 0" :key="addedAddresses" :cluster-id="cluster.id" />
  <ClusterChecklist v-if="checklist?.length" :cluster="cluster" :items="checklist" :row-of="rowOf" @choose="choose" />
  <template v-for="[name, rows] of sections" :key="name">
    <Permissions v-if="name === 'cluster'" ref="permissionsPart" :cluster-id="cluster.id" />
    <Panel flush :heading="labelIn(CLUSTER_SETTING_SECTION_LABELS, name)">
      <ul class="q-divided">
        <li v-for="row of rows.filter((each) => !isInChecklist(each))" :key="row.id">
          <b>{{ labelIn(CLUSTER_SETTING_LABELS, row.id) }}</b>
          <span :class="{ faint: !row.value }">{{ row.value || findLabel(CLUSTER_SETTING_HINTS, row.id) }}</span>
          <Button
            v-if="isAllowed(row)"
            size="s"
            :variant="row.isDangerous ? 'danger' : 'default'"
            @press="choose(row.id)"
            >{{ row.text }}</Button
          >
        </li>
        <li v-if="name === 'general'">
          <b>{{ tr`Alerts` }}</b>
          <span class="q-row">
            <RouterLink :to="{ name: 'all-rules', query: { cluster: cluster.id } }">{{ tr`Alert rules` }}</RouterLink>
            <RouterLink :to="{ name: 'all-silences', query: { cluster: cluster.id } }">{{ tr`Silences` }}</RouterLink>
          </span>
        </li>
      </ul>
    </Panel>
  </template>
  <FormDialog
    v-if="activeDialog === 'rename' && !isOwn"
    :title="tr`Rename ${cluster.name}`"
    :action="tr`Rename`"
    :disabled="newName.trim() === ''"
    :send="rename"
    @close="activeDialog = null"
  >
    <Field :label="tr`Name`"><TextInput v-model="newName" :maxlength="NAME_MAX" /></Field>
  </FormDialog>
  <FormDialog
    v-if="activeDialog === 'group' && !isOwn"
    :title="tr`Group of ${cluster.name}`"
    :action="tr`Set group`"
    :send="regroup"
    @close="activeDialog = null"
  >
    <Field
      :label="tr.context('overview')`Group`"
      :hint="tr`Used to sort and filter the overview. Leave empty for no group.`"
    >
      <TextInput v-model="newName" :maxlength="NAME_MAX" />
    </Field>
  </FormDialog>
  <ResourceDialog
    v-if="isOwn && editedKeys"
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
    ><SetupOffer :cluster-id="cluster.id" :items="checklist" item="canary"
  /></CanaryDialog>
  <DependencyDialog v-if="activeDialog === 'depends'" :key="cluster.id" :cluster="cluster" @close="activeDialog = null"
    ><SetupOffer :cluster-id="cluster.id" :items="checklist" item="store"
  /></DependencyDialog>
  <AddEndpointDialog
    v-if="activeDialog === 'address'"
    :cluster-id="cluster.id"
    @added="addedAddresses += 1"
    @close="activeDialog = null"
  />
  <ConfirmDialog
    v-if="destructiveAction"
    :open="true"
    :title="labelIn(removalTitles(cluster.name), destructiveAction)"
    :description="labelIn(REMOVAL_TEXTS, destructiveAction)"
    :confirm="labelIn(REMOVAL_CONFIRMATIONS, destructiveAction)"
    :type-name="destructiveAction === 'delete' || cluster.critical ? cluster.name : undefined"
    :busy="busy"
    :error="error"
    @update:open="setOpen"
    @confirm="confirmed"
  >
    <Checkbox
      v-if="destructiveAction === 'detach'"
      v-model="deleteHistory"
      :label="tr`Also delete its history, incidents, alert rules and functions`"
    />
  </ConfirmDialog>
</template>

<style scoped>
li {
  display: grid;
  grid-template-columns: 150px minmax(0, 1fr) auto;
  align-items: center;
  gap: var(--space-3);
  min-height: 42px;
  padding: var(--space-2) var(--space-3);
  overflow-wrap: anywhere;
}
b {
  font-weight: var(--weight-medium);
}
@media (max-width: 700px) {
  li {
    grid-template-columns: minmax(0, 1fr);
    justify-items: start;
  }
}
</style>
