<script setup lang="ts">
/** Playback controls: play, pause, step, speed, and a track that shows every fault. */
import { computed } from 'vue'
import { Pause, Play, SkipBack, SkipForward, StepForward } from 'lucide-vue-next'
import { Button, IconButton, Segmented, Slider } from '../../ui'
import { formatVirtualTime, faultText, plannedText } from '../../composables/simulation/event-messages'
import type { PlaybackState } from '../../composables/simulation/messages'
import { SPEEDS, type Speed } from '../../composables/simulation/player'
import { tr } from '../../ui/i18n'

const speed = defineModel<Speed>('speed', { required: true })
const props = withDefaults(defineProps<{ frame: PlaybackState; isPlaying: boolean; speeds?: readonly Speed[] }>(), {
  speeds: () => SPEEDS,
})
const emit = defineEmits<{ play: []; pause: []; step: []; seek: [atMs: number] }>()

const positionMs = computed({ get: () => Math.round(props.frame.nowMs), set: (atMs: number) => emit('seek', atMs) })
/**
 * Healing usually takes a small part of its time budget, so the track is sized to the actual or expected length of the
 * run.
 */
const HEALING_SHARE = 0.25
const lastMs = computed(() =>
  props.frame.isDone
    ? props.frame.simulatedToMs
    : Math.min(
        props.frame.endMs,
        Math.max(props.frame.plan.durationMs * (1 + HEALING_SHARE), props.frame.simulatedToMs),
      ),
)
const share = (atMs: number): string =>
  `${((Math.min(atMs, lastMs.value) / Math.max(1, lastMs.value)) * 100).toFixed(2)}%`
/** Fault bars at their observed times, or at their planned times until observed. */
const bars = computed(() => {
  const observed = new Map(props.frame.faults.map((fault) => [fault.at, fault]))
  return props.frame.plan.faults.map((fault, at) => {
    const observedFault = observed.get(at)
    const fromMs = observedFault?.fromMs ?? fault.atMs
    const lengthMs = 'untilMs' in fault ? fault.untilMs - fault.atMs : 0
    const untilMs = observedFault?.untilMs ?? fromMs + lengthMs
    return {
      key: at,
      left: share(fromMs),
      width: share(Math.max(0, untilMs - fromMs)),
      text: `${formatVirtualTime(fromMs)} ${observedFault ? faultText(observedFault.what) : plannedText(fault)}`,
      isOn: observedFault?.isInForce === true,
    }
  })
})
</script>

<template>
  <div class="q-row" role="toolbar" :aria-label="tr`Run`">
    <IconButton :label="tr`To the start`" keys="Home" @press="emit('seek', 0)"><SkipBack :size="16" /></IconButton>
    <Button class="play" :variant="isPlaying ? 'default' : 'primary'" @press="isPlaying ? emit('pause') : emit('play')">
      <template #icon><component :is="isPlaying ? Pause : Play" :size="14" aria-hidden="true" /></template
      >{{ isPlaying ? tr`Pause` : tr`Play` }}
    </Button>
    <IconButton :label="tr`Next event`" keys="N" @press="emit('step')"><StepForward :size="16" /></IconButton>
    <IconButton :label="tr`To the end`" keys="End" @press="emit('seek', frame.endMs)"
      ><SkipForward :size="16"
    /></IconButton>
    <Segmented v-model="speed" :label="tr`Speed`" :options="speeds.map((value) => ({ value, text: `${value}×` }))" />
    <div class="track">
      <div class="faults" aria-hidden="true">
        <i
          v-for="bar of bars"
          :key="bar.key"
          :class="{ on: bar.isOn }"
          :style="{ left: bar.left, width: bar.width }"
          :title="bar.text"
        />
        <b v-if="frame.violation" class="violation" :style="{ left: share(frame.violation.atMs) }" />
        <em
          class="healing"
          :style="{ left: share(frame.plan.durationMs) }"
          :title="tr`From here on a quorum of members is healthy and must agree.`"
        />
      </div>
      <Slider
        v-model="positionMs"
        :label="tr`Simulation time`"
        :min="0"
        :max="Math.max(1, Math.ceil(lastMs))"
        :step="10"
        :text="formatVirtualTime(frame.nowMs)"
      />
    </div>
    <output class="clock" :class="{ settling: !frame.isSettled }" :aria-busy="!frame.isSettled" :aria-label="tr`Time`"
      >{{ formatVirtualTime(frame.nowMs) }} <span>/ {{ formatVirtualTime(lastMs) }}</span></output
    >
  </div>
</template>

<style scoped>
.play {
  min-width: 86px;
}
.track {
  position: relative;
  flex: 1 1 240px;
  min-width: 160px;
}
.faults {
  position: relative;
  height: 10px;
  overflow: hidden;
}
.faults i {
  position: absolute;
  bottom: 1px;
  height: 5px;
  min-width: 2px;
  border-radius: 1px;
  background: color-mix(in srgb, var(--state-risk) 55%, transparent);
}
.faults i.on {
  height: 8px;
  background: var(--state-risk);
}
.violation {
  position: absolute;
  top: 0;
  bottom: 0;
  width: 3px;
  background: var(--state-lost);
}
.healing {
  position: absolute;
  top: 0;
  bottom: 0;
  width: 0;
  border-left: 1px dashed var(--text-3);
}
.clock {
  font-variant-numeric: tabular-nums;
  font-weight: var(--weight-medium);
  white-space: nowrap;
}
.clock.settling {
  animation: settle 900ms ease-in-out 300ms infinite alternate;
}
@keyframes settle {
  to {
    color: var(--text-3);
  }
}
@media (prefers-reduced-motion: reduce) {
  .clock.settling {
    animation: none;
    color: var(--text-3);
  }
}
.clock span {
  color: var(--text-3);
  font-weight: normal;
}
</style>
