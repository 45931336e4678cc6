<script setup lang="ts">
/**
 * Chooses how much time the charts of a cluster show. With a Prometheus there is more to choose, and a word on whose
 * data is shown.
 */
import { computed, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { Segmented } from '../../ui'
import { useFailure } from '../failure/useFailure'
import { lineOf } from '../failure/words'
import { useSources } from '../charts/sources'
import { LONG_SPANS_MIN, SPANS_MIN } from '../charts/useTimeRange'

const props = defineProps<{ clusterId: string }>()
const spanMs = defineModel<number>({ required: true })
const { t } = useI18n()
const tellFailure = useFailure()
const sources = useSources()
const source = computed(() => sources.of(props.clusterId))
const failure = computed(() => sources.failures.get(props.clusterId))
const options = computed(() =>
  [...SPANS_MIN, ...(source.value ? LONG_SPANS_MIN : [])].map((minutes) => ({
    value: minutes * 60_000,
    text: t(`page.spans.${minutes}`),
  })),
)
watch(options, (now) => (spanMs.value = Math.min(spanMs.value, now.at(-1)?.value ?? Infinity)))
</script>

<template>
  <Segmented v-model="spanMs" :label="t('page.range')" :options="options" />
  <p v-if="failure" class="whose failed" role="status">
    {{ t('prometheus.failed') }} {{ lineOf(tellFailure(failure)) }}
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
