<script setup lang="ts">
/** Hosts: their state and members now, their maintenance, and apart from that, what their loss would do. */
import { computed, ref, shallowRef, watch } from 'vue'
import { Plus } from 'lucide-vue-next'
import { useRoute, useRouter } from 'vue-router'
import type { UsedHost } from '#contract/hosts'
import { sshHostOf } from '#core/observe'
import MaintenanceCard from '../../components/maintenance/MaintenanceCard.vue'
import {
  useAccess,
  useAlerts,
  useClusters,
  useConsole,
  useHosts,
  useRequest,
  useStream,
  useTime,
} from '../../composables'
import { useMaintenance } from '../../composables/maintenance/useMaintenance'
import { Button, EmptyState, LoadingState, Panel, TextInput } from '../../ui'
import { useInterval } from '../../ui/clock'
import { labelIn, tr } from '../../ui/i18n'
import AddHostDialog from './AddHostDialog.vue'
import ConditionMark from './ConditionMark.vue'
import DomainImpact from './DomainImpact.vue'
import HostRow from './HostRow.vue'
import { HOST_COLUMN_LABELS, hostCountLabels } from './labels'
import LocationsDialog from './LocationsDialog.vue'
import { conditionOf, CONDITIONS, machinesOf, stateOf, type Condition } from './model'
import { REFRESH_MS, useDomains } from './useDomains'

const COLUMNS = ['host', 'zone', 'state', 'members', 'cpu', 'memory', 'disk', 'actions'] as const
const access = useAccess()
const alerts = useAlerts()
const client = useConsole()
const clusters = useClusters()
const hosts = useHosts()
const maintenance = useMaintenance()
const time = useTime()
const used = shallowRef<readonly UsedHost[] | null>(null)
useStream('hosts.used', {}, (all) => (used.value = all))
const {
  run,
  busy,
  value: members,
} = useRequest(async (signal) => {
  const listed = await client.call('hosts.members', {}, { signal })
  return listed.ok ? listed : { ok: true, value: [] }
})
watch(
  () => clusters.list?.length,
  () => void run(),
  { immediate: true },
)
useInterval(REFRESH_MS, () => void (busy.value || run()))
const machines = computed(() => machinesOf(used.value ?? [], members.value ?? []))
const hostAlerts = computed(() =>
  alerts.active?.filter(
    ({ code, phase, severity }) => code.startsWith('host-') && phase === 'firing' && severity !== 'info',
  ),
)
const rows = computed(() =>
  machines.value.map((machine) => {
    const ssh = machine.host && stateOf(machine.host, hosts.stateOf(machine.name), time.nowMs)
    const alert = hostAlerts.value?.find(({ by }) => by.includes(machine.name))?.sentence ?? null
    const condition: Condition = maintenance.of(machine.name)
      ? 'maintenance'
      : conditionOf(machine, ssh, alert !== null)
    return { machine, ssh, alert, condition }
  }),
)
const counts = computed(() =>
  (Object.keys(CONDITIONS) as Condition[])
    .map((condition) => ({ condition, n: rows.value.filter((row) => row.condition === condition).length }))
    .filter(({ n }) => n > 0),
)
const filter = ref('')
const matches = (...texts: unknown[]): boolean =>
  texts.join(' ').toLowerCase().includes(filter.value.trim().toLowerCase())
const shown = computed(() =>
  rows.value.filter(({ machine: { name, host, members: own } }) =>
    matches(
      name,
      host?.address,
      host?.via,
      own.map((each) => [each.name, each.address, each.zone, clusters.byId(each.clusterId)?.name]),
    ),
  ),
)
const domains = useDomains()
const shownDomains = computed(() => domains.value.filter(({ name }) => matches(name)))
const isAdding = ref(false)
const opened = ref<string | null>(null)
const toggle = (key: string): void => void (opened.value = opened.value === key ? null : key)

// Links name a host with `?host=`, and open the locations of a cluster with `?locations=`.
const route = useRoute()
const router = useRouter()
const linked = computed(() =>
  machines.value.find(({ name, members: own }) =>
    [sshHostOf(name), ...own.map(({ host }) => host)].includes(String(route.query['host'])),
  ),
)
watch(
  () => linked.value?.key,
  (key) => {
    filter.value = linked.value?.name ?? ''
    opened.value = key ?? null
  },
)
const located = computed(() => route.query['locations']?.toString())

