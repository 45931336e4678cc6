<script setup lang="ts">
/** The replication slots of all members, and how much log each retains. The order does not depend on the values. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { isUnknown } from '#core/observation'
import { FormattedNumber, Panel } from '../../ui'
import { lagText } from './model'
import type { MemberReport } from './primary'

const props = defineProps<{ words: readonly MemberReport[] }>()
const { t, locale } = useI18n()
const rows = computed(() =>
  props.words.flatMap(({ nodeId, name: member, group }) =>
    (group.slots ?? [])
      .toSorted((one, other) => one.name.localeCompare(other.name))
      .map((slot) => ({
        ...slot,
        member,
        key: `${nodeId} ${slot.name}`,
        isTroubled: slot.state !== 'kept' || (!slot.isActive && group.role === 'primary'),
        keeps: isUnknown(slot.keptBytes) ? slot.keptBytes : lagText(Number(slot.keptBytes), 'bytes', locale.value),
      })),
  ),
)
</script>

<template>
  <Panel :heading="t('standbys.slots.heading')" :note="t('standbys.slots.note')" flush>
    <table :aria-label="t('standbys.slots.heading')">
      <thead>
        <tr>
          <th v-for="column of ['slot', 'on', 'kind', 'inUse', 'keeps']" :key="column" scope="col">
            {{ t(`standbys.slots.${column}`) }}
          </th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="row of rows" :key="row.key" :class="{ troubled: row.isTroubled }">
          <th scope="row">{{ row.name }}</th>
          <td>{{ row.member }}</td>
          <td>{{ t(`standbys.slots.${row.kind}`, { database: row.database ?? '' }) }}</td>
          <td>{{ t(row.isActive ? 'standbys.slots.yes' : 'standbys.slots.no') }}</td>
          <td>
            <FormattedNumber v-if="row.state !== 'lost'" :value="row.keeps" /> <span v-if="row.state !== 'kept'">{{
              t(`standbys.slots.${row.state}`)
            }}</span>
          </td>
        </tr>
      </tbody>
    </table>
  </Panel>
</template>

<style scoped>
table {
  width: 100%;
}
th,
td {
  padding: 6px var(--space-3);
  text-align: start;
  overflow-wrap: anywhere;
}
tr > :last-child {
  min-width: 96px;
  text-align: end;
}
tbody tr {
  border-top: 1px solid var(--line);
}
tbody th {
  font-weight: var(--weight-strong);
}
.troubled {
  background: var(--state-risk-soft);
}
.troubled > :last-child {
  color: var(--state-risk);
  font-weight: var(--weight-strong);
}
</style>
