<script setup lang="ts">
/** A saga's steps and compensations, beside what readers observed. */
import { computed } from 'vue'
import SagaDrawing from '#renderer/components/shards/SagaDrawing.vue'
import { tr, translate } from '#renderer/ui/i18n'
import ClientResponses from './ClientResponses.vue'
import type { PictureProps } from './props'
import { useShardPlayback } from './useShardPlayback'

const props = defineProps<PictureProps>()
const emit = defineEmits<{ seek: [atMs: number] }>()
const { whole, frames } = useShardPlayback(props)
/** The latest saga step. A reader's transaction also locks and commits, but is not a step of the saga. */
const latest = computed(() =>
  whole.value.steps.findLast(({ atMs, is }) => atMs <= props.nowMs && is !== 'transaction' && is !== 'outcome'),
)
const names = computed(() =>
  (props.scenario.runs.kind === 'shards' ? (props.scenario.runs.names ?? []) : []).map((name) => translate(name)),
)
const saga = computed(() => {
  const steps =
    whole.value.frames
      .find((frame) => frame.saga)
      ?.saga?.steps.map((step) => ({ ...step, state: 'waiting' as const })) ?? []
  return (
    frames.value.findLast((frame) => frame.saga)?.saga ?? {
      state: 'running' as const,
      steps,
      failure: null,
      waitsFor: null,
    }
  )
})
</script>

<template>
  <div class="saga-picture">
    <div class="drawing">
      <h3 class="faint">{{ tr`What others see` }}</h3>
      <SagaDrawing :saga="saga" :names="names" />
    </div>
    <ClientResponses :film="whole" :now-ms="nowMs" @seek="emit('seek', $event)" />
    <p class="faint">{{ latest ? translate(latest.text) : '' }}</p>
  </div>
</template>

<style scoped>
.saga-picture {
  display: flex;
  flex: 1;
  flex-wrap: wrap;
  align-content: center;
  gap: var(--space-3) var(--space-6);
  padding: var(--space-3);
}
.drawing {
  flex: 1.2 1 380px;
}
h3 {
  padding-right: var(--space-3);
  font-size: var(--text-s);
  font-weight: var(--weight-normal);
  text-align: right;
}
p {
  flex: 0 0 100%;
  min-height: 1.5em;
  text-align: center;
}
</style>
