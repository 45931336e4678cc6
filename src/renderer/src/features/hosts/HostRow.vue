<script setup lang="ts">
/** One host: its state, members and metrics. When expanded, it shows its charts, or why it cannot be reached. */
import { computed } from 'vue'
import { useRouter } from 'vue-router'
import { ChevronRight, Crown } from 'lucide-vue-next'
import { isUnknown, unknown } from '#core/observation'
import type { LocalizedMessage } from '#core/observe'
import EngineDiscovery from '../../components/engines/EngineDiscovery.vue'
import HostAccessButton from '../../components/hosts/HostAccessButton.vue'
import MaintenanceButton from '../../components/maintenance/MaintenanceButton.vue'
import { useAccess, useClusters, useFormat, useHosts, useMessageFormatter, useSystem, useTime } from '../../composables'
import { FAILURE_TEXTS } from '../../composables/failure/labels'
import { FormattedNumber } from '../../ui'
import { findLabel, labelIn, tr } from '../../ui/i18n'
import ConditionMark from './ConditionMark.vue'
import ConnectionTraceTable from './ConnectionTraceTable.vue'
import HostCharts from './HostCharts.vue'
import HostFacts from './HostFacts.vue'
import HostZone from './HostZone.vue'
import { HOST_CONDITION_LABELS, HOST_MEMBER_LABELS, sshStateLabels } from './labels'
import { failureOf, hopsOf, type Condition, type HostState, type Machine } from './model'
import UsageBar from './UsageBar.vue'

const props = defineProps<{
  machine: Machine
  ssh: HostState | null
  condition: Condition
  alert: LocalizedMessage | null
  opened: boolean
  columns: number
}>()
const emit = defineEmits<{ toggle: [] }>()
const access = useAccess()
const clusters = useClusters()
const hosts = useHosts()
const router = useRouter()
const system = useSystem()
const format = useFormat()
const formatMessage = useMessageFormatter()
const time = useTime()
const host = computed(() => props.machine.host)
const address = computed(() => host.value?.address ?? props.machine.members[0]?.address)
const zone = computed(
  () => system.settings.zones[props.machine.name] ?? props.machine.members.find((each) => each.zone)?.zone ?? '',
)
const hops = computed(() => hopsOf([...(host.value?.via ?? []), props.machine.name], hosts.ways))
const sshText = computed(() => {
  if (props.ssh === null) return ''
  const code = props.ssh === 'failed' ? failureOf(hops.value)?.code : null
  const failure = code && findLabel(FAILURE_TEXTS, code)
  if (failure) return failure.replace(/[.。]$/, '')
  return labelIn(sshStateLabels(format.value.duration(time.nowMs - (host.value?.heardAtMs ?? time.nowMs))), props.ssh)
})
/** Null unless the host responds, because the last values are stale. */
const metrics = computed(() => (props.ssh === 'reached' ? host.value?.figures : null))
const missing = computed(() =>
  unknown(props.ssh === 'failed' || props.ssh === 'silent' ? 'unreachable' : 'not-measured'),
)
const cpu = computed(() => metrics.value?.cpuShare ?? missing.value)
/** The fullest volume. Managed members keep their data in the home directory. */
const disk = computed(() => {
  const isManaged = props.machine.members.some(({ clusterId }) => clusters.byId(clusterId)?.isManaged)
  const [fullest] = (metrics.value?.volumes ?? []).toSorted(
    (a, b) => b.usedBytes / b.totalBytes - a.usedBytes / a.totalBytes,
  )
  return fullest ?? (isManaged ? metrics.value?.disk : null) ?? missing.value
})
const withoutAccess = computed(() => props.machine.members.find(({ hasAccess }) => !hasAccess)?.clusterId)
const routed = computed(() =>
  host.value?.runs.flatMap((run) => (run.members[0] ? [] : clusters.byId(run.clusterId)?.name)),
)
</script>

