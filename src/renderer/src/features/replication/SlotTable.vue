<script setup lang="ts">
/** The replication slots of all members, and how much log each retains. The order does not depend on the values. */
import { computed } from 'vue'
import { isUnknown } from '#core/observation'
import { DataTable, FormattedNumber, Panel, type Column } from '../../ui'
import { labelIn, locale, tr } from '../../ui/i18n'
import { SLOT_STATE_LABELS, slotKindLabels } from './labels'
import { lagText } from './model'
import type { MemberReport } from './primary'

const props = defineProps<{ words: readonly MemberReport[] }>()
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
const columns = computed((): Column<(typeof rows.value)[number]>[] => [
  { id: 'slot', text: tr`Slot`, isHeader: true, value: (row) => row.name },
  { id: 'on', text: tr.context('standbys-slots')`Member`, value: (row) => row.member },
  { id: 'kind', text: tr`Type`, value: (row) => labelIn(slotKindLabels(row.database ?? ''), row.kind) },
  { id: 'inUse', text: tr.context('standbys')`Active`, value: (row) => (row.isActive ? tr`yes` : tr`no`) },
  { id: 'keeps', text: tr`Retained`, align: 'end' },
])
</script>

<template>
  <Panel :heading="tr`Replication slots`" :note="tr`WAL retained by each slot`" flush>
    <DataTable
      :label="tr`Replication slots`"
      :rows="rows"
      :columns="columns"
      :row-key="(row) => row.key"
      :tone="(row) => (row.isTroubled ? 'risk' : null)"
    >
      <template #cell-keeps="{ row }">
        <FormattedNumber v-if="row.state !== 'lost'" :value="row.keeps" /> <span v-if="row.state !== 'kept'">{{
          labelIn(SLOT_STATE_LABELS, row.state)
        }}</span>
      </template>
    </DataTable>
  </Panel>
</template>
