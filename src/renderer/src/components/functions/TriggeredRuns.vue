<script setup lang="ts">
/** The runs that an incident triggered, if there are any. */
import { watch } from 'vue'
import { useConsole, useRequest } from '../../composables'
import { tr } from '../../ui/i18n'
import FunctionRun from './FunctionRun.vue'
import { useFunctions } from './useFunctions'

const props = defineProps<{ incidentId: string }>()
const RUNS_MAX = 50
const [client, functions] = [useConsole(), useFunctions()]
const { run: load, value: runs } = useRequest((signal) =>
  client.call('functions.runs', { incidentId: props.incidentId, limit: RUNS_MAX }, { signal }),
)
watch([() => functions.state, () => props.incidentId], () => load(), { immediate: true })
</script>

<template>
  <section v-if="runs?.length" class="triggered" :aria-label="tr`Triggered functions`">
    <h3>{{ tr`Triggered functions` }}</h3>
    <FunctionRun v-for="run of runs.toReversed()" :key="run.id" :run="run" />
  </section>
</template>

<style scoped>
.triggered {
  padding: var(--space-2) var(--space-3);
  border-top: 1px solid var(--line);
}
h3 {
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
</style>
