<script setup lang="ts">
/** A row of totals for each member, and why a member has none. */
import { computed } from 'vue'
import type { MemberSessions } from '#contract/sessions'
import { textOf, t, type Translations } from '#core/base'
import { useFormat, useTime } from '#renderer/composables'
import { AgeText, DataTable, Panel, type Column } from '#renderer/ui'
import { tr, translate } from '#renderer/ui/i18n'
import type { Reading } from './reading'

defineProps<{ readings: readonly Reading[] }>()
const [format, time] = [useFormat(), useTime()]
const FIGURES: readonly [id: string, label: Translations, (sessions: MemberSessions) => string][] = [
  [
    'connections',
    t`Connections`,
    ({ connections, connectionsMax }) =>
      format.value.number(connections) + (connectionsMax === null ? '' : ` / ${format.value.number(connectionsMax)}`),
  ],
  ['states.active', t`Running`, ({ states }) => format.value.number(states.active)],
  ['states.waiting', t`Waiting`, ({ states }) => format.value.number(states.waiting)],
  [
    'states.idle-in-transaction',
    t`Idle in transaction`,
    ({ states }) => format.value.number(states['idle-in-transaction']),
  ],
  [
    'oldest',
    t`Oldest transaction`,
    ({ oldestTransactionMs }) => (oldestTransactionMs === null ? '–' : format.value.span(oldestTransactionMs)),
  ],
]
const columns = computed((): Column<Reading>[] => [
  { id: 'member', text: tr.context('activity')`Member`, isHeader: true, value: ({ name }) => name },
  ...FIGURES.map(([id, label, figureOf]): Column<Reading> => ({
    id,
    text: translate(label),
    align: 'end',
    value: ({ sessions }) => (sessions ? figureOf(sessions) : '–'),
  })),
  { id: 'read', text: tr`Last read`, width: '34%' },
])
</script>

<template>
  <Panel flush>
    <DataTable :rows="readings" :columns="columns" :row-key="({ nodeId }) => nodeId" :label="tr`Sessions by member`">
      <template #cell-read="{ row: { sessions, failure } }">
        <span v-if="failure" class="q-risk">{{ translate(textOf(failure, 'message')) }}</span>
        <span v-else-if="!sessions" class="faint">{{ tr`Reading the sessions` }}</span>
        <time v-else-if="time.recording">{{ format.when(sessions.atMs) }}</time>
        <AgeText v-else class="faint" :at-ms="sessions.atMs" />
      </template>
    </DataTable>
  </Panel>
</template>
