<script setup lang="ts">
/** Names the Prometheus that fills a cluster's charts, or says why it does not. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useFailureFormatter } from '../../composables/failure/useFailureFormatter'
import { failureTextWithDetail } from '../../composables/failure/messages'
import { usePrometheusSources } from '../../composables/charts/prometheus-sources'

const props = defineProps<{ clusterId: string }>()
const { t } = useI18n()
const formatFailure = useFailureFormatter()
const sources = usePrometheusSources()
const source = computed(() => sources.of(props.clusterId))
const failure = computed(() => sources.failures.get(props.clusterId))
</script>

<template>
  <p v-if="failure" class="whose failed" role="status">
    {{ t('prometheus.failed') }} {{ failureTextWithDetail(formatFailure(failure)) }}
  </p>
  <p v-else-if="source" class="whose" :title="source.url">
    {{ t('prometheus.shaded', { server: source.url.split('/')[2] }) }}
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
