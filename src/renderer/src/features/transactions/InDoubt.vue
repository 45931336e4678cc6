<script setup lang="ts">
/** The in-doubt transactions, oldest first, with a diagram of the selected one. */
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ShardsDerivation, TransactionInDoubt } from '#core/observe'
import { useFormat } from '../../composables'
import CommandLine from '../../components/shards/CommandLine.vue'
import InDoubtDrawing from '../../components/shards/InDoubtDrawing.vue'
import { Panel } from '../../ui'

const props = defineProps<{ shards: ShardsDerivation; name: string; isHeard: boolean }>()
const KEYS_SHOWN_MAX = 3
const { t } = useI18n()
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
  t('transactions.doubt.groups', { groups: ids.join(', ') }, ids.length)
</script>

<template>
  <Panel flush :heading="t('transactions.doubt.title')" :note="t('transactions.doubt.note')">
    <template v-if="selected">
      <div class="scroll">
        <table>
          <thead>
            <tr>
              <th v-for="column of ['id', 'since', 'keys', 'yes', 'waits']" :key="column" scope="col">
                {{ t(`transactions.doubt.columns.${column}`) }}
              </th>
            </tr>
          </thead>
          <tbody>
            <tr
              v-for="each of shards.inDoubt"
              :key="each.id"
              :class="{ chosen: each === selected }"
              @click="selectedId = each.id"
            >
              <th scope="row">
                <button type="button" class="mono" :aria-pressed="each === selected">{{ each.id }}</button>
              </th>
              <td class="tabular">
                <b>{{ format.span(each.forMs) }}</b> <small>{{ format.clock(each.sinceAtMs) }}</small>
              </td>
              <td class="keys"><b>{{ keysOf(each) }}</b></td>
              <td>{{ groupsOf(each.holders.map(({ group }) => group)) }}</td>
              <td :class="{ lost: each.isBlocked }">
                {{
                  each.waitsFor.includes(each.coordinator)
                    ? t('transactions.doubt.decides', { group: each.coordinator })
                    : groupsOf(each.waitsFor)
                }}
              </td>
            </tr>
          </tbody>
        </table>
      </div>
      <div class="part">
        <p v-if="shards.inDoubtCount > shards.inDoubt.length" class="faint">
          {{ t('transactions.doubt.more', { n: shards.inDoubtCount - shards.inDoubt.length }) }}
        </p>
        <InDoubtDrawing :transaction="selected" />
        <CommandLine :words="['data', 'transactions', '--cluster', name]" />
      </div>
    </template>
    <p v-else-if="!isHeard" class="calm">{{ t('transactions.unknown') }}</p>
    <p v-else class="calm">
      {{
        unreachableGroups.length > 0
          ? t('transactions.doubt.unheard', { groups: groupsOf(unreachableGroups) })
          : t('transactions.doubt.none')
      }}
      <template v-if="shards.lastWaitedMs !== null">{{
        t('transactions.doubt.last', { time: format.span(shards.lastWaitedMs) })
      }}</template>
    </p>
  </Panel>
</template>

<style scoped>
.scroll {
  max-height: 200px;
  overflow: auto;
}
table {
  width: 100%;
  white-space: nowrap;
}
th,
td {
  height: 32px;
  padding: 0 var(--space-2);
  text-align: left;
}
th:first-child {
  padding-left: var(--space-3);
}
tr {
  border-bottom: 1px solid var(--line);
}
tbody tr:hover {
  background: var(--surface-hover);
}
tbody .chosen,
tbody .chosen:hover {
  background: var(--surface-selected);
  box-shadow: inset 3px 0 var(--accent);
}
button {
  min-height: var(--control-s);
  padding: 0;
  border: 0;
  background: none;
  font-weight: var(--weight-normal);
}
b {
  font-weight: var(--weight-strong);
}
.keys {
  width: 40%;
  max-width: 0;
  overflow: hidden;
  text-overflow: ellipsis;
}
.lost {
  color: var(--state-lost);
  font-weight: var(--weight-medium);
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
