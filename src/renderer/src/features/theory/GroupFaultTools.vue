<script setup lang="ts">
/** Injects a fault into one group of a sharded cluster at the current time. */
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ShardRecording, ShardFork } from '#managed/theory/shards/types'
import { Field, Select } from '../../ui'
import ForkForm from '../../components/simulation/ForkForm.vue'
import { useTheoryMessages } from './useTheoryMessages'

const props = defineProps<{ film: ShardRecording; nowMs: number }>()
const emit = defineEmits<{ inject: [fault: ShardFork] }>()
const { t } = useI18n()
const { localize } = useTheoryMessages()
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
    :hint="isOver ? t('simulator.fork.over') : localize(disabled ? 'groupsStart' : 'groupForkHint')"
    @inject="inject"
  >
    <Field :label="t('simulator.fork.fault')"
      ><Select
        v-model="who"
        :options="(['leader', 'majority', 'all'] as const).map((value) => ({ value, text: localize(`${value}Fault`) }))"
        :disabled="disabled"
    /></Field>
    <Field :label="localize('group')"
      ><Select v-model="group" :options="ids.map((value) => ({ value, text: value }))" :disabled="disabled"
    /></Field>
  </ForkForm>
</template>
