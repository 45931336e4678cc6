<script setup lang="ts">
/** Lists the members that would be observed, each with the status that it reports. */
import { computed } from 'vue'
import type { ConnectionTestReport } from '#contract/engines'
import { ROLE_LABELS } from '#contract/field-labels'
import { textOf } from '#core/base'
import { knownOr } from '#core/observation'
import { useFormat } from '../../composables'
import { REACHABILITY_LABELS } from '../../composables/labels/members'
import { DataTable, Notice, type Column } from '../../ui'
import { labelIn, tr, translate } from '../../ui/i18n'

const props = defineProps<{ report: ConnectionTestReport }>()
const format = useFormat()
const rows = computed(() =>
  props.report.membersFound.map((member) => {
    const said = props.report.observations.find(({ nodeId }) => nodeId === member.id)
    const [role, rttMs] = [said?.groups[0] && knownOr(said.groups[0].role, null), said && knownOr(said.rttMs, null)]
    return {
      ...member,
      said,
      role: role ? labelIn(ROLE_LABELS, role) : '–',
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
  { id: 'member', text: tr.context('attach')`Member`, isHeader: true, value: (row) => row.name },
  { id: 'address', text: tr`Address`, mono: true, value: (row) => (row.name === row.endpoint ? '' : row.endpoint) },
  { id: 'role', text: tr`Role` },
  { id: 'version', text: tr`Version`, value: (row) => row.version },
  { id: 'time', text: tr`Latency`, align: 'end', value: (row) => row.time },
])
</script>

<template>
  <DataTable :label="tr`Members`" :rows="rows" :columns="columns" :row-key="(row) => row.id">
    <template #cell-role="{ row }">
      <template v-if="row.said?.reachability === 'ok'">{{ row.role }}</template>
      <template v-else-if="row.said?.isOutOfReach">{{ tr`Not reachable from here` }}</template>
      <template v-else>
        <p class="q-lost">{{ labelIn(REACHABILITY_LABELS, row.said?.reachability ?? 'timeout') }}</p>
        <small>{{ translate(row.said && textOf(row.said, 'reason')) }}</small>
      </template>
    </template>
  </DataTable>
  <Notice v-if="unreached.length > 0">
    {{
      tr`Some members announce addresses that are not reachable from here. List every member’s published port, fill in the address map, or attach the Compose project. You can also attach now, but you will see only what the other members report about them.`
    }}
    <template #detail>{{ unreached.join(', ') }}</template>
  </Notice>
</template>