<template>
  <tr>
    <th scope="row" class="host">
      <button v-if="host" type="button" data-host :aria-expanded="opened" @click="emit('toggle')">
        <ChevronRight class="turns" :size="13" aria-hidden="true" />{{ machine.name }}</button
      ><strong v-else>{{ machine.name }}</strong><small v-if="address !== machine.name">{{ address }}</small>
    </th>
    <td class="zone">{{ zone }}</td>
    <td>
      <ConditionMark :condition="condition">{{ labelIn(HOST_CONDITION_LABELS, condition) }}</ConditionMark>
      <p v-if="ssh && ssh !== 'reached'" class="faint">
        {{ sshText
        }}<button v-if="ssh === 'failed' || ssh === 'silent'" type="button" class="why" @click="emit('toggle')">
          {{ tr`Why?` }}
        </button>
      </p>
      <p v-else-if="alert" class="faint">{{ formatMessage(alert) }}</p>
    </td>
    <td class="members">
      <div>
        <RouterLink
          v-for="{ clusterId, nodeId, name, state, isLeader, isHostUnreachable } of machine.members"
          :key="`${clusterId}/${nodeId}`"
          :class="state"
          :to="{ name: 'topology', params: { clusterId } }"
        >
          <span class="cluster">{{ clusters.byId(clusterId)?.name }}</span> {{ name }}
          <Crown v-if="isLeader" :size="12" role="img" aria-hidden="false" :aria-label="tr`Primary or leader`" />
          <span v-if="state !== 'up'" class="cluster">{{
            isHostUnreachable ? tr`unreachable` : labelIn(HOST_MEMBER_LABELS, state)
          }}</span>
        </RouterLink>
        <span v-if="routed?.length" class="faint">{{ tr`Jump host for ${routed.join(', ')}` }}</span>
        <HostAccessButton v-if="withoutAccess" :key="withoutAccess" :cluster-id="withoutAccess" size="s" />
      </div>
    </td>
    <td class="cpu">
      <FormattedNumber :label="tr`CPU`" :value="isUnknown(cpu) ? cpu : format.percent(cpu)" />
    </td>
    <td class="memory"><UsageBar :label="tr`Memory`" :space="metrics?.memory ?? missing" /></td>
    <td class="disk"><UsageBar :label="tr`Data disk`" :space="disk" warns /></td>
    <td class="actions"><MaintenanceButton v-if="machine.members.length" :host="machine.name" /></td>
  </tr>
  <tr v-if="opened && host && ssh">
    <td :colspan="columns" class="steps">
      <div class="q-stack">
        <ConnectionTraceTable v-if="ssh !== 'reached'" :host="host" :hops="hops" :state="ssh" />
        <HostCharts v-if="access.canAll('read')" :name="host.name" />
        <HostFacts v-if="metrics" :figures="metrics" />
        <HostZone v-if="access.canAll('admin')" :host="host.name" :zone="zone" />
        <EngineDiscovery
          v-if="access.canAll('admin')"
          class="found"
          :via="host.name"
          :ssh-config="host.sshConfig"
          @attach="
            router.push({ name: 'attach', query: { address: $event, via: machine.name, sshConfig: host?.sshConfig } })
          "
        />
        <details v-if="ssh === 'reached'" class="q-fold">
          <summary>{{ tr`SSH connection` }}</summary>
          <ConnectionTraceTable :host="host" :hops="hops" :state="ssh" />
        </details>
      </div>
    </td>
  </tr>
</template>

<style scoped>
th,
td {
  height: 36px;
  padding: 3px var(--space-2);
  border-top: 1px solid var(--line);
  text-align: left;
  font-weight: var(--weight-normal);
}
.host {
  white-space: nowrap;
}
.host button {
  padding: 2px 4px 2px 0;
  margin-left: -4px;
  border: 0;
  background: transparent;
  font-weight: var(--weight-strong);
}
.host button:hover {
  text-decoration: underline;
}
.turns {
  display: inline;
  margin-right: 4px;
  vertical-align: -2px;
  color: var(--text-3);
  transition: transform 90ms;
}
[aria-expanded='true'] .turns {
  transform: rotate(90deg);
}
small {
  margin-left: 6px;
  vertical-align: baseline;
}
.why {
  white-space: nowrap;
  padding: 0;
  margin-left: 6px;
  border: 0;
  background: transparent;
  color: var(--accent);
  font-weight: var(--weight-medium);
}
.why:hover {
  text-decoration: underline;
}
.host strong {
  margin-left: 13px;
  color: var(--text-1);
  font-weight: var(--weight-strong);
}
.members {
  width: 45%;
}
.members > div,
.members a {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-1);
}
.members a {
  min-height: 24px;
  padding: 0 6px;
  border: 1px dashed var(--line-control);
  border-radius: var(--radius-s);
  color: var(--text-1);
  text-decoration: none;
}
.members a.up {
  border-color: transparent;
  background: var(--surface-1);
}
.members a.down {
  border-color: var(--state-lost);
}
.members a svg {
  color: var(--accent);
}
.cluster {
  color: var(--text-2);
}
.zone {
  white-space: nowrap;
}
.cpu,
.memory,
.disk,
.actions {
  text-align: right;
  white-space: nowrap;
}
.found {
  max-width: 760px;
}
.steps {
  padding: var(--space-3);
  background: var(--surface-1);
}
@media (max-width: 1180px) {
  .cpu,
  .memory {
    display: none;
  }
}
@media (max-width: 860px) {
  .host small,
  .zone,
  .disk {
    display: none;
  }
}
</style>
