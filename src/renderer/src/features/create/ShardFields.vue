<script setup lang="ts">
/**
 * Selects the number of shards of a new cluster, and their commit protocol. 0 shards means a single group that cannot
 * be sharded later.
 */
import { computed } from 'vue'
import { COMMIT_PROTOCOLS, SHARDS_MAX } from '#contract/shards'
import { Field, Notice, Segmented, Select } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { CREATE_COMMIT_LABELS } from './labels'

defineProps<{ isOnHosts: boolean }>()
const shards = defineModel<number>({ required: true })
const commit = defineModel<(typeof COMMIT_PROTOCOLS)[number]>('commit', { required: true })
const counts = computed(() =>
  Array.from({ length: SHARDS_MAX + 1 }, (_, value) => ({
    value,
    text: value === 0 ? tr.context('shards')`None` : value === 1 ? tr`1 group` : tr`${value} groups`,
  })),
)
</script>

<template>
  <div class="fields">
    <Field
      :label="tr`Shards`"
      :hint="
        shards === 0
          ? tr`One group holds all keys. Groups cannot be added later.`
          : tr`Keys are spread across groups of three members. You can add groups later.`
      "
      ><Select v-model="shards" :options="counts"
    /></Field>
    <Field v-if="shards > 0 && !isOnHosts" :label="tr`Commit`">
      <Segmented
        v-model="commit"
        :label="tr`Commit`"
        :options="COMMIT_PROTOCOLS.map((value) => ({ value, text: labelIn(CREATE_COMMIT_LABELS, value) }))"
      />
    </Field>
  </div>
  <Notice v-if="shards > 0 && !isOnHosts && commit === 'three-phase'" severity="warning">{{
    tr.context(
      'shards',
    )`Three-phase commit is for learning only. During a partition, one group may commit a transaction that another aborts.`
  }}</Notice>
</template>

<style scoped>
.fields {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-3) var(--space-4);
  align-items: start;
}
.fields > :first-child {
  flex: 1 1 180px;
}
</style>