/** Moves the focus between hosts with the arrow keys. */
function moveFocus(event: KeyboardEvent, by: 1 | -1): void {
  const names = [...(event.currentTarget as HTMLElement).querySelectorAll<HTMLElement>('[data-host]')]
  const at = names.findIndex((each) => each === document.activeElement)
  if (at < 0) return
  event.preventDefault()
  event.stopPropagation()
  names[at + by]?.focus()
}
</script>

<template>
  <div class="page">
    <header class="head">
      <h1>{{ tr`Hosts` }}</h1>
      <p v-if="rows.length" class="sentence" role="status">
        <ConditionMark v-for="{ condition, n } of counts" :key="condition" :condition="condition">{{
          labelIn(hostCountLabels(n), condition)
        }}</ConditionMark>
      </p>
      <TextInput
        v-if="rows.length || domains.length"
        v-model="filter"
        class="filter"
        type="search"
        :label="tr`Host, address or member`"
        :placeholder="tr`Host, address or member`"
        @keydown.esc="filter = ''"
      />
      <Button v-if="clusters.list?.length" @press="router.replace({ query: { locations: '' } })"
        >{{ tr`Member locations` }}…</Button
      >
      <Button v-if="rows.length && access.canAll('admin')" variant="primary" @press="isAdding = true"
        ><template #icon><Plus :size="14" aria-hidden="true" /></template>{{ tr`Add host…` }}</Button
      >
    </header>
    <p v-if="!time.isLive && (rows.length || domains.length)">
      <strong>{{ tr`This table shows live data. Open a host to see its charts at the selected time.` }}</strong>
    </p>
    <LoadingState v-if="used === null || members === null" />
    <EmptyState v-else-if="filter && shown.length + shownDomains.length === 0" :title="tr`No host matches the filter`"
      ><Button @press="filter = ''">{{ tr`Show all` }}</Button></EmptyState
    >
    <Panel v-else-if="shown.length > 0" flush>
      <table @keydown.down="moveFocus($event, 1)" @keydown.up="moveFocus($event, -1)">
        <caption class="visually-hidden">
          {{ tr`Hosts` }}
        </caption>
        <thead>
          <tr>
            <th v-for="column of COLUMNS" :key="column" scope="col" :class="column">
              <span :class="{ 'visually-hidden': column === 'actions' }">{{
                labelIn(HOST_COLUMN_LABELS, column)
              }}</span>
            </th>
          </tr>
        </thead>
        <tbody>
          <HostRow
            v-for="row of shown"
            :key="row.machine.key"
            v-bind="row"
            :opened="opened === row.machine.key"
            :columns="COLUMNS.length"
            @toggle="toggle(row.machine.key)"
          />
        </tbody>
      </table>
    </Panel>
    <p v-if="shown.length" class="faint note">
      {{
        tr`Hosts are polled every 5 s over SSH, without an agent. “Data disk” is the fullest volume that holds data or logs.`
      }}
    </p>
    <MaintenanceCard v-for="each of maintenance.shown" :key="each.id" :maintenance="each" />
    <DomainImpact v-if="domains.length" v-show="shownDomains.length" :rows="shownDomains" />
    <EmptyState
      v-if="used && members && rows.length === 0"
      :title="tr`No hosts yet`"
      :text="tr`Give Quorate SSH access to a member’s host to monitor the host’s volumes and read its logs.`"
    >
      <Button v-if="access.canAll('admin')" variant="primary" @press="isAdding = true">{{ tr`Add host…` }}</Button>
    </EmptyState>
    <LocationsDialog v-if="located !== undefined" :cluster-id="located" @close="router.replace({ query: {} })" />
    <AddHostDialog v-if="isAdding" :members="members ?? []" @close="isAdding = false" />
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
.page > .empty {
  flex: 1;
}
.head,
.sentence {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2) var(--space-4);
}
.head > .filter {
  width: 210px;
}
.sentence {
  flex: 1 1 auto;
}
table {
  width: 100%;
}
th {
  height: 30px;
  padding: 0 var(--space-2);
  text-align: left;
  white-space: nowrap;
}
.cpu,
.memory,
.disk,
.note {
  text-align: right;
}
@media (max-width: 1180px) {
  .cpu,
  .memory {
    display: none;
  }
}
@media (max-width: 860px) {
  .zone,
  .disk {
    display: none;
  }
}
</style>
