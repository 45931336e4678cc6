<script setup lang="ts">
/** One consumer group: its problem, and its worst partitions. */
import type { ConsumerGroupRow } from '#core/observe'
import { useFormat, useMessageFormatter } from '../../composables'
import { Notice } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { GROUP_DETAIL_LABELS } from './labels'

defineProps<{ clusterId: string; group: ConsumerGroupRow | undefined }>()
const [format, formatMessage] = [useFormat(), useMessageFormatter()]
const amount = (value: bigint | number | null): string => (value === null ? '–' : format.value.number(value))
</script>

<template>
  <p v-if="!group">{{ tr`This group is not listed at the selected time.` }}</p>
  <div v-else class="detail">
    <template v-if="group.issue">
      <Notice severity="warning">{{ formatMessage(group.issue.sentence) }}</Notice>
      <div v-for="part of ['cause', 'advice'] as const" :key="part">
        <h3>{{ labelIn(GROUP_DETAIL_LABELS, part) }}</h3>
        <p>{{ formatMessage({ key: group.issue[part], parameters: {} }) }}</p>
      </div>
    </template>
    <p class="faint">
      {{
        tr`Reported by the group’s coordinator, ${group.coordinator}, at ${format.clock(group.atMs)}. Protocol: ${group.protocol}.`
      }}
    </p>
    <section v-for="{ id, lag, committed, end, consumer, stillForMs } of group.partitions" :key="id">
      <RouterLink :to="{ name: 'groups', params: { clusterId }, query: { group: id } }">{{ id }}</RouterLink>
      <dl>
        <dt>{{ tr`Lag (records)` }}</dt>
        <dd>{{ amount(lag) }}</dd>
        <template v-if="stillForMs > 0">
          <dt>{{ tr`No commit for` }}</dt>
          <dd>{{ format.duration(stillForMs) }}</dd>
        </template>
        <dt>{{ tr`Committed offset` }}</dt>
        <dd>{{ amount(committed) }}</dd>
        <dt>{{ tr`End offset` }}</dt>
        <dd>{{ amount(end) }}</dd>
        <dt>{{ tr`Consumer` }}</dt>
        <dd>{{ consumer ?? '–' }}</dd>
      </dl>
    </section>
    <p v-if="group.partitionCount > group.partitions.length" class="faint">
      {{ tr`${amount(group.partitionCount - group.partitions.length)} more are not shown.` }}
    </p>
  </div>
</template>

<style scoped>
.detail {
  display: flex;
  flex-direction: column;
  gap: var(--space-3);
  overflow-wrap: anywhere;
}
section {
  padding-top: var(--space-2);
  border-top: 1px solid var(--line);
}
dl {
  display: grid;
  grid-template-columns: max-content 1fr;
  gap: 1px var(--space-3);
}
dt {
  align-self: center;
  color: var(--text-3);
  font-size: var(--text-s);
}
dd {
  text-align: right;
  font-variant-numeric: tabular-nums;
}
</style>
