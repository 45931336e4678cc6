<script setup lang="ts">
/** Epoch timelines of all branches, stacked on a shared time axis. */
import { computed } from 'vue'
import EpochTimelineView from '../consensus/EpochTimelineView.vue'
import { countElections, lanesOf } from '../../composables/consensus/lanes'
import { Badge, Button } from '../../ui'
import type { Branch } from '../../composables/simulation/messages'
import { formatVirtualTime, faultText } from '../../composables/simulation/event-messages'
import { tr } from '../../ui/i18n'

const props = defineProps<{
  branches: readonly Branch[]
  ids: readonly string[]
  originMs: number
  nowMs: number
  disabled: boolean
}>()
const emit = defineEmits<{ seek: [atMs: number]; show: [number: number] }>()
const range = computed(() => ({
  fromMs: props.originMs,
  toMs: props.originMs + Math.max(1_000, ...props.branches.map(({ simulatedToMs }) => simulatedToMs)),
}))
const rows = computed(() =>
  props.branches.map(({ name: { number, parent }, plan, timeline, violation, isShown }) => {
    const fault = parent === null ? undefined : plan.faults.at(-1)
    return {
      number,
      violation,
      isShown,
      title: tr`Branch ${number}`,
      forkMs: fault && props.originMs + fault.atMs,
      lanes: lanesOf(
        timeline,
        props.ids.map((id) => ({ id, name: id })),
        range.value,
      ),
      origin: fault
        ? tr`From branch ${parent ?? ''} at ${formatVirtualTime(fault.atMs)}: ${faultText(fault)}`
        : tr`Original run`,
    }
  }),
)
</script>

<template>
  <div v-for="(row, at) of rows" :key="row.number" role="group" :aria-label="row.title">
    <p class="head">
      <template v-if="rows.length > 1">
        <Button
          size="s"
          :variant="row.isShown ? 'primary' : 'default'"
          :aria-pressed="row.isShown"
          :title="tr`Show this branch in the diagram, logs and events`"
          :disabled="disabled"
          @press="emit('show', row.number)"
          >{{ row.title }}</Button
        >
        {{ row.origin }}
        <Badge v-if="row.violation" tone="lost">{{ tr`Invariant violation` }}</Badge>
      </template>
      <small>{{
        countElections(row.lanes) === 0
          ? tr`No election in this time range`
          : countElections(row.lanes) === 1
            ? tr`1 election in this time range`
            : tr`${countElections(row.lanes)} elections in this time range`
      }}</small>
    </p>
    <EpochTimelineView
      own-time
      :lanes="row.lanes"
      :range="range"
      :moment-ms="originMs + nowMs"
      :pending="false"
      :fork-ms="row.forkMs"
      :stacked="at < rows.length - 1"
      @seek="emit('seek', $event - originMs)"
    />
  </div>
</template>

<style scoped>
.head {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2);
  margin-bottom: var(--space-1);
}
</style>
