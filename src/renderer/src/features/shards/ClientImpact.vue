<script setup lang="ts">
/** Shows the impact of a change on the Lab's load clients. Renders nothing if no load ran during the change. */
import { computed, shallowRef } from 'vue'
import type { LoadSample } from '#contract/load'
import type { Operation } from '#contract/managed-change'
import { useFormat, useStream } from '../../composables'
import { tr } from '../../ui/i18n'
import { clientImpactOf } from './model'

const props = defineProps<{ clusterId: string; operation: Operation }>()
const format = useFormat()
const samples = shallowRef<readonly LoadSample[]>([])
useStream('load.watch', { clusterId: props.clusterId }, (state) => (samples.value = state.samples))
const impact = computed(() => clientImpactOf(samples.value, props.operation))
/**
 * The measured duration: the load may have run for only part of the change, and the console retains only its newest
 * samples.
 */
const span = computed(() => format.value.duration(Math.max(1_000, impact.value?.measuredMs ?? 0)))
</script>

<template>
  <p v-if="impact">
    {{
      impact.slowestMs === null
        ? tr`In ${span} of load, no request got a response.`
        : impact.failed === 0
          ? tr`In ${span} of load, the slowest request took ${format.milliseconds(impact.slowestMs)}. No write failed.`
          : impact.failed === 1
            ? tr`In ${span} of load, the slowest request took ${format.milliseconds(impact.slowestMs)}. ${format.number(impact.failed)} write failed or got no response.`
            : tr`In ${span} of load, the slowest request took ${format.milliseconds(impact.slowestMs)}. ${format.number(impact.failed)} writes failed or got no response.`
    }}
  </p>
</template>
