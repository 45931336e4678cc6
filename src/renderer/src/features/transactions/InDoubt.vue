<script setup lang="ts">
/** The in-doubt transactions, oldest first, with a diagram of the selected one. */
import { computed, ref } from 'vue'
import type { ShardsDerivation, TransactionInDoubt } from '#core/observe'
import { useFormat } from '../../composables'
import CommandLine from '../../components/shards/CommandLine.vue'
import InDoubtDrawing from '../../components/shards/InDoubtDrawing.vue'
import { DataTable, Panel, type Column } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ shards: ShardsDerivation; name: string; isHeard: boolean }>()
const KEYS_SHOWN_MAX = 3
const format = useFormat()
const selectedId = ref<string | null>(null)
const selected = computed(
  () => props.shards.inDoubt.find(({ id }) => id === selectedId.value) ?? props.shards.inDoubt[0],
)
const unreachableGroups = computed(() =>
  props.shards.groups.filter(({ state, keys }) => state !== 'empty' && typeof keys !== 'number').map(({ id }) => id),
)

function keysOf({ holders }: TransactionInDoubt): string {
  const named = holders.flatMap(({ keys }) => keys).slice(0, KEYS_SHOWN_MAX)
  const more = holders.reduce((sum, { keyCount }) => sum + keyCount, 0) - named.length
  return `${named.join(', ')}${more > 0 ? ` +${more}` : ''}`
}
const groupsOf = (ids: readonly number[]): string =>
  ids.length === 1 ? tr`group ${ids.join(', ')}` : tr`groups ${ids.join(', ')}`
const columns = computed((): Column<TransactionInDoubt>[] => [
  { id: 'id', text: tr`ID`, isHeader: true },
  { id: 'since', text: tr`Since` },
  { id: 'keys', text: tr`Locked keys` },
  { id: 'yes', text: tr`Prepared`, value: (row) => groupsOf(row.holders.map(({ group }) => group)) },
  { id: 'waits', text: tr`Waiting for` },
])
</script>

<template>
  <Panel flush :heading="tr`In doubt`" :note="tr`prepared, and blocked until the outcome is known`">
    <template v-if="selected">
      <div class="scroll">
        <DataTable
          :label="tr`In doubt`"
          :rows="shards.inDoubt"
          :columns="columns"
          :row-key="(row) => row.id"
          :tone="(row) => (row === selected ? 'selected' : null)"
          openable
          @open="selectedId = $event.id"
        >
          <template #cell-id="{ row }">
            <code :aria-current="row === selected">{{ row.id }}</code>
          </template>
          <template #cell-since="{ row }">
            <b class="tabular">{{ format.span(row.forMs) }}</b> <small>{{ format.clock(row.sinceAtMs) }}</small>
          </template>
          <template #cell-keys="{ row }">
            <b class="keys">{{ keysOf(row) }}</b>
          </template>
          <template #cell-waits="{ row }">
            <span :class="{ 'q-lost': row.isBlocked }">{{
              row.waitsFor.includes(row.coordinator)
                ? tr`group ${row.coordinator}, the coordinator`
                : groupsOf(row.waitsFor)
            }}</span>
          </template>
        </DataTable>
      </div>
      <div class="part">
        <p v-if="shards.inDoubtCount > shards.inDoubt.length" class="faint">
          {{ tr`At least ${shards.inDoubtCount - shards.inDoubt.length} more are in doubt.` }}
        </p>
        <InDoubtDrawing :transaction="selected" />
        <CommandLine :words="['data', 'transactions', '--cluster', name]" />
      </div>
    </template>
    <p v-else-if="!isHeard" class="calm">{{ tr`Unknown: no member has responded recently.` }}</p>
    <p v-else class="calm">
      {{
        unreachableGroups.length > 0
          ? tr`The responding groups have no in-doubt transactions. No response from: ${groupsOf(unreachableGroups)}.`
          : tr`No transactions are in doubt.`
      }}
      <template v-if="shards.lastWaitedMs !== null">{{
        tr`The last in-doubt transaction waited ${format.span(shards.lastWaitedMs)}.`
      }}</template>
    </p>
  </Panel>
</template>

<style scoped>
.scroll {
  max-height: 200px;
  overflow: auto;
}
.keys {
  overflow-wrap: anywhere;
}
.part {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: var(--space-2);
  padding: var(--space-3);
}
.calm {
  padding: var(--space-4) var(--space-3);
  color: var(--text-2);
}
</style>
