<script setup lang="ts">
/** Shows the effective options of the cluster, based on what each process was started with. */
import { computed } from 'vue'
import type { ManagedClusterState } from '#contract/managed'
import { PROTOCOLS } from '#managed/core/protocols'
import { isOperationInProgress } from '#contract/managed-change'
import { OPTION_NAME_LABELS, PROTOCOL_LABELS } from '../../composables/labels/managed'
import { Badge, Button, DataTable, Notice, type Column } from '../../ui'
import { findLabel, labelIn, tr } from '../../ui/i18n'
import { OPTION_CHANGE_LABELS, OPTION_UNKNOWN_LABELS, OPTION_WHY_LABELS } from './labels'
import { optionRows, outdatedMembers, type OptionRow } from './options'
import { useOptionText } from './useOptionText'

const props = defineProps<{ state: ManagedClusterState; isLive: boolean; disabled: boolean }>()
const emit = defineEmits<{ goOn: [] }>()
const textOf = useOptionText()
/** What cannot change comes first, as plain text. */
const lines = computed((): { key: string; text?: string; option?: OptionRow }[] => [
  { key: 'protocol', text: labelIn(PROTOCOL_LABELS, props.state.protocol) },
  {
    key: 'machine',
    text: PROTOCOLS[props.state.protocol].leaderless
      ? tr`Key-value pairs, counters and sets that merge without consensus`
      : tr`Key-value pairs, locks, queues and counters, with client sessions`,
  },
  ...optionRows(props.state, props.isLive).map((option) => ({ key: option.key, option })),
])
const outdated = computed(() =>
  props.isLive && !isOperationInProgress(props.state.operation) ? outdatedMembers(props.state) : [],
)
const unknownOf = ({ inForce }: OptionRow): string =>
  inForce.kind === 'unknown' ? labelIn(OPTION_UNKNOWN_LABELS, inForce.why) : ''
const columns = computed((): Column<(typeof lines.value)[number]>[] => [
  {
    id: 'option',
    text: tr`Option`,
    width: '22%',
    isHeader: true,
    value: (row) => findLabel(OPTION_NAME_LABELS, row.key) ?? row.key,
  },
  { id: 'inForce', text: tr`Current value`, width: '28%', value: (row) => row.text },
  { id: 'change', text: tr`How to change` },
])
</script>

<template>
  <div class="options">
    <Notice v-if="outdated.length > 0" class="told" severity="warning">
      {{ tr`Members still using the old values: ${outdated.join(', ')}.` }}
      <template #actions
        ><Button size="s" :disabled="disabled" @press="emit('goOn')">{{ tr`Resume…` }}</Button></template
      >
    </Notice>
    <DataTable :label="tr`Cluster options`" :rows="lines" :columns="columns" :row-key="(row) => row.key">
      <template #cell-inForce="{ row: { option } }">
        <div v-if="option" class="value">
          <template v-if="option.inForce.kind === 'all'"
            ><span>{{ textOf(option.inForce.value) }}</span><Badge v-if="option.isDefault">{{ tr`default` }}</Badge
            ><small v-if="option.usual">{{ tr`default ${textOf(option.usual)}` }}</small></template
          >
          <ul v-else-if="option.inForce.kind === 'differs'" class="views">
            <li v-for="view of option.inForce.views" :key="textOf(view.value)">
              <span>{{ textOf(view.value) }}</span><small>{{ view.nodeIds.join(', ') }}</small>
            </li>
          </ul>
          <span v-else role="img" class="dash" :aria-label="unknownOf(option)" :title="unknownOf(option)">–</span>
          <small v-if="option.inForce.kind === 'unknown' && option.next === null" class="next">{{
            unknownOf(option)
          }}</small>
          <small v-if="option.next" class="next">{{ tr`${textOf(option.next)} after the next start` }}</small>
        </div>
      </template>
      <template #cell-change="{ row }">
        <span class="q-muted">{{ labelIn(OPTION_CHANGE_LABELS, row.option?.change ?? 'fixed') }}</span> <small>{{
          findLabel(OPTION_WHY_LABELS, row.key) ?? row.key
        }}</small>
      </template>
    </DataTable>
  </div>
</template>

<style scoped>
.told {
  margin: var(--space-3) var(--space-3) var(--space-2);
}
.value {
  white-space: nowrap;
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
</style>
