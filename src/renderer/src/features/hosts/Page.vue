<script setup lang="ts">
/** Remote hosts: their metrics, what runs on each, and why one is unreachable. */
import { computed, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { Plus } from 'lucide-vue-next'
import type { UsedHost } from '../../../../contract/hosts'
import { useAccess, useHosts, useStream, useSystem, useTime } from '../../composables'
import { Button, EmptyState, LoadingState, Panel, StateMark, TextInput } from '../../ui'
import DomainImpact from './DomainImpact.vue'
import HostRow from './HostRow.vue'
import { needsAttention, stateOf, zonesOf } from './model'
import { useCpuTrends } from './useCpuTrends'
import { useDomains } from './useDomains'

const COLUMNS = ['host', 'state', 'way', 'runs', 'cpu', 'memory', 'disk', 'network', 'clock'] as const
const access = useAccess()
const { t } = useI18n()
const router = useRouter()
const hosts = useHosts()
const time = useTime()
const used = shallowRef<readonly UsedHost[] | null>(null)
useStream('hosts.used', {}, (all) => (used.value = all))
const rows = computed(() =>
  (used.value ?? []).map((host) => ({
    key: JSON.stringify([host.name, host.sshConfig]),
    host,
    state: stateOf(host, hosts.stateOf(host.name), time.nowMs),
  })),
)
const trends = useCpuTrends()
const filter = ref('')
const shown = computed(() =>
  rows.value.filter(({ host: { name, address, via } }) =>
    [name, address, ...via].join(' ').includes(filter.value.trim()),
  ),
)
const system = useSystem()
const zones = computed(() => zonesOf(shown.value, system.settings.zones))
const domains = useDomains()
const shownDomains = computed(() => domains.value.filter(({ name }) => name.includes(filter.value.trim())))
const problemHosts = computed(() =>
  rows.value.filter(({ state }) => needsAttention(state)).map(({ host }) => host.name),
)
const reachableCount = computed(() => rows.value.filter(({ state }) => state === 'reached').length)
const opened = ref<string | null>(null)
const toggle = (key: string): void => void (opened.value = opened.value === key ? null : key)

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
      <h1>{{ t('hosts.page.title') }}</h1>
      <p v-if="rows.length" class="sentence" role="status">
        <StateMark bare :state="problemHosts.length > 0 ? 'at-risk' : 'quorate'" :size-px="16" aria-hidden="true" />
        <span
          ><strong>{{ t('hosts.page.reached', { n: reachableCount, all: rows.length }, reachableCount) }}</strong>
          {{ problemHosts.length > 0 ? t('hosts.page.away', { names: problemHosts.join(', ') }) : '' }}</span
        >
      </p>
      <TextInput
        v-if="rows.length || domains.length"
        v-model="filter"
        class="filter"
        type="search"
        :label="t('hosts.page.filter')"
        :placeholder="t('hosts.page.filter')"
        @keydown.esc="filter = ''"
      />
      <Button
        v-if="rows.length && access.canAll('admin')"
        @press="router.push({ name: 'welcome', query: { on: 'hosts' } })"
        ><template #icon><Plus :size="14" aria-hidden="true" /></template>{{ t('hosts.page.create') }}</Button
      >
      <Button v-if="rows.length && access.canAll('admin')" variant="primary" @press="router.push('/attach')">{{
        t('attach.found.look')
      }}</Button>
    </header>
    <p v-if="!time.isLive && (rows.length || domains.length)"><strong>{{ t('hosts.page.present') }}</strong></p>
    <LoadingState v-if="used === null" />
    <EmptyState v-else-if="filter && shown.length + shownDomains.length === 0" :title="t('hosts.page.nothingFits')"
      ><Button @press="filter = ''">{{ t('hosts.page.all') }}</Button></EmptyState
    >
    <Panel v-else-if="shown.length > 0" flush>
      <table @keydown.down="moveFocus($event, 1)" @keydown.up="moveFocus($event, -1)">
        <caption class="visually-hidden">
          {{ t('hosts.page.title') }}
        </caption>
        <thead>
          <tr>
            <th v-for="column of COLUMNS" :key="column" scope="col" :class="column">
              {{ t(`hosts.page.columns.${column}`) }}
            </th>
          </tr>
        </thead>
        <tbody v-for="zone of zones" :key="zone.name">
          <tr v-if="zones.length > 1 || zone.name" class="zone">
            <th scope="rowgroup" :colspan="COLUMNS.length">
              {{ zone.name || t('hosts.page.noZone')
              }}<small>{{ t('hosts.page.count', { n: zone.rows.length }, zone.rows.length) }}</small>
            </th>
          </tr>
          <HostRow
            v-for="{ key, host, state } of zone.rows"
            :key="key"
            :host="host"
            :state="state"
            :trend="trends.get(host.name)"
            :opened="opened === key"
            :columns="COLUMNS.length"
            @toggle="toggle(key)"
          />
        </tbody>
      </table>
    </Panel>
    <p v-if="shown.length" class="faint note">{{ t('hosts.page.note') }}</p>
    <DomainImpact v-if="domains.length" v-show="shownDomains.length" :rows="shownDomains" />
    <EmptyState v-if="used?.length === 0" :title="t('hosts.page.none')" :text="t('hosts.page.noneHint')">
      <template v-if="access.canAll('admin')">
        <Button variant="primary" @press="router.push('/attach')">{{ t('attach.found.look') }}</Button>
        <Button @press="router.push({ name: 'welcome', query: { on: 'hosts' } })">{{ t('hosts.page.create') }}</Button>
        <Button @press="router.push('/adopt')">{{ t('hosts.takeUp.title') }}</Button>
      </template>
    </EmptyState>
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
.head {
  display: grid;
  grid-template-columns: minmax(0, 1fr) 180px;
  grid-auto-flow: column;
  align-items: center;
  gap: 2px var(--space-3);
}
.head h1 {
  grid-area: 1 / 1;
}
.sentence {
  display: flex;
  gap: var(--space-2);
  grid-area: 2 / 1;
  font-size: var(--text-l);
  overflow-wrap: anywhere;
}
.sentence > :first-child {
  margin-top: 2px;
}
.sentence strong {
  font-weight: var(--weight-strong);
}
.filter,
.head > button {
  grid-row: 1 / 3;
}
table {
  width: 100%;
}
th {
  height: 30px;
  padding: 0 var(--space-3);
  text-align: left;
  white-space: nowrap;
}
.cpu,
.memory,
.disk,
.network,
.clock {
  text-align: right;
}
.zone > * {
  border-top: 1px solid var(--line);
  background: var(--surface-1);
  color: var(--text-2);
}
.zone th {
  color: var(--text-1);
  font-weight: var(--weight-strong);
}
small {
  margin-left: 6px;
}
.note {
  text-align: right;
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
  .head {
    grid-template-columns: minmax(0, 1fr);
    grid-auto-flow: row;
  }
  .head > * {
    grid-area: auto !important;
  }
  .disk {
    display: none;
  }
}
</style>
