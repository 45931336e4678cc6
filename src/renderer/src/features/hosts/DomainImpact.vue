<script setup lang="ts">
/** What the loss of each failure domain does, and what that of the selected ones together does to each cluster. */
import { computed, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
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
import { Button, Checkbox, Panel } from '../../ui'
import { useInterval } from '../../ui/clock'
import type { DomainRow } from './model'
import { REFRESH_MS } from './useDomains'

const ROWS_MAX = 100
const props = defineProps<{ rows: readonly DomainRow[] }>()
const { t } = useI18n()
const access = useAccess()
const [client, clusters, operations] = [useConsole(), useClusters(), useOperations()]
const [formatMessage, formatFailure] = [useMessageFormatter(), useFailureFormatter()]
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
</script>

<template>
  <div class="domains">
    <Panel flush :heading="t('hosts.impact.domains')" :note="t('hosts.impact.prediction')">
      <table>
        <thead>
          <tr>
            <th v-for="column of ['domain', 'level', 'members', 'alone']" :key="column" scope="col" :class="column">
              {{ t(`hosts.impact.columns.${column}`) }}
            </th>
          </tr>
        </thead>
        <tbody>
          <tr v-for="{ level, name, members, outcome, clusterIds } of shown" :key="`${level} ${name}`">
            <td>
              <Checkbox
                :label="name"
                :model-value="selected.includes(name)"
                @update:model-value="select(name, $event)"
              />
            </td>
            <td>{{ t(`hosts.impact.levels.${level}`) }}</td>
            <td class="members">{{ members }}</td>
            <td v-if="outcome">
              {{ t(`hosts.impact.outcomes.${outcome}`) }}<span class="faint clusters">{{ namesOf(clusterIds) }}</span>
            </td>
            <td v-else class="faint">{{ t('hosts.impact.notAssessed') }}</td>
          </tr>
        </tbody>
      </table>
      <p v-if="rows.length > ROWS_MAX" class="faint">{{ t('hosts.impact.more', { n: rows.length - ROWS_MAX }) }}</p>
    </Panel>
    <Panel
      flush
      :heading="
        value?.names.length ? t('hosts.impact.title', { names: value.names.join(', ') }) : t('hosts.impact.whatIf')
      "
    >
      <template v-if="selected.length" #tools
        ><Button size="s" @press="selected = []">{{ t('hosts.impact.clear') }}</Button></template
      >
      <p v-if="failure" role="alert">{{ failureTextWithDetail(formatFailure(failure)) }}</p>
      <p v-else-if="!value?.names.length" class="faint">{{ t('hosts.impact.hint') }}</p>
      <div v-else aria-live="polite">
        <article v-for="impact of affected" :key="impact.clusterId">
          <strong>{{ impact.clusterName }}</strong>
          <span>{{ t(`hosts.impact.outcomes.${impact.outcome}`) }}</span>
          <span class="why">{{ formatMessage(impact.sentence) }}</span>
          <Button
            v-if="impact.operation && access.can('operate', impact.clusterId)"
            size="s"
            @press="planLeaderChange(impact)"
            >{{ t('hosts.impact.switchOver', { name: impact.leaderChanges[0]?.to }) }}</Button
          >
        </article>
        <p v-if="unaffectedCount" class="faint">
          {{ t('hosts.impact.unaffected', { n: unaffectedCount }, unaffectedCount) }}
        </p>
        <p v-if="clusters.list?.some(({ site }) => site)" class="faint">{{ t('hosts.impact.sites') }}</p>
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
table {
  width: 100%;
}
th,
td {
  height: 30px;
  padding: 0 var(--space-3);
  text-align: left;
}
th {
  white-space: nowrap;
}
td {
  border-top: 1px solid var(--line);
}
td:first-child {
  white-space: nowrap;
}
article,
.clusters {
  overflow-wrap: break-word;
}
td > .checkbox {
  display: flex;
}
.members {
  text-align: right;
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
strong {
  font-weight: var(--weight-strong);
}
.why {
  grid-column: 1 / -1;
  color: var(--text-2);
}
</style>
