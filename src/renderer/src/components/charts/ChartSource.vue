<script setup lang="ts">
/** Names the Prometheus that fills a cluster's charts, or says why it does not. */
import { computed } from 'vue'
import { useFailureFormatter } from '../../composables/failure/useFailureFormatter'
import { failureTextWithDetail } from '../../composables/failure/messages'
import { usePrometheusSources } from '../../composables/charts/prometheus-sources'
import { tr } from '../../ui/i18n'

const props = defineProps<{ clusterId: string }>()
const formatFailure = useFailureFormatter()
const sources = usePrometheusSources()
const source = computed(() => sources.of(props.clusterId))
const failure = computed(() => sources.failures.get(props.clusterId))
</script>

<template>
  <p v-if="failure" class="whose failed" role="status">
    {{ tr`Could not load data from Prometheus.` }} {{ failureTextWithDetail(formatFailure(failure)) }}
  </p>
  <p v-else-if="source" class="whose" :title="source.url">
    {{ tr`Shaded: data from Prometheus at ${source.url.split('/')[2] ?? ''}` }}
  </p>
</template>

<style scoped>
.whose {
  font-size: var(--text-s);
  color: var(--text-3);
  overflow-wrap: anywhere;
}
.failed {
  color: var(--text-1);
}
</style>
