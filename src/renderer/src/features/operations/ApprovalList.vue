<script setup lang="ts">
/** The changes of a cluster that await a second person, or have been approved and not yet run. */
import { computed, ref } from 'vue'
import { personOf } from '#contract/approvals'
import { useFormat, useOperations } from '../../composables'
import { useApprovals } from '../../composables/operations/useApprovals'
import { Badge, Button, Panel } from '../../ui'
import { useNow } from '../../ui/clock'
import { tr, translate } from '../../ui/i18n'
import ApprovalDialog from './ApprovalDialog.vue'

const props = defineProps<{ clusterId: string }>()
const [format, operations, nowMs] = [useFormat(), useOperations(), useNow()]
const all = useApprovals(props.clusterId)
const shown = computed(() =>
  all.value.filter(
    ({ id, expiresAtMs, approvedBy }) => expiresAtMs > nowMs.value && !(approvedBy && operations.runs.has(id)),
  ),
)
const openedId = ref<string | null>(null)
const opened = computed(() => shown.value.find(({ id }) => id === openedId.value))
</script>

<template>
  <Panel v-if="shown.length > 0" :heading="tr`Requests for approval`">
    <ul>
      <li v-for="{ id, summary, author, expiresAtMs, approvedBy } of shown" :key="id">
        <div>
          <b>{{ translate(summary) }}</b> <code class="faint">{{ id }}</code>
          <small>{{ tr`Requested by ${personOf(author)}, valid until ${format.clock(expiresAtMs)}` }}</small>
        </div>
        <Badge :tone="approvedBy ? 'ok' : 'neutral'">{{
          approvedBy ? tr`Approved by ${personOf(approvedBy)}` : tr`Awaiting approval`
        }}</Badge>
        <Button size="s" :aria-label="`${tr`Review`}: ${id}`" @press="openedId = id">{{ tr`Review` }}…</Button>
      </li>
    </ul>
    <ApprovalDialog v-if="opened" :approval="opened" @close="openedId = null" />
  </Panel>
</template>

<style scoped>
ul {
  display: grid;
  gap: var(--space-3);
}
li {
  display: grid;
  grid-template-columns: 1fr auto auto;
  align-items: center;
  gap: var(--space-3);
  overflow-wrap: anywhere;
}
small {
  display: block;
}
</style>
