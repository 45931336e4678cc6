<script setup lang="ts">
/** Lists what is expected after the selected time, soonest first. Hidden if nothing is. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { isUnknown, memberMetricOf, type NodeObservation } from '../../../../core/observation'
import { useFormat, useMessageFormatter, useSilences, useTime } from '../../composables'
import { useOutlook } from '../../composables/outlook/useOutlook'
import { Panel } from '../../ui'
import { dateFormat } from '../../ui/intl'

const props = defineProps<{
  clusterId: string
  observations: readonly NodeObservation[]
  nameOf: (id: string) => string
}>()
const LINES_MAX = 5
const DAY_MS = 86_400_000
const AHEAD_MS_MAX = 366 * DAY_MS
const { t, locale } = useI18n()
const time = useTime()
const format = useFormat()
const silences = useSilences()
const outlook = useOutlook(props.clusterId)
const formatMessage = useMessageFormatter()
const soonest = <Line extends { atMs: number }>(lines: readonly Line[], count: number): Line[] =>
  lines
    .filter(({ atMs }) => atMs > time.atMs && atMs <= time.atMs + AHEAD_MS_MAX)
    .sort((one, other) => one.atMs - other.atMs)
    .slice(0, count)

const planned = computed(() =>
  silences
    .unexpiredAt(props.clusterId, time.atMs)
    .filter(({ createdAtMs }) => createdAtMs <= time.atMs)
    .map(({ fromMs, untilMs, reason }) =>
      fromMs > time.atMs
        ? { atMs: fromMs, text: t('incidents.coming.maintenance', { reason }) }
        : { atMs: untilMs, text: t('incidents.coming.silence', { reason }) },
    ),
)
const certificates = computed(() =>
  props.observations.flatMap((observation) => {
    const atMs = memberMetricOf(observation, 'certificate-ends-at')
    return isUnknown(atMs) ? [] : [{ atMs, nodeId: observation.nodeId }]
  }),
)
/** The soonest of each kind, since members usually grow alike. */
const forecasts = computed(() =>
  outlook.value.flatMap(({ kind, forecast, sentence }, index, all) =>
    kind !== 'certificate' && forecast.kind === 'expected' && all.findIndex((each) => each.kind === kind) === index
      ? [{ atMs: forecast.atMs, text: formatMessage(sentence) }]
      : [],
  ),
)
const certificateExpiry = computed(() =>
  soonest(certificates.value, 1).map(({ atMs, nodeId }) => ({
    atMs,
    text: t('incidents.coming.certificate', { name: props.nameOf(nodeId) }),
  })),
)
const lines = computed(() => soonest([...planned.value, ...forecasts.value, ...certificateExpiry.value], LINES_MAX))
const when = (atMs: number): string =>
  dateFormat(
    locale.value,
    atMs - time.atMs < DAY_MS ? { timeStyle: 'short', hourCycle: 'h23' } : { dateStyle: 'medium' },
  ).format(atMs)
</script>

<template>
  <Panel v-if="lines.length > 0" :heading="t('incidents.coming.title')">
    <ul>
      <li v-for="({ atMs, text }, at) of lines" :key="at">
        <time class="faint">{{ when(atMs) }}</time><span>{{ text }}</span
        ><small class="tabular">{{ format.duration(atMs - time.atMs) }}</small>
      </li>
    </ul>
  </Panel>
</template>

<style scoped>
ul {
  display: grid;
  gap: var(--space-2);
}
li {
  display: flex;
  align-items: baseline;
  gap: var(--space-3);
}
span {
  flex: 1;
  overflow-wrap: anywhere;
}
</style>
