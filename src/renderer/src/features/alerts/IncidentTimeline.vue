<script setup lang="ts">
/**
 * Shows incidents, silences and maintenance windows on one time axis around the selected time. A draft silence is
 * dashed.
 */
import { computed, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Incident } from '#contract/incidents'
import { isMaintenance, type Silence } from '#contract/silences'
import { useTime } from '../../composables'
import { tickStepMs, tickText, timeTicks } from '../../composables/charts/axis'
import IncidentSpans from '../../components/incidents/IncidentSpans.vue'
import { spanStyleOn } from '../../composables/incidents/model'
import { useIncidentText } from '../../composables/incidents/useIncidentText'
import { useElementSize } from '../../ui/drawing/element-size'
import { axisAround } from './timeline-axis'

type Interval = Pick<Silence, 'fromMs' | 'untilMs'>
const props = defineProps<{ incidents: readonly Incident[]; silences: readonly Silence[]; draft: Interval | null }>()
const emit = defineEmits<{ choose: [incident: Incident] }>()
const LIMITS = { barsMax: 4, tickRoomPx: 90 } as const
const { t, locale } = useI18n()
const time = useTime()
const incidentText = useIncidentText()
const elementSize = useElementSize(useTemplateRef<HTMLElement>('scale'))
const axis = computed(() =>
  axisAround(time.atMs, [
    ...props.incidents.map(({ sinceMs, untilMs }) => ({
      fromMs: sinceMs,
      untilMs: Math.min(untilMs ?? Infinity, time.atMs),
    })),
    ...props.silences,
    ...(props.draft ? [props.draft] : []),
  ]),
)
const spanMs = computed(() => axis.value.toMs - axis.value.fromMs)
const leftOf = (atMs: number) => ({ left: spanStyleOn(axis.value, atMs, atMs)?.left })
const ticks = computed(() => {
  const count = Math.max(2, Math.floor(elementSize.value.width / LIMITS.tickRoomPx))
  // Tick labels must not overlap the label of the selected time or the edge.
  const clearMs = spanMs.value / count / 2
  return timeTicks(axis.value.fromMs, axis.value.toMs - clearMs / 2, count, new Date(time.atMs).getTimezoneOffset())
    .filter((atMs) => Math.abs(atMs - time.atMs) > clearMs)
    .map((atMs) => ({ atMs, text: tickText(atMs, tickStepMs(spanMs.value - clearMs / 2, count), locale.value) }))
})

function barOf({ fromMs, untilMs }: Interval, what: string, kind: string) {
  const place = spanStyleOn(axis.value, fromMs, untilMs)
  const text = t('incidents.band.until', { what, when: incidentText.short(untilMs) })
  if (!place) return []
  // The label goes after a short bar, before a late bar, and inside a long bar.
  const middleMs = axis.value.toMs - spanMs.value / 3
  const label =
    untilMs < middleMs
      ? leftOf(Math.max(fromMs, untilMs))
      : fromMs > middleMs
        ? { left: 0, right: `calc(100% - ${place.left})`, textAlign: 'right' as const }
        : { left: place.left }
  return [{ place, label, text, kind }]
}
const lanes = computed(() =>
  (['silences', 'maintenance'] as const).map((kind) => {
    const isPlanned = kind === 'maintenance'
    const set = props.silences
      .filter((each) => isMaintenance(each) === isPlanned)
      .sort((one, other) => other.untilMs - one.untilMs)
      .flatMap((each) => barOf(each, each.reason, kind))
    const draft =
      props.draft && props.draft.fromMs > Date.now() === isPlanned
        ? barOf(props.draft, t('incidents.band.draft'), 'draft')
        : []
    return {
      name: t(isPlanned ? 'incidents.band.maintenance' : 'shell.tabs.silences'),
      bars: [...set.slice(0, LIMITS.barsMax), ...draft],
      more: set.length - LIMITS.barsMax,
    }
  }),
)
</script>

<template>
  <section class="band" :aria-label="t('incidents.band.label')">
    <div ref="scale" class="scale" aria-hidden="true">
      <span v-for="{ atMs, text } of ticks" :key="atMs" :style="leftOf(atMs)"><time>{{ text }}</time></span>
      <span class="now" :style="leftOf(time.atMs)"
        ><time>{{ t(time.isLive ? 'incidents.band.now' : 'incidents.band.shown') }}</time></span
      >
    </div>
    <span>{{ t('incidents.title') }}</span>
    <div class="row">
      <IncidentSpans :incidents="incidents" :axis="axis" :now-ms="time.atMs" @choose="emit('choose', $event)" />
    </div>
    <template v-for="lane of lanes" :key="lane.name">
      <span>{{ lane.name }} <template v-if="lane.more > 0">+{{ lane.more }}</template></span>
      <div>
        <p v-for="(bar, at) of lane.bars" :key="at" class="row">
          <span class="bar" :class="bar.kind" :style="bar.place" /><span class="label" :style="bar.label">{{
            bar.text
          }}</span>
        </p>
      </div>
    </template>
  </section>
</template>

<style scoped>
.band {
  position: relative;
  display: grid;
  grid-template-columns: 96px minmax(0, 1fr);
  row-gap: var(--space-1);
  padding: var(--space-2) var(--space-3) 24px;
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
  background: var(--surface-2);
  color: var(--text-2);
  font-size: var(--text-s);
  line-height: 16px;
}
.scale {
  position: absolute;
  inset: var(--space-2) var(--space-3) 22px calc(96px + var(--space-3));
}
.scale span {
  position: absolute;
  inset-block: 0;
  border-left: 1px solid var(--line);
  color: var(--text-3);
}
.scale time {
  position: absolute;
  top: 100%;
  translate: -50% 2px;
  white-space: nowrap;
}
.scale .now {
  border-color: var(--text-1);
  color: var(--text-1);
  font-weight: var(--weight-strong);
}
.row {
  position: relative;
  height: 16px;
}
.row + .row {
  margin-top: 2px;
}
.bar {
  position: absolute;
  inset-block: 0;
  min-width: 3px;
  border-radius: 3px;
  background: var(--surface-pressed);
}
.maintenance,
.draft {
  border: 1px solid var(--accent);
  background: var(--surface-selected);
}
.draft {
  border-style: dashed;
}
.label {
  position: absolute;
  right: 0;
  padding: 0 6px;
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
}
</style>
