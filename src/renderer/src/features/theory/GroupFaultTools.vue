<script setup lang="ts">
/** Injects a fault into one group of a sharded cluster at the current time. */
import { computed, ref, watch } from 'vue'
import type { ShardRecording, ShardFork } from '#managed/theory/shards/types'
import { Field, Select } from '../../ui'
import ForkForm from '../../components/simulation/ForkForm.vue'
import { labelIn, tr } from '../../ui/i18n'
import { THEORY_FAULT_LABELS } from './labels'

const props = defineProps<{ film: ShardRecording; nowMs: number }>()
const emit = defineEmits<{ inject: [fault: ShardFork] }>()
const KINDS = { leader: 'crash', majority: 'crash', all: 'cut' } as const
const who = ref<keyof typeof KINDS>('leader')
const group = ref('1')
const durationSeconds = ref(2)
/** The selectable groups. A starting group is excluded, since it may have no members yet. */
const ids = computed(
  () =>
    props.film.frames
      .findLast(({ atMs }) => atMs <= props.nowMs)
      ?.groups.filter(({ state }) => state !== 'starting')
      .map(({ id }) => String(id)) ?? [],
)
const atMs = computed(() => Math.ceil(props.nowMs))
const isOver = computed(() => atMs.value >= props.film.faultsUntilMs)
const disabled = computed(() => isOver.value || ids.value.length === 0)
watch(
  ids,
  () => {
    if (!ids.value.includes(group.value)) group.value = ids.value[0] ?? '1'
  },
  { immediate: true },
)
function inject(): void {
  emit('inject', {
    kind: KINDS[who.value],
    whom: { group: Number(group.value), who: who.value },
    atMs: atMs.value,
    untilMs: atMs.value + durationSeconds.value * 1_000,
  })
}
</script>

<template>
  <ForkForm
    v-model="durationSeconds"
    :seconds-max="10"
    :disabled="disabled"
    :hint="
      isOver
        ? tr`The run has ended. Go back to an earlier time to add a fault.`
        : disabled
          ? tr`The groups are still starting. Go to a later moment.`
          : tr`Groups share nodes, so the fault can also reach other groups.`
    "
    @inject="inject"
  >
    <Field :label="tr`Fault`"
      ><Select
        v-model="who"
        :options="
          (['leader', 'majority', 'all'] as const).map((value) => ({
            value,
            text: labelIn(THEORY_FAULT_LABELS, value),
          }))
        "
        :disabled="disabled"
    /></Field>
    <Field :label="tr`Group`"
      ><Select v-model="group" :options="ids.map((value) => ({ value, text: value }))" :disabled="disabled"
    /></Field>
  </ForkForm>
</template>
