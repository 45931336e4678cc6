<script setup lang="ts">
/**
 * Selects the time range of a cluster's charts. With a Prometheus source it offers longer ranges and names the data
 * source.
 */
import { computed, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { Segmented } from '../../ui'
import { useFailureFormatter } from '../../composables/failure/useFailureFormatter'
import { failureTextWithDetail } from '../../composables/failure/messages'
import { usePrometheusSources } from '../../composables/charts/prometheus-sources'
import { LONG_SPAN_MINUTES, SPAN_MINUTES } from '../../composables/charts/useTimeRange'

const props = defineProps<{ clusterId: string }>()
const spanMs = defineModel<number>({ required: true })
const { t } = useI18n()
const formatFailure = useFailureFormatter()
const sources = usePrometheusSources()
const source = computed(() => sources.of(props.clusterId))
const failure = computed(() => sources.failures.get(props.clusterId))
const options = computed(() =>
  [...SPAN_MINUTES, ...(source.value ? LONG_SPAN_MINUTES : [])].map((minutes) => ({
    value: minutes * 60_000,
    text: t(`page.spans.${minutes}`),
  })),
)
watch(options, (now) => (spanMs.value = Math.min(spanMs.value, now.at(-1)?.value ?? Infinity)))
</script>

<template>
  <Segmented v-model="spanMs" :label="t('page.range')" :options="options" />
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
