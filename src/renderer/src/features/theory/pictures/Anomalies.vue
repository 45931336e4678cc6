<script setup lang="ts">
/** The metrics that the detector sees, with a line for each member. After the guess, its list of what changed first. */
import { computed } from 'vue'
import { present } from '#core/base'
import { describeMetricAnomaly, formatSignal } from '#core/foresight'
import { listedChanges } from '#managed/theory/anomalies/checks'
import { MEMBER_IDS } from '#managed/theory/anomalies/hidden-fault'
import { useMessageFormatter } from '#renderer/composables'
import { tr } from '#renderer/ui/i18n'
import type { PictureProps } from './props'

const props = defineProps<PictureProps>()
const formatMessage = useMessageFormatter()
const SIGNALS = ['load', 'flush', 'link-loss', 'silence'] as const
const SIZE = { width: 300, height: 70 }
const DASHES = ['', '6 2', '2 2', '8 2 2 2', '1 4']

const record = computed(() => present(props.side.anomalies, 'the side has a hidden fault'))
const styleOf = (member: number) => ({ stroke: `var(--series-${member + 1})`, strokeDasharray: DASHES[member] })
const charts = computed(() =>
  SIGNALS.map((signal) => {
    const members = record.value.series[signal] ?? []
    const peaks = members.map((values) => Math.max(0, ...values.map((value) => value ?? 0)))
    const top = Math.max(0, ...peaks)
    const paths = members.map((values) =>
      values
        .map((value, at) =>
          value === null
            ? ''
            : `${(values[at - 1] ?? null) === null ? 'M' : 'L'}${(at * SIZE.width) / (values.length - 1)} ${SIZE.height * (1 - value / (top || 1))}`,
        )
        .join(''),
    )
    return {
      title: formatMessage({ key: `anomaly.metric.${signal}`, parameters: {} }),
      top: formatSignal(signal, top),
      description: peaks.map((peak, at) => `${MEMBER_IDS[at] ?? ''} ≤ ${formatSignal(signal, peak)}`).join(', '),
      paths,
    }
  }),
)
const changes = computed(() =>
  listedChanges(record.value).map((each) => ({
    second: Math.round(each.sinceMs / 1_000),
    text: formatMessage(describeMetricAnomaly(each, each.nodeId)),
  })),
)
</script>

<template>
  <div class="anomalies">
    <p class="legend" aria-hidden="true">
      <span v-for="(id, at) of MEMBER_IDS" :key="id"
        ><svg viewBox="0 0 24 4"><path d="M0 2H24" :style="styleOf(at)" /></svg>{{ id }}</span
      >
    </p>
    <figure v-for="{ title, top, description, paths } of charts" :key="title">
      <figcaption>{{ title }} <span class="faint tabular">≤ {{ top }}</span></figcaption>
      <svg
        :viewBox="`0 -2 ${SIZE.width} ${SIZE.height + 4}`"
        preserveAspectRatio="none"
        role="img"
        :aria-label="description"
      >
        <path v-for="(path, at) of paths" :key="at" :d="path" :style="styleOf(at)" />
      </svg>
    </figure>
    <section v-if="nowMs > 0">
      <b>{{ tr`What changed first` }}</b>
      <p v-for="{ second, text } of changes" :key="text">
        <span class="faint tabular">{{ second }} s</span> {{ text }}
      </p>
      <p v-if="changes.length === 0" class="faint">–</p>
    </section>
  </div>
</template>

<style scoped>
.anomalies {
  display: grid;
  flex: 1;
  grid-template-columns: 1fr 1fr;
  align-content: center;
  gap: var(--space-3) var(--space-4);
  padding: var(--space-4);
  background: var(--surface-2);
}
.legend,
section {
  grid-column: 1 / -1;
}
.legend svg {
  display: inline;
  width: 24px;
  margin-right: var(--space-1);
  vertical-align: middle;
}
.legend span {
  margin-right: var(--space-3);
}
figure svg {
  width: 100%;
  height: 90px;
  border-bottom: 1px solid var(--line);
}
path {
  fill: none;
  stroke-width: 1.5;
  vector-effect: non-scaling-stroke;
}
</style>
