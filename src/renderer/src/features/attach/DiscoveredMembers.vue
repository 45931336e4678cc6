<script setup lang="ts">
/** Lists the members that would be observed, each with the status that it reports. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ConnectionTestReport } from '#contract/engines'
import { textOf } from '#core/base'
import { knownOr } from '#core/observation'
import { useTranslation, useFormat } from '../../composables'

const props = defineProps<{ report: ConnectionTestReport }>()
const COLUMNS = ['member', 'address', 'role', 'version', 'time'] as const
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
</script>

<template>
  <table>
    <thead>
      <tr>
        <th v-for="column of COLUMNS" :key="column" scope="col">{{ t(`attach.members.${column}`) }}</th>
      </tr>
    </thead>
    <tbody>
      <tr v-for="row of rows" :key="row.id">
        <th scope="row" :colspan="row.name === row.endpoint ? 2 : 1">{{ row.name }}</th>
        <td v-if="row.name !== row.endpoint" class="mono">{{ row.endpoint }}</td>
        <template v-if="row.said?.reachability === 'ok'"
          ><td>{{ row.role }}</td>
          <td>{{ row.version }}</td>
          <td class="figure">{{ row.time }}</td></template
        >
        <td v-else colspan="3">
          <span class="silent">{{ t(`topology.reachability.${row.said?.reachability ?? 'timeout'}`) }}</span
          ><small>{{ translate(row.said && textOf(row.said, 'reason')) }}</small>
        </td>
      </tr>
    </tbody>
  </table>
</template>

<style scoped>
table {
  width: 100%;
}
th,
td {
  padding: 6px var(--space-3);
  text-align: left;
  overflow-wrap: anywhere;
}
thead th {
  white-space: nowrap;
}
tbody > tr > * {
  border-top: 1px solid var(--line);
}
tbody th {
  color: var(--text-1);
  font-weight: var(--weight-strong);
}
thead th:last-child,
.figure {
  text-align: right;
}
.silent {
  display: block;
  color: var(--state-lost);
}
small {
  user-select: text;
}
</style>
