<script setup lang="ts">
/** Configures a fault on one link: a cut, or latency, jitter, loss, duplication and a bandwidth limit. */
import { computed, ref, watch } from 'vue'
import { Button, Checkbox, Select, Slider } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { LAB_LINK_LABELS } from './labels'
import { hasEffect, NO_FAULT, type LinkDraft } from './model'

const props = defineProps<{
  members: readonly { readonly id: string; readonly name: string }[]
  aim: { readonly from: string; readonly to: string } | null
  disabled: boolean
  busy: boolean
}>()
const emit = defineEmits<{ apply: [draft: LinkDraft] }>()
const draft = ref<LinkDraft>({
  ...NO_FAULT,
  from: props.aim?.from ?? props.members[0]?.id ?? '',
  to: props.aim?.to ?? props.members[1]?.id ?? '',
})
watch(
  () => props.aim,
  (aim) => {
    if (aim) draft.value = { ...draft.value, ...aim }
  },
)
// A removed member can no longer be an end of the link.
watch(
  () => props.members,
  (members) => {
    const isMember = (id: string): boolean => members.some((member) => member.id === id)
    const { from, to } = draft.value
    if (isMember(from) && isMember(to)) return
    const start = isMember(from) ? from : (members[0]?.id ?? '')
    draft.value = {
      ...draft.value,
      from: start,
      to: isMember(to) && to !== start ? to : (members.find((member) => member.id !== start)?.id ?? ''),
    }
  },
)
const options = computed(() => props.members.map((member) => ({ value: member.id, text: member.name })))
const set = (part: Partial<LinkDraft>): void => void (draft.value = { ...draft.value, ...part })

/** Slider steps are round and increasingly large, so that both 5 ms and 5 s are easy to reach. */
const LATENCIES_MS = [0, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000]
const KILOBYTES = [null, 10_000, 5_000, 1_000, 500, 200, 100, 50, 20, 10, 5, 1] as const
const LOSSES = [0, 1, 2, 5, 10, 20, 30, 50, 75, 100]
const stepOf = (steps: readonly (number | null)[], value: number | null): number => Math.max(0, steps.indexOf(value))
const sliders = computed(() => [
  {
    key: 'latency' as const,
    max: LATENCIES_MS.length - 1,
    step: stepOf(LATENCIES_MS, draft.value.latencyMs),
    text: `${draft.value.latencyMs} ms`,
    set: (step: number) => set({ latencyMs: LATENCIES_MS[step] ?? 0 }),
  },
  {
    key: 'jitter' as const,
    max: LATENCIES_MS.length - 1,
    step: stepOf(LATENCIES_MS, draft.value.jitterMs),
    text: `± ${draft.value.jitterMs} ms`,
    set: (step: number) => set({ jitterMs: LATENCIES_MS[step] ?? 0 }),
  },
  {
    key: 'loss' as const,
    max: LOSSES.length - 1,
    step: stepOf(LOSSES, draft.value.lossPercent),
    text: `${draft.value.lossPercent} %`,
    set: (step: number) => set({ lossPercent: LOSSES[step] ?? 0 }),
  },
  {
    key: 'duplication' as const,
    max: LOSSES.length - 1,
    step: stepOf(LOSSES, draft.value.duplicationPercent),
    text: `${draft.value.duplicationPercent} %`,
    set: (step: number) => set({ duplicationPercent: LOSSES[step] ?? 0 }),
  },
  {
    key: 'bandwidth' as const,
    max: KILOBYTES.length - 1,
    step: stepOf(KILOBYTES, draft.value.kilobytesPerSecond),
    text: draft.value.kilobytesPerSecond === null ? tr`no limit` : `${draft.value.kilobytesPerSecond} kB/s`,
    set: (step: number) => set({ kilobytesPerSecond: KILOBYTES[step] ?? null }),
  },
])
</script>

<template>
  <form class="form" @submit.prevent="emit('apply', draft)">
    <div class="q-row">
      <Select
        size="s"
        :model-value="draft.from"
        :label="tr.context('lab')`From`"
        :options="options"
        :disabled="disabled"
        @update:model-value="set({ from: $event })"
      />
      <span aria-hidden="true">{{ draft.bothWays ? '⇄' : '→' }}</span>
      <Select
        size="s"
        :model-value="draft.to"
        :label="tr`To`"
        :options="options"
        :disabled="disabled"
        @update:model-value="set({ to: $event })"
      />
      <Checkbox
        :model-value="draft.bothWays"
        :label="tr`Both directions`"
        :disabled="disabled"
        @update:model-value="set({ bothWays: $event })"
      />
    </div>
    <div v-for="slider of sliders" :key="slider.key" class="measure" :class="{ off: draft.cut }">
      <span class="label">{{ labelIn(LAB_LINK_LABELS, slider.key) }}</span>
      <Slider
        :model-value="slider.step"
        :label="labelIn(LAB_LINK_LABELS, slider.key)"
        :max="slider.max"
        :text="slider.text"
        :disabled="disabled || draft.cut"
        @update:model-value="slider.set"
      />
      <output>{{ slider.text }}</output>
    </div>
    <div class="foot">
      <Button
        type="submit"
        size="s"
        variant="primary"
        :disabled="disabled || !hasEffect({ ...draft, cut: false })"
        :busy="busy"
        >{{ tr`Apply` }}</Button
      >
      <Button
        size="s"
        variant="danger"
        :disabled="disabled || draft.from === draft.to"
        :busy="busy"
        @press="emit('apply', { ...draft, cut: true })"
        >{{ tr.context('lab')`Cut` }}</Button
      >
      <span v-if="draft.from === draft.to" class="faint">{{ tr`Choose two different members.` }}</span>
    </div>
  </form>
</template>

<style scoped>
.form {
  display: flex;
  flex-direction: column;
  gap: var(--space-2);
}
.measure {
  display: grid;
  grid-template-columns: 62px minmax(0, 1fr) 72px;
  gap: var(--space-2);
  align-items: center;
}
.label {
  font-size: var(--text-s);
  color: var(--text-2);
}
output {
  text-align: right;
  font-variant-numeric: tabular-nums;
}
.off {
  opacity: 0.5;
}
.foot {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2);
  padding-top: var(--space-1);
}
</style>
