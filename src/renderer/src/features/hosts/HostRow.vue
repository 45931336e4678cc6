<script setup lang="ts">
/**
 * One host: its status, its route, what runs on it, and its metrics. When expanded, it shows the connection trace and
 * the metric history.
 */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { ChevronRight } from 'lucide-vue-next'
import type { UsedHost } from '../../../../contract/hosts'
import { isUnknown, unknown } from '../../../../core/observation'
import { useAccess, useClusters, useFormat, useHosts, useTime } from '../../composables'
import EngineDiscovery from '../../components/engines/EngineDiscovery.vue'
import { FormattedNumber, Sparkline, StateMark } from '../../ui'
import HostCharts from './HostCharts.vue'
import { failureOf, hopsOf, type HostState } from './model'
import UsageBar from './UsageBar.vue'
import ConnectionTraceTable from './ConnectionTraceTable.vue'
import { TREND_MS } from './useCpuTrends'

const props = defineProps<{
  host: UsedHost
  state: HostState
  trend: readonly (number | null)[] | undefined
  opened: boolean
  columns: number
}>()
const emit = defineEmits<{ toggle: [] }>()
const MARKS = {
  reached: 'quorate',
  connecting: 'starting',
  asking: 'unknown',
  silent: 'unknown',
  failed: 'no-quorum',
  idle: 'stopped',
} as const
const access = useAccess()
const i18n = useI18n()
const { t } = i18n
const router = useRouter()
const format = useFormat()
const clusters = useClusters()
const time = useTime()
const hostStore = useHosts()
const hops = computed(() => hopsOf([...props.host.via, props.host.name], hostStore.ways))
const statusText = computed(() => {
  const code = props.state === 'failed' ? failureOf(hops.value)?.code : null
  if (code && i18n.te(`failures.${code}.text`, 'en')) return t(`failures.${code}.text`).replace(/[.。]$/, '')
  return t(`hosts.page.states.${props.state}`, {
    span: format.value.duration(time.nowMs - (props.host.heardAtMs ?? time.nowMs)),
  })
})
/** The host's metrics; null unless it is reachable, because the last values are stale. */
const metrics = computed(() => (props.state === 'reached' ? props.host.figures : null))
const unavailable = unknown('unreachable')
const network = computed(() => {
  const { receivedPerSecond = unavailable, sentPerSecond = unavailable } = metrics.value ?? {}
  if (isUnknown(receivedPerSecond) || isUnknown(sentPerSecond))
    return { value: receivedPerSecond as typeof unavailable, title: undefined }
  const rate = (bytes: number): string => `${format.value.bytes(bytes)}/s`
  return {
    value: rate(receivedPerSecond + sentPerSecond),
    title: t('hosts.page.network', { received: rate(receivedPerSecond), sent: rate(sentPerSecond) }),
  }
})
const load = computed(() => {
  const { load: loadAverage = unavailable, cores = unavailable } = metrics.value ?? {}
  return isUnknown(loadAverage) || isUnknown(cores)
    ? undefined
    : t('hosts.page.load', { load: format.value.number(loadAverage, 1), cores })
})
const clock = computed(() => {
  const { clock: offset = unavailable } = metrics.value ?? {}
  if (isUnknown(offset)) return { value: offset, title: undefined, isOff: false }
  const [ahead, unsure] = [Math.round(offset.aheadMs), Math.max(1, Math.ceil(offset.uncertaintyMs))]
  // An offset within the uncertainty caused by network latency counts as zero.
  const isOff = Math.abs(ahead) > unsure
  const value = `${isOff ? `${ahead > 0 ? '+' : '−'}${format.value.number(Math.abs(ahead))}` : 0} ± ${format.value.number(unsure)}`
  return {
    value,
    isOff,
    title: t(`hosts.page.clock.${isOff ? (ahead > 0 ? 'ahead' : 'behind') : 'same'}`, {
      span: format.value.milliseconds(Math.abs(ahead)),
      unsure: format.value.milliseconds(unsure),
    }),
  }
})
</script>

