<script setup lang="ts">
/** What the loss of each failure domain does, and what that of the selected ones together does to each cluster. */
import { computed, shallowRef, watch } from 'vue'
import type { Impact } from '#contract/placement'
import { ok } from '#core/base'
import {
  failureTextWithDetail,
  useAccess,
  useClusters,
  useConsole,
  useFailureFormatter,
  useMessageFormatter,
  useOperations,
  useRequest,
} from '../../composables'
import { Button, Checkbox, DataTable, Panel, type Column } from '../../ui'
import { useInterval } from '../../ui/clock'
import { labelIn, tr } from '../../ui/i18n'
import { IMPACT_LEVEL_LABELS, IMPACT_OUTCOME_LABELS } from './labels'
import type { DomainRow } from './model'
import { REFRESH_MS } from './useDomains'

const ROWS_MAX = 100
const props = defineProps<{ rows: readonly DomainRow[] }>()
const access = useAccess()
const client = useConsole()
const clusters = useClusters()
const operations = useOperations()
const formatMessage = useMessageFormatter()
const formatFailure = useFailureFormatter()
const selected = shallowRef<readonly string[]>([])
const select = (name: string, isSelected: boolean): void =>
  void (selected.value = [...selected.value.filter((each) => each !== name), ...(isSelected ? [name] : [])])

const { run, busy, failure, value } = useRequest(async (signal) => {
  const names = [...selected.value]
  const impacts = names.length === 0 ? ok([]) : await client.call('placement.impact', { names }, { signal })
  return impacts.ok ? ok({ names, impacts: impacts.value }) : impacts
})
watch(selected, () => void run())
useInterval(REFRESH_MS, () => void (busy.value || run()))
const isUnaffected = ({ outcome, unplaced }: Impact): boolean => outcome === 'unaffected' && unplaced.length === 0
const affected = computed(() => value.value?.impacts.filter((each) => !isUnaffected(each)) ?? [])
const unaffectedCount = computed(() => value.value?.impacts.filter(isUnaffected).length ?? 0)
const shown = computed(() => props.rows.slice(0, ROWS_MAX))
const namesOf = (clusterIds: readonly string[]): string =>
  clusterIds.map((id) => clusters.byId(id)?.name ?? id).join(', ')

function planLeaderChange({ clusterId, operation, leaderChanges: [change] }: Impact): void {
  if (operation !== null && change !== undefined)
    operations.plan(clusterId, operation, { to: change.toId, ...(change.group !== null && { group: change.group }) })
}
const columns = computed((): Column<DomainRow>[] => [
  { id: 'domain', text: tr`Domain` },
  { id: 'level', text: tr.context('hosts')`Level`, value: (row) => labelIn(IMPACT_LEVEL_LABELS, row.level) },
  { id: 'members', text: tr.context('hosts')`Members`, align: 'end', value: (row) => row.members },
  { id: 'alone', text: tr`If it alone goes down` },
])
</script>

<template>
  <div class="domains">
    <Panel flush :heading="tr`What if`" :note="tr`A prediction, not the current state`">
      <DataTable :label="tr`What if`" :rows="shown" :columns="columns" :row-key="(row) => `${row.level} ${row.name}`">
        <template #cell-domain="{ row: { name } }">
          <Checkbox :label="name" :model-value="selected.includes(name)" @update:model-value="select(name, $event)" />
        </template>
        <template #cell-alone="{ row }">
          <template v-if="row.outcome">
            {{ labelIn(IMPACT_OUTCOME_LABELS, row.outcome)
            }}<span class="faint clusters">{{ namesOf(row.clusterIds) }}</span>
          </template>
          <span v-else class="faint">{{ tr`Select to assess` }}</span>
        </template>
      </DataTable>
      <p v-if="rows.length > ROWS_MAX" class="faint">
        {{ tr`${rows.length - ROWS_MAX} more. Filter by name to find them.` }}
      </p>
    </Panel>
    <Panel flush :heading="value?.names.length ? tr`Impact of losing ${value.names.join(', ')} now` : tr`Impact`">
      <template v-if="selected.length" #tools
        ><Button size="s" @press="selected = []">{{ tr`Clear selection` }}</Button></template
      >
      <p v-if="failure" role="alert">{{ failureTextWithDetail(formatFailure(failure)) }}</p>
      <p v-else-if="!value?.names.length" class="faint">
        {{ tr`Select failure domains to see what would happen to each cluster if they went down together.` }}
      </p>
      <div v-else aria-live="polite">
        <article v-for="impact of affected" :key="impact.clusterId">
          <strong>{{ impact.clusterName }}</strong>
          <span>{{ labelIn(IMPACT_OUTCOME_LABELS, impact.outcome) }}</span>
          <span class="why">{{ formatMessage(impact.sentence) }}</span>
          <Button
            v-if="impact.operation && access.can('operate', impact.clusterId)"
            size="s"
            @press="planLeaderChange(impact)"
            >{{ tr`Plan a switchover to ${impact.leaderChanges[0]?.to ?? ''}` }}</Button
          >
        </article>
        <p v-if="unaffectedCount" class="faint">
          {{ unaffectedCount === 1 ? tr`1 cluster is unaffected.` : tr`${unaffectedCount} clusters are unaffected.` }}
        </p>
        <p v-if="clusters.list?.some(({ site }) => site)" class="faint">
          {{ tr`Clusters at other sites are not included. Each site’s server assesses its own clusters.` }}
        </p>
      </div>
    </Panel>
  </div>
</template>

<style scoped>
.domains {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(min(100%, 440px), 1fr));
  align-items: start;
  gap: var(--space-3);
}
.domains > .panel {
  border: 1px dashed var(--line-control);
}
article,
.clusters {
  overflow-wrap: break-word;
}
.checkbox {
  white-space: nowrap;
  display: flex;
}
.clusters {
  margin-left: var(--space-2);
}
p,
article {
  padding: var(--space-2) var(--space-3);
}
article {
  display: grid;
  grid-template-columns: minmax(0, 1fr) auto;
  justify-items: start;
  gap: var(--space-1) var(--space-3);
}
article + * {
  border-top: 1px solid var(--line);
}
.why {
  grid-column: 1 / -1;
  color: var(--text-2);
}
</style>
