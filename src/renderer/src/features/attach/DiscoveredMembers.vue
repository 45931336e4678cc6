<script setup lang="ts">
/** Lists the members that would be observed, each with the status that it reports. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ConnectionTestReport } from '#contract/engines'
import { textOf } from '#core/base'
import { knownOr } from '#core/observation'
import { useTranslation, useFormat } from '../../composables'
import { DataTable, Notice, type Column } from '../../ui'

const props = defineProps<{ report: ConnectionTestReport }>()
const { t } = useI18n()
const translate = useTranslation()
const format = useFormat()
const rows = computed(() =>
  props.report.membersFound.map((member) => {
    const said = props.report.observations.find(({ nodeId }) => nodeId === member.id)
    const [role, rttMs] = [said?.groups[0] && knownOr(said.groups[0].role, null), said && knownOr(said.rttMs, null)]
    return {
      ...member,
      said,
      role: role ? t(`drawing.roles.${role}`) : '–',
      version: (said && knownOr(said.version, null)) ?? '–',
      time: typeof rttMs === 'number' ? format.value.milliseconds(rttMs) : '–',
    }
  }),
)
const unreached = computed(() =>
  props.report.observations.flatMap(({ isOutOfReach, source, unreachedPeers = [] }) =>
    isOutOfReach ? source.endpoint : unreachedPeers,
  ),
)
const columns = computed((): Column<(typeof rows.value)[number]>[] => [
  { id: 'member', text: t('attach.members.member'), isHeader: true, value: (row) => row.name },
  {
    id: 'address',
    text: t('attach.members.address'),
    mono: true,
    value: (row) => (row.name === row.endpoint ? '' : row.endpoint),
  },
  { id: 'role', text: t('attach.members.role') },
  { id: 'version', text: t('attach.members.version'), value: (row) => row.version },
  { id: 'time', text: t('attach.members.time'), align: 'end', value: (row) => row.time },
])
</script>

<template>
  <DataTable :label="t('topology.members')" :rows="rows" :columns="columns" :row-key="(row) => row.id">
    <template #cell-role="{ row }">
      <template v-if="row.said?.reachability === 'ok'">{{ row.role }}</template>
      <template v-else-if="row.said?.isOutOfReach">{{ t('topology.card.outOfReach') }}</template>
      <template v-else>
        <p class="q-lost">{{ t(`topology.reachability.${row.said?.reachability ?? 'timeout'}`) }}</p>
        <small>{{ translate(row.said && textOf(row.said, 'reason')) }}</small>
      </template>
    </template>
  </DataTable>
  <Notice v-if="unreached.length > 0">
    {{ t('attach.members.outOfReach') }}
    <template #detail>{{ unreached.join(', ') }}</template>
  </Notice>
</template>
