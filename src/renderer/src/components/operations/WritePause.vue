<script setup lang="ts">
/** The write pause of a run: counting against its budget while it lasts, then its length. */
import { computed, ref, watchEffect } from 'vue'
import { pauseRollsBack, type Run } from '#contract/plans'
import { useFormat } from '../../composables'
import { isPastPointOfNoReturn } from '../../composables/operations/runs'
import { usePauseText } from '../../composables/operations/usePauseText'
import { Progress } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ run: Run; budgetMs: number; isObserved: boolean }>()
const TICK_MS = 100
const format = useFormat()
const nowMs = ref(Date.now())
const isCounting = computed(() => props.run.pausedSinceMs !== null && props.isObserved)
watchEffect((onCleanup) => {
  if (!isCounting.value) return
  nowMs.value = Date.now()
  const timer = setInterval(() => (nowMs.value = Date.now()), TICK_MS)
  onCleanup(() => clearInterval(timer))
})
const pauseMs = computed(() =>
  props.run.pausedSinceMs === null ? props.run.pausedForMs : Math.max(0, nowMs.value - props.run.pausedSinceMs),
)
const pauseText = usePauseText()
const text = computed(() => {
  const { pausedSinceMs } = props.run
  // Nobody observes the pause of a run that has stopped, and the engine may have lifted it.
  if (pausedSinceMs !== null && !isCounting.value)
    return tr`Writes were paused at ${format.value.when(pausedSinceMs)}, and may still be paused`
  if (pauseMs.value === null) return tr`Writes are not paused`
  return isCounting.value
    ? tr`Writes have been paused for ${format.value.milliseconds(pauseMs.value)}`
    : tr`Writes were paused for ${pauseText(props.run) ?? ''}`
})
</script>

<template>
  <div class="pause" :class="{ paused: run.pausedSinceMs !== null }">
    <b class="tabular">{{ text }}</b>
    <small v-if="pauseRollsBack(run.plan)">{{
      isCounting && isPastPointOfNoReturn(run)
        ? tr`Past the point of no return: the operation will not roll back`
        : tr`Budget: ${format.exact(budgetMs)}`
    }}</small>
    <Progress
      v-if="pauseRollsBack(run.plan) && (run.pausedSinceMs === null || isCounting)"
      class="meter"
      :label="tr`Write pause`"
      :value="Math.min(pauseMs ?? 0, budgetMs)"
      :max="budgetMs"
    />
  </div>
</template>

<style scoped>
.pause {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  justify-content: space-between;
  gap: var(--space-1) var(--space-3);
  padding: var(--space-2) var(--space-3);
  border: 1px solid var(--line);
  border-radius: var(--radius-m);
  background: var(--surface-1);
}
.paused {
  --accent: var(--state-risk);

  border-color: var(--state-risk);
  background: var(--state-risk-soft);
}
b {
  font-weight: var(--weight-medium);
}
.meter {
  flex-basis: 100%;
}
</style>
