<script setup lang="ts">
/** What would happen if one leader failed now, by candidate. */
import { computed } from 'vue'
import { ShieldCheck, ShieldOff, ShieldQuestion, ShieldX } from 'lucide-vue-next'
import type { Failover, ReadinessFinding } from '#contract/readiness'
import { DataTable, Panel, type Column } from '../../ui'
import { labelIn, tr, translate } from '../../ui/i18n'
import { READINESS_VERDICT_LABELS } from './labels'

const props = defineProps<{ failover: Failover; findings: readonly ReadinessFinding[] }>()
const ICONS = { works: ShieldCheck, unsafe: ShieldX, excluded: ShieldOff, blocked: ShieldOff, unknown: ShieldQuestion }
const DIFFERENCES_MAX = 3
const pause = computed(() => {
  const { duration, outcome } = props.failover
  if (duration) return tr`${duration.minMs / 1_000} to ${duration.maxMs / 1_000} s`
  return outcome === 'manual' || outcome === 'fails' ? tr`Until you act` : tr`Not predicted`
})
const worstOf = (codes: readonly string[]): ReadinessFinding[] =>
  props.findings.filter(({ code }) => codes.includes(code)).slice(0, DIFFERENCES_MAX)
const columns = computed((): Column<Failover['candidates'][number]>[] => [
  { id: 'candidate', text: tr`Candidate`, isHeader: true },
  { id: 'verdict', text: tr`Verdict` },
  { id: 'pause', text: tr`Writes stop for` },
  { id: 'loss', text: tr`Would lose`, value: (row) => (row.verdict === 'excluded' ? null : translate(row.loss)) },
  { id: 'different', text: tr`Changes afterwards` },
])
</script>

<template>
  <Panel flush :aria-label="tr`If ${failover.leader} failed now`">
    <header>
      <small>{{ tr`If ${failover.leader} failed now` }}</small>
      <h2>{{ translate(failover.headline) }}</h2>
    </header>
    <DataTable
      v-if="failover.candidates.length > 0"
      :label="tr`Candidate`"
      :rows="failover.candidates"
      :columns="columns"
      :row-key="(row) => row.nodeId"
    >
      <template #cell-candidate="{ row: each }">
        <b class="whole">{{ each.name }}</b> <small class="whole">{{ each.place }}</small>
      </template>
      <template #cell-verdict="{ row: each }">
        <span class="verdict whole" :class="each.verdict">
          <component :is="ICONS[each.verdict]" :size="14" aria-hidden="true" />{{
            labelIn(READINESS_VERDICT_LABELS, each.verdict)
          }}
        </span>
        <small v-if="each.verdict === 'excluded'">{{ each.excludedBy ?? tr`Not replicating, or not a voter` }}</small>
        <small v-else-if="!each.mayBeChosen">{{ tr`not preferred` }}</small>
      </template>
      <template #cell-pause="{ row }">
        <span v-if="row.verdict !== 'excluded'" class="whole" :title="failover.duration?.basis">{{ pause }}</span>
      </template>
      <template #cell-different="{ row: each }">
        <template v-if="each.verdict !== 'excluded'">
          <p v-for="{ code, severity, title } of worstOf(each.differences)" :key="code" :class="severity">
            {{ translate(title) }}
          </p>
          <small v-if="each.differences.length > DIFFERENCES_MAX">{{
            tr.context('readiness')`and ${each.differences.length - DIFFERENCES_MAX} more`
          }}</small>
          <span v-else-if="each.differences.length === 0" class="faint">{{ tr.context('readiness')`None` }}</span>
        </template>
      </template>
    </DataTable>
  </Panel>
</template>

<style scoped>
header {
  border-bottom: 1px solid var(--line);
  padding: var(--space-2) var(--space-3);
}
h2 {
  font-size: var(--figure-m);
}
p + p {
  margin-top: var(--space-1);
}
.whole {
  white-space: nowrap;
}
.verdict {
  display: flex;
  align-items: center;
  gap: var(--space-1);
  font-weight: var(--weight-medium);
}
.works {
  color: var(--state-ok);
}
.unsafe,
.critical {
  color: var(--state-lost);
}
</style>
