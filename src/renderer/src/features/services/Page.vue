<script setup lang="ts">
/** Where each name points and why, now or at the time bar's moment. */
import { computed, ref, shallowRef } from 'vue'
import { Plus } from 'lucide-vue-next'
import { PUBLISHERS, type DiscoveryName } from '#contract/discovery'
import type { ResourceItem } from '#contract/resources'
import { fail, ok } from '#core/base'
import { useAccess, useConsole, useFailureFormatter, useTime, useToasts } from '../../composables'
import {
  Badge,
  Button,
  Checkbox,
  ConfirmDialog,
  EmptyState,
  FailureNotice,
  LoadingState,
  Panel,
  TextInput,
} from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { SERVICE_COLUMN_LABELS, SERVICE_PUBLISHER_LABELS } from './labels'
import MeshPanel from './mesh/MeshPanel.vue'
import MovesPanel from './MovesPanel.vue'
import NameGroup from './NameGroup.vue'
import { addressOf, areNamesInUse } from './publishing'
import PublishingDialog from './PublishingDialog.vue'
import RegisterDialog from './RegisterDialog.vue'
import RoutesPanel from './routes/RoutesPanel.vue'
import { useTimedQuery } from './useTimedQuery'

/** Each name that is shown is queried every second. */
const PAGE_SIZE = 20

const client = useConsole()
const access = useAccess()
const time = useTime()
const toasts = useToasts()
const formatFailure = useFailureFormatter()
const { result: names, refresh } = useTimedQuery((at, signal) => client.call('discovery.names', at, { signal }))
const seesConsole = computed(() => access.isLoaded && access.canAll('read') && time.isLive)
const canChange = computed(() => seesConsole.value && access.canAll('admin'))
const { result: publishing, refresh: refreshStatus } = useTimedQuery(
  async (_at, signal) => (seesConsole.value ? client.call('discovery.status', {}, { signal }) : fail('forbidden', '')),
  () => seesConsole.value,
)
const status = computed(() => (publishing.value?.ok ? publishing.value.value : null))

const { result: listed, refresh: refreshServices } = useTimedQuery<readonly ResourceItem[]>(
  async (_at, signal) => (seesConsole.value ? client.call('resources.list', { kind: 'service' }, { signal }) : ok([])),
  () => seesConsole.value,
)
const serviceOf = ({ clusterId, name }: DiscoveryName): ResourceItem | undefined =>
  clusterId === null && listed.value?.ok ? listed.value.value.find((each) => each.name === name) : undefined

const showsAll = ref(false)
// It stays true, since a past moment has no status.
const usesNames = computed<boolean>(
  (before = false) => before || areNamesInUse(names.value?.ok ? names.value.value : [], status.value),
)
const showsNames = computed(() => showsAll.value || usesNames.value)

const filter = ref('')
const text = computed(() => filter.value.trim().toLowerCase())
const matching = computed(() =>
  (names.value?.ok ? names.value.value : [])
    .filter(({ label, name }) => `${label} ${name.toLowerCase()}`.includes(text.value))
    .toSorted(
      (one, other) =>
        Number(one.clusterId === null) - Number(other.clusterId === null) || one.name.localeCompare(other.name),
    ),
)
const shownMax = ref(PAGE_SIZE)

const dialog = ref<'register' | 'publishing' | null>(null)
function closeDialog(): void {
  dialog.value = null
  void Promise.all([refresh(), refreshStatus(), refreshServices()])
}

const removed = shallowRef<{ readonly name: string; readonly address: string } | null>(null)
const askToDeregister = ({ label }: DiscoveryName, address: string): void =>
  void (removed.value = { name: label, address })
async function deregister(instance: { readonly name: string; readonly address: string }): Promise<void> {
  removed.value = null
  const result = await client.call('services.deregister', instance)
  if (!result.ok) toasts.fail(tr`Deregister`, result.error)
  await refresh()
}
</script>

