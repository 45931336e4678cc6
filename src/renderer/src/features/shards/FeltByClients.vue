<script setup lang="ts">
/** What the clients of the Lab's load felt of a change. Shows nothing if no load ran meanwhile. */
import { computed, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import type { LoadSample } from '../../../../contract/load'
import type { Operation } from '../../../../contract/operations'
import { useFormat, useStream } from '../../composables'
import { feltBy } from './model'

const props = defineProps<{ clusterId: string; operation: Operation }>()
const { t } = useI18n()
const format = useFormat()
const samples = shallowRef<readonly LoadSample[]>([])
useStream('load.watch', { clusterId: props.clusterId }, (state) => (samples.value = state.samples))
const felt = computed(() => feltBy(samples.value, props.operation))
/** The load may have run for a part of the change only, and the console keeps its newest samples only. */
const span = computed(() => format.value.duration(Math.max(1_000, felt.value?.measuredMs ?? 0)))
</script>

<template>
  <p v-if="felt">
    {{
      felt.slowestMs === null
        ? t('shards.moves.feltNothing', { span })
        : t(
            'shards.moves.felt',
            { span, time: format.milliseconds(felt.slowestMs), failed: format.number(felt.failed) },
            felt.failed,
          )
    }}
  </p>
</template>