<template>
  <tr :class="state">
    <th scope="row" class="host">
      <button type="button" data-host :aria-expanded="opened" @click="emit('toggle')">
        <ChevronRight class="turns" :size="13" aria-hidden="true" />{{ host.name }}</button
      ><small>{{ host.address }}</small>
    </th>
    <td class="state">
      <StateMark bare :state="MARKS[state]" aria-hidden="true" />{{ statusText
      }}<button v-if="state === 'failed' || state === 'silent'" type="button" class="why" @click="emit('toggle')">
        {{ t('hosts.page.why') }}
      </button>
    </td>
    <td class="way">
      <template v-for="jump of host.via" :key="jump">{{ jump }}<ChevronRight :size="12" aria-hidden="true" /></template
      >{{ host.via.length ? host.name : t('hosts.page.direct') }}
    </td>
    <td class="runs">
      <span v-for="{ clusterId, members } of host.runs" :key="clusterId"
        ><RouterLink :to="{ name: 'topology', params: { clusterId } }">{{ clusters.byId(clusterId)?.name }}</RouterLink
        ><small>{{ members.join(', ') || t('hosts.page.observed') }}</small></span
      >
    </td>
    <td class="cpu" :title="load">
      <span
        ><Sparkline
          v-if="trend && metrics"
          class="trend"
          :values="trend"
          :min="0"
          :max="1"
          :width-px="56"
          :label="t('hosts.page.cpuTrend', { span: format.duration(TREND_MS) })" /><FormattedNumber
          :label="t('hosts.page.columns.cpu')"
          :value="
            metrics === null
              ? unavailable
              : isUnknown(metrics.cpuShare)
                ? metrics.cpuShare
                : format.percent(metrics.cpuShare)
          "
      /></span>
    </td>
    <td class="memory"><UsageBar :label="t('hosts.page.columns.memory')" :space="metrics?.memory ?? unavailable" /></td>
    <td class="disk"><UsageBar :label="t('hosts.page.columns.disk')" :space="metrics?.disk ?? unavailable" warns /></td>
    <td class="network" :title="network.title">
      <FormattedNumber :label="t('hosts.page.columns.network')" :value="network.value" />
    </td>
    <td class="clock" :title="clock.title" :class="{ off: clock.isOff }">
      <FormattedNumber :label="t('hosts.page.columns.clock')" :value="clock.value" />
    </td>
  </tr>
  <tr v-if="opened">
    <td :colspan="columns" class="steps">
      <ConnectionTraceTable :host="host" :hops="hops" :state="state" /><EngineDiscovery
        v-if="access.canAll('admin')"
        class="found"
        :via="host.name"
        :ssh-config="host.sshConfig"
        @attach="router.push({ name: 'attach', query: { address: $event, via: host.name, sshConfig: host.sshConfig } })"
      /><HostCharts v-if="access.canAll('read')" :name="host.name" />
    </td>
  </tr>
</template>

<style scoped>
th,
td {
  height: 36px;
  padding: 3px var(--space-3);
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
td.state {
  color: var(--text-2);
  white-space: nowrap;
}
.failed td.state {
  min-width: 180px;
  white-space: normal;
}
td.state > :first-child {
  margin-right: 6px;
  vertical-align: -2px;
}
.failed > * {
  background: var(--state-lost-soft);
}
.failed .state {
  color: var(--state-lost);
  font-weight: var(--weight-medium);
}
.silent .state,
.asking .state {
  color: var(--text-1);
  font-weight: var(--weight-medium);
}
.way {
  color: var(--text-2);
  white-space: nowrap;
}
.way svg {
  display: inline;
  margin: 0 3px;
  color: var(--text-3);
  vertical-align: -1px;
}
.runs {
  width: 28%;
}
.runs span {
  display: inline-block;
  margin-right: var(--space-3);
}
.runs a {
  color: var(--text-1);
}
.cpu,
.memory,
.disk,
.network,
.clock {
  text-align: right;
  white-space: nowrap;
}
.cpu > span {
  display: flex;
  align-items: center;
  justify-content: flex-end;
  gap: var(--space-2);
}
.cpu > span > :last-child {
  min-width: 40px;
  justify-content: flex-end;
}
.off {
  color: var(--state-risk);
  font-weight: var(--weight-medium);
}
.found {
  margin: var(--space-3) 0;
  max-width: 760px;
}
.steps {
  padding: var(--space-3);
  background: var(--surface-1);
}
@media (max-width: 1280px) {
  .trend {
    display: none;
  }
}
@media (max-width: 1180px) {
  .network {
    display: none;
  }
}
@media (max-width: 1040px) {
  .way {
    display: none;
  }
}
@media (max-width: 860px) {
  .cpu,
  .memory,
  .clock {
    display: none;
  }
}
@media (max-width: 700px) {
  .disk {
    display: none;
  }
  .host small {
    display: none;
  }
}
</style>