<template>
  <div class="page">
    <header class="head">
      <h1>{{ tr`Services` }}</h1>
      <TextInput
        v-if="showsNames"
        v-model="filter"
        class="filter"
        type="search"
        :maxlength="200"
        :label="tr`Filter names`"
        :placeholder="tr`Filter names`"
        @keydown.esc="filter = ''"
      />
      <template v-if="canChange">
        <Button :disabled="status === null" @press="dialog = 'publishing'">{{ tr`Publishing…` }}</Button>
        <Button @press="dialog = 'register'">
          <template #icon><Plus :size="14" aria-hidden="true" /></template>{{ tr`Register an instance` }}
        </Button>
      </template>
    </header>
    <RoutesPanel :at-ms="time.viewMs" />
    <dl v-if="status && showsNames" class="publishers">
      <div v-for="each of PUBLISHERS" :key="each">
        <dt class="faint">{{ labelIn(SERVICE_PUBLISHER_LABELS, each) }}</dt>
        <dd :class="{ mono: status[each] }">{{ addressOf(status, each) ?? tr`Off` }}</dd>
        <dd v-if="status.errors[each]">
          <Badge tone="lost" :title="status.errors[each]">{{ tr`Not working` }}</Badge>
        </dd>
      </div>
    </dl>
    <LoadingState v-if="names === null" />
    <FailureNotice v-else-if="!names.ok" :words="formatFailure(names.error)" />
    <template v-else-if="showsNames">
      <EmptyState
        v-if="names.value.length === 0"
        :title="tr`No names yet`"
        :text="tr`Every cluster gets names for its primary and replicas. You can also register your own services.`"
      />
      <EmptyState v-else-if="matching.length === 0" :title="tr`No name matches`" />
      <Panel
        v-else
        flush
        :heading="tr`Names`"
        :note="tr`Name resolution is not fencing: it cannot stop a deposed primary from accepting writes.`"
      >
        <table>
          <thead>
            <tr>
              <th v-for="column of ['name', 'target', 'why']" :key="column" scope="col" :class="column">
                {{ labelIn(SERVICE_COLUMN_LABELS, column) }}
              </th>
            </tr>
          </thead>
          <NameGroup
            v-for="each of matching.slice(0, shownMax)"
            :key="each.label"
            :subject="each"
            :service="serviceOf(each)"
            :can-change="canChange"
            @changed="refreshServices"
            @deregister="askToDeregister(each, $event)"
          />
        </table>
        <Button v-if="matching.length > shownMax" class="more" variant="quiet" @press="shownMax += PAGE_SIZE">
          {{ tr`Show more (${matching.length - shownMax})` }}
        </Button>
      </Panel>
    </template>
    <MeshPanel :shows-unused="showsAll" :at-ms="time.viewMs" />
    <MovesPanel v-if="showsNames" :text="text" />
    <Checkbox v-model="showsAll" :label="tr`Show unused sections: names, mesh and moves`" />
    <RegisterDialog v-if="dialog === 'register'" @close="closeDialog" />
    <PublishingDialog v-if="dialog === 'publishing' && status" :status="status" @close="closeDialog" />
    <ConfirmDialog
      v-if="removed"
      :open="true"
      :title="tr`Deregister ${removed.name} at ${removed.address}?`"
      :description="tr`Names and routes will no longer point to this instance.`"
      :confirm="tr`Deregister`"
      @confirm="removed && deregister(removed)"
      @cancel="removed = null"
    />
  </div>
</template>

<style scoped>
.page {
  display: flex;
  flex-direction: column;
  gap: var(--space-3);
  min-height: 100%;
  padding: var(--space-4);
}
.head,
.publishers,
.publishers > div {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2);
}
h1 {
  flex: 1;
}
.filter {
  width: 220px;
}
.publishers {
  column-gap: var(--space-4);
}
.publishers,
dd {
  margin: 0;
}
table {
  width: 100%;
  margin-bottom: var(--space-2);
  table-layout: fixed;
}
th {
  height: 30px;
  padding: 0 var(--space-3);
  text-align: left;
}
.name {
  width: 40%;
}
.target {
  width: 24%;
}
.more {
  margin: var(--space-2);
}
</style>
