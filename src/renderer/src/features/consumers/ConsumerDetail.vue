<script setup lang="ts">
/** One consumer group: its problem, and its worst partitions. */
import { useI18n } from 'vue-i18n'
import type { ConsumerGroupRow } from '#core/observe'
import { useFormat, useMessageFormatter } from '../../composables'
import { Notice } from '../../ui'

defineProps<{ clusterId: string; group: ConsumerGroupRow | undefined }>()
const { t } = useI18n()
const [format, formatMessage] = [useFormat(), useMessageFormatter()]
const amount = (value: bigint | number | null): string => (value === null ? '–' : format.value.number(value))
</script>

<template>
  <p v-if="!group">{{ t('consumers.gone') }}</p>
  <div v-else class="detail">
    <template v-if="group.issue">
      <Notice severity="warning">{{ formatMessage(group.issue.sentence) }}</Notice>
      <div v-for="part of ['cause', 'advice'] as const" :key="part">
        <h3>{{ t(`groups.detail.${part}`) }}</h3>
        <p>{{ formatMessage({ key: group.issue[part], parameters: {} }) }}</p>
      </div>
    </template>
    <p class="faint">
      {{
        t('consumers.source', {
          coordinator: group.coordinator,
          protocol: group.protocol,
          when: format.clock(group.atMs),
        })
      }}
    </p>
    <section v-for="{ id, lag, committed, end, consumer, stillForMs } of group.partitions" :key="id">
      <RouterLink :to="{ name: 'groups', params: { clusterId }, query: { group: id } }">{{ id }}</RouterLink>
      <dl>
        <dt>{{ t('consumers.columns.lag') }}</dt>
        <dd>{{ amount(lag) }}</dd>
        <template v-if="stillForMs > 0">
          <dt>{{ t('consumers.columns.still') }}</dt>
          <dd>{{ format.duration(stillForMs) }}</dd>
        </template>
        <dt>{{ t('consumers.committed') }}</dt>
        <dd>{{ amount(committed) }}</dd>
        <dt>{{ t('consumers.end') }}</dt>
        <dd>{{ amount(end) }}</dd>
        <dt>{{ t('consumers.consumer') }}</dt>
        <dd>{{ consumer ?? '–' }}</dd>
      </dl>
    </section>
    <p v-if="group.partitionCount > group.partitions.length" class="faint">
      {{ t('consumers.more', { n: amount(group.partitionCount - group.partitions.length) }) }}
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
