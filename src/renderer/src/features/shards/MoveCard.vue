<script setup lang="ts">
/**
 * The latest plan: its progress, what it is waiting for, or its outcome. `progress` is null for a past moment, and if
 * this console is not tracking the plan.
 */
import { computed } from 'vue'
import type { ShardsProgress } from '#contract/managed-change'
import type { ShardChange } from '#contract/shards'
import { isMoveFinished, waitParameters, type ShardsDerivation } from '#core/observe'
import { rangesOf, slotsIn } from '#core/observation/slots'
import { useFormat, useMessageFormatter } from '../../composables'
import CommandLine from '../../components/shards/CommandLine.vue'
import { Button, Notice, Panel } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { moveTitles } from './labels'
import { argumentsOf, slotsOfMoves } from './model'
import MoveBar from './MoveBar.vue'

const props = defineProps<{
  name: string
  shards: ShardsDerivation
  progress: ShardsProgress | null
  disabled: boolean
  isCancelling: boolean
}>()
defineEmits<{ cancel: []; plan: [change: ShardChange] }>()
const [format, formatMessage] = [useFormat(), useMessageFormatter()]
const moves = computed(() => props.shards.moves)
const plan = computed(() => props.shards.table.plan)
const moved = computed(() => slotsOfMoves(moves.value.filter(({ state }) => state === 'done' || state === 'ending')))
const failed = computed(
  () =>
    moves.value.find(({ failure }) => failure !== null && failure !== 'cancelled') ??
    moves.value.find(({ failure }) => failure !== null),
)
const isRunning = computed(() => props.progress !== null || !moves.value.every(isMoveFinished))
const waits = computed(() => {
  const waitsFor = moves.value.find((move) => move.waitsFor !== null)?.waitsFor ?? props.progress?.waitsFor
  if (!waitsFor) return null
  const { waitsKey, ...parameters } = waitParameters(waitsFor)
  return tr`Waiting for ${formatMessage({ key: String(waitsKey), parameters })}`
})
const headline = computed(() => {
  if (!isRunning.value) return failed.value ? tr`Stopped` : tr`Done`
  const leftMs = props.progress?.leftMs ?? null
  return waits.value ?? (leftMs === null ? tr`In progress` : tr`${format.value.duration(Math.max(1_000, leftMs))} left`)
})
const command = computed(() => {
  const { kind, removed } = plan.value
  if (isRunning.value) return ['--cancel']
  if (failed.value) return ['--continue']
  if (kind === 'move')
    return argumentsOf({
      kind,
      slots: rangesOf(moves.value.flatMap(({ slots }) => slotsIn(slots))),
      to: moves.value[0]?.to ?? 0,
    })
  return kind === 'create' ? [] : argumentsOf(kind === 'remove' ? { kind, group: removed ?? 0 } : { kind })
})
</script>

<template>
  <Panel
    :heading="labelIn(moveTitles(plan.added ?? plan.removed ?? ''), plan.kind)"
    :note="isRunning ? tr`clients can keep writing` : tr`last change`"
  >
    <template #tools>
      <Button v-if="isRunning" size="s" :disabled="disabled" :busy="isCancelling" @press="$emit('cancel')">{{
        tr`Cancel`
      }}</Button>
      <template v-else>
        <Button v-if="moved > 0" size="s" :disabled="disabled" @press="$emit('plan', { kind: 'undo' })">{{
          tr`Roll back…`
        }}</Button>
        <Button
          v-if="failed"
          size="s"
          variant="primary"
          :disabled="disabled"
          @press="$emit('plan', { kind: 'continue' })"
          >{{ tr`Resume…` }}</Button
        >
      </template>
    </template>
    <div class="parts">
      <p>
        <b class="lead" :class="{ waits }">{{ headline }}</b>
        <span v-if="moves.length > 0">{{
          tr.context('shards')`${format.number(moved)} of ${format.number(slotsOfMoves(moves))} slots have moved.`
        }}</span>
      </p>
      <MoveBar v-if="moves.length > 0" :moves="moves" />
      <slot />
      <p v-if="progress?.groupsLeft.length" class="hint">
        {{ tr`Member or leader changes are pending in these groups: ${progress.groupsLeft.join(', ')}.` }}
      </p>
      <p v-if="progress?.endingGroup" class="hint">
        {{
          tr`Group ${progress.endingGroup} will be removed once it has a leader and its transactions and sagas have finished.`
        }}
      </p>
      <Notice v-if="failed" :severity="failed.failure === 'cancelled' ? 'info' : 'warning'">
        {{
          formatMessage({
            key: 'shards.taken-back',
            parameters: {
              count: failed.slotCount,
              from: failed.from,
              to: failed.to,
              whyKey: `shards.failure.${failed.failure}`,
            },
          })
        }}
      </Notice>
      <p v-if="isRunning" class="hint">
        {{ tr`“Cancel” stops the migration and leaves migrated slots where they are. “Roll back” moves them back.` }}
      </p>
      <CommandLine :words="['cluster', 'shards', name, ...command]" />
    </div>
  </Panel>
</template>

<style scoped>
.parts {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: var(--space-3);
  font-variant-numeric: tabular-nums;
}
.lead {
  margin-right: var(--space-3);
  font-size: var(--figure-m);
  font-weight: var(--weight-strong);
}
.waits {
  color: var(--state-lost);
}
.hint {
  color: var(--text-2);
  font-size: var(--text-s);
}
</style>
