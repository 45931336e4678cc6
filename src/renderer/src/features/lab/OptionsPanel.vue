<script setup lang="ts">
/** Shows the effective options of the cluster, based on what each process was started with. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ManagedClusterState } from '#contract/managed'
import { PROTOCOLS } from '#managed/core/protocols'
import { isOperationInProgress } from '#contract/managed-change'
import { Badge, Button, Notice } from '../../ui'
import { optionRows, outdatedMembers, type OptionRow } from './options'
import { useOptionText } from './useOptionText'

const props = defineProps<{ state: ManagedClusterState; isLive: boolean; disabled: boolean }>()
const emit = defineEmits<{ goOn: [] }>()
const { t } = useI18n()
const textOf = useOptionText()
const rows = computed(() => optionRows(props.state, props.isLive))
const outdated = computed(() =>
  props.isLive && !isOperationInProgress(props.state.operation) ? outdatedMembers(props.state) : [],
)
const unknownOf = ({ inForce }: OptionRow): string =>
  inForce.kind === 'unknown' ? t(`options.unknown.${inForce.why}`) : ''
</script>

<template>
  <div class="options">
    <Notice v-if="outdated.length > 0" class="told" severity="warning">
      {{ t('options.outdated', { names: outdated.join(', ') }) }}
      <template #actions
        ><Button size="s" :disabled="disabled" @press="emit('goOn')">{{ t('options.goOn') }}</Button></template
      >
    </Notice>
    <div class="scroll">
      <table>
        <caption class="visually-hidden">
          {{ t('options.caption') }}
        </caption>
        <thead>
          <tr>
            <th v-for="column of ['option', 'inForce', 'change'] as const" :key="column" scope="col">
              {{ t(`options.columns.${column}`) }}
            </th>
          </tr>
        </thead>
        <tbody>
          <tr
            v-for="[key, text] of [
              ['protocol', t(`simulator.protocols.${state.protocol}`)],
              ['machine', t(PROTOCOLS[state.protocol].leaderless ? 'options.store' : 'options.machine')],
            ] as const"
            :key="key"
          >
            <th scope="row">{{ t(`options.names.${key}`) }}</th>
            <td class="value wrap">{{ text }}</td>
            <td class="how">{{ t('options.changes.fixed') }} <small>{{ t(`options.why.${key}`) }}</small></td>
          </tr>
          <tr v-for="row of rows" :key="row.key">
            <th scope="row">{{ t(`options.names.${row.key}`) }}</th>
            <td class="value">
              <template v-if="row.inForce.kind === 'all'"
                ><span>{{ textOf(row.inForce.value) }}</span
                ><Badge v-if="row.isDefault">{{ t('options.default') }}</Badge
                ><small v-if="row.usual">{{ t('options.usual', { value: textOf(row.usual) }) }}</small></template
              >
              <ul v-else-if="row.inForce.kind === 'differs'" class="views">
                <li v-for="view of row.inForce.views" :key="textOf(view.value)">
                  <span>{{ textOf(view.value) }}</span><small>{{ view.nodeIds.join(', ') }}</small>
                </li>
              </ul>
              <span v-else role="img" class="dash" :aria-label="unknownOf(row)" :title="unknownOf(row)">–</span>
              <small v-if="row.inForce.kind === 'unknown' && row.next === null" class="next">{{
                unknownOf(row)
              }}</small>
              <small v-if="row.next" class="next">{{ t('options.next', { value: textOf(row.next) }) }}</small>
            </td>
            <td class="how">
              {{ t(`options.changes.${row.change}`) }} <small>{{ t(`options.why.${row.key}`) }}</small>
            </td>
          </tr>
        </tbody>
      </table>
    </div>
  </div>
</template>

<style scoped>
.told {
  margin: var(--space-3) var(--space-3) var(--space-2);
}
.scroll {
  overflow-x: auto;
}
table {
  width: 100%;
  font-variant-numeric: tabular-nums;
}
th,
td {
  padding: 5px var(--space-3);
  border-bottom: 1px solid var(--line);
  text-align: left;
  vertical-align: top;
}
tbody tr:last-child > * {
  border-bottom: 0;
}
tbody th {
  width: 22%;
  font-weight: var(--weight-medium);
}
.value {
  width: 28%;
  white-space: nowrap;
}
.value.wrap {
  white-space: normal;
}
.value > span {
  margin-right: var(--space-2);
}
.views li {
  display: flex;
  align-items: baseline;
  gap: var(--space-2);
  color: var(--state-risk);
}
.dash {
  display: inline-block;
  color: var(--text-3);
}
.next {
  display: block;
}
.dash + .next {
  display: inline;
}
@media (max-width: 640px) {
  .value {
    white-space: normal;
  }
  .value > span:first-child {
    display: block;
  }
}
.how {
  color: var(--text-2);
}
.how small {
  margin-left: var(--space-1);
}
</style>
