<script setup lang="ts">
/** Selects the range and the moment, live or recorded, for all pages, and shows the console's status at its end. */
import { computed, ref, toRef } from 'vue'
import { useRoute } from 'vue-router'
import { Pause, Play, SkipBack, SkipForward } from 'lucide-vue-next'
import { partIn } from '#contract/incident-groups'
import { SPEEDS, useConnection, useFormat, useIncidents, useTime, type Speed } from '../../composables'
import { useSpanningIncident } from '../../composables/incidents/useSpanningIncident'
import { useOpenRecordings } from '../../composables/recordings/open-recordings'
import IncidentSpans from '../../components/incidents/IncidentSpans.vue'
import { IconButton, Select } from '../../ui'
import { tr } from '../../ui/i18n'
import ConsoleStatusBar from './ConsoleStatusBar.vue'
import SilenceSpans from './SilenceSpans.vue'
import TimeRangeControls from './TimeRangeControls.vue'
import TimeTrack from './TimeTrack.vue'
import { useGaps } from './useGaps'
import { useTimeTicks } from './useTimeTicks'

const route = useRoute()
const time = useTime()
const connection = useConnection()
const format = useFormat()
const window = toRef(time, 'range')
const isTyping = ref(false)

const spanning = useSpanningIncident()
/** Null on the pages of all clusters. A recording is no part of those. */
const clusterId = computed(() => {
  const id = route.params['clusterId']
  return typeof id === 'string' && (!spanning.value || time.recording) ? id : null
})
const ticks = useTimeTicks(window, clusterId)
const gaps = useGaps(window, clusterId)
const [store, recordings] = [useIncidents(), useOpenRecordings()]
const incidents = computed(() => {
  const id = clusterId.value
  if (id === null) return store.all
  return time.recording
    ? recordings.finalIncidents(id).map((each) => (spanning.value ? each : partIn(each, id)))
    : store.partsOf(id)
})
const stops = computed(() =>
  [...ticks.value, ...incidents.value.map(({ sinceMs }) => ({ atMs: sinceMs }))].sort(
    (one, other) => one.atMs - other.atMs,
  ),
)
const previous = computed(() =>
  stops.value.findLast((tick) => tick.atMs < (time.isLive ? time.nowMs : time.atMs) - 500),
)
const next = computed(() => (time.isLive ? undefined : stops.value.find((tick) => tick.atMs > time.atMs)))
const text = computed(() =>
  time.isLive
    ? tr`Live, ${format.value.clock(time.nowMs)}`
    : tr`${format.value.when(time.atMs)}, ${format.value.span(time.nowMs - time.atMs)} ago`,
)
const speed = computed({ get: () => time.speed, set: (value: Speed) => (time.speed = value) })
const speeds = SPEEDS.map((value) => ({ value, text: `${value}×` }))
const playLabel = computed(() => (time.isLive ? tr`Pause at this time` : time.playing ? tr`Stop playback` : tr`Play`))
</script>

<template>
  <section class="time-bar" :class="{ at: !time.isLive }" :aria-label="tr`Time bar`">
    <div class="controls">
      <IconButton
        size="s"
        :label="tr`Previous event`"
        :disabled="!previous"
        @press="previous && time.goTo(previous.atMs)"
        ><SkipBack :size="14"
      /></IconButton>
      <IconButton size="s" :label="playLabel" keys="Space" @press="time.togglePause()"
        ><Pause v-if="time.isLive || time.playing" :size="14" /><Play v-else :size="14"
      /></IconButton>
      <IconButton
        size="s"
        :label="tr.context('shell')`Next event`"
        :disabled="!next"
        @press="next && time.goTo(next.atMs)"
        ><SkipForward :size="14"
      /></IconButton>
      <Select
        v-if="!time.isLive"
        v-model="speed"
        class="speed"
        size="s"
        :label="tr`Playback speed`"
        :options="speeds"
      />
    </div>
    <div class="axis">
      <TimeTrack
        :window="window"
        :at-ms="time.isLive ? window.toMs : time.atMs"
        :live="time.isLive"
        :recorded-from-ms="time.fromMs"
        :ticks="ticks"
        :gaps="gaps"
        :selection="time.selection"
        :label="tr`Selected time`"
        :text="text"
        :clock="format.clock"
        @seek="time.goTo"
        @live="time.goLive()"
        @step="time.step"
      />
      <SilenceSpans v-if="!time.recording" :cluster-id="clusterId" :axis="window" />
      <div class="lane">
        <IncidentSpans
          :incidents="incidents"
          :axis="window"
          :now-ms="time.endMs"
          :names-cluster="clusterId === null"
          @choose="time.goTo($event.sinceMs)"
        />
      </div>
    </div>
    <TimeRangeControls v-model:is-typing="isTyping" />
    <button v-if="time.recording" type="button" class="live" @click="time.goLive()">{{ tr`Skip to end` }}</button>
    <button
      v-else
      type="button"
      class="live"
      :class="{ on: time.isLive, cut: connection.state !== 'connected' }"
      :aria-pressed="time.isLive"
      :title="tr`Go live`"
      @click="time.goLive()"
    >
      <span class="dot" aria-hidden="true" />{{ tr`Live` }}
    </button>
    <button type="button" class="clock" :title="tr`Type a time…`" @click="isTyping = true">
      {{ format.clock(time.atMs) }}
    </button>
    <ConsoleStatusBar />
  </section>
</template>

<style scoped>
.time-bar {
  grid-area: time;
  display: flex;
  align-items: center;
  gap: var(--space-2);
  min-width: 0;
  height: 48px;
  padding: 0 var(--space-3);
  border-top: 1px solid var(--line);
  background: var(--surface-0);
}
.time-bar.at {
  border-top-color: var(--past);
  background: var(--past-soft);
}
.controls {
  display: flex;
  align-items: center;
  gap: 2px;
}
.axis {
  position: relative;
  flex: 1;
  min-width: 90px;
  margin: 6px 8px 0;
}
.lane {
  position: absolute;
  inset: -5px 0 auto;
  height: 15px;
  pointer-events: none;
}
.live {
  display: inline-flex;
  align-items: center;
  gap: 6px;
  height: var(--control-s);
  padding: 0 var(--space-2);
  border: 1px solid var(--line-control);
  border-radius: var(--radius-m);
  background: transparent;
  color: var(--text-1);
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
.live:hover,
.clock:hover {
  background: var(--surface-hover);
}
.live.on {
  border-color: var(--state-ok);
  color: var(--state-ok);
}
.live.on.cut {
  border-color: var(--state-unknown);
  color: var(--state-unknown);
}
.dot {
  width: 7px;
  height: 7px;
  border-radius: 50%;
  border: 1.5px solid currentColor;
}
.on .dot {
  background: currentColor;
}
.clock {
  height: var(--control-s);
  padding: 0;
  border: 0;
  border-radius: var(--radius-m);
  background: transparent;
  color: inherit;
  min-width: 62px;
  font-variant-numeric: tabular-nums;
  font-weight: var(--weight-medium);
  text-align: center;
}
.speed {
  width: 74px;
}
@media (max-width: 640px) {
  .time-bar {
    flex-wrap: wrap;
    height: auto;
    padding: var(--space-1) var(--space-2);
    gap: var(--space-1);
  }
  .axis {
    flex-basis: 100%;
    order: -1;
  }
  .speed {
    display: none;
  }
  .clock {
    min-width: 56px;
    font-size: var(--text-s);
  }
}
</style>
