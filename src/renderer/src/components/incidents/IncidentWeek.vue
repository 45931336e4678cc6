<script setup lang="ts">
/** Incidents of the seven days up to the moment shown, on an axis that is bold where history is recorded. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Incident } from '#contract/incidents'
import { useClusters } from '../../composables/clusters/clusters'
import { useTime } from '../../composables/time/time'
import IncidentSpans from './IncidentSpans.vue'
import { spanStyleOn } from '../../composables/incidents/model'

const props = defineProps<{ clusterId: string; incidents: readonly Incident[] }>()
const emit = defineEmits<{ choose: [incident: Incident] }>()
const DAYS = 7
const { t, locale } = useI18n()
const time = useTime()
const clusters = useClusters()
const todayMs = computed(() => new Date(time.atMs).setHours(0, 0, 0, 0))
const midnightIn = (days: number): number => new Date(todayMs.value).setHours(24 * days)
const axis = computed(() => ({ fromMs: midnightIn(1 - DAYS), toMs: midnightIn(1) }))
const days = computed(() =>
  Array.from({ length: DAYS }, (_, at) =>
    new Date(midnightIn(at + 1 - DAYS)).toLocaleDateString(locale.value, { weekday: 'short' }),
  ),
)
const recorded = computed(() =>
  spanStyleOn(axis.value, Math.max(time.fromMs, clusters.byId(props.clusterId)?.createdAtMs ?? 0), time.atMs),
)
</script>

<template>
  <div class="week" role="group" :aria-label="t('incidents.week')">
    <div class="lane">
      <span v-if="recorded" class="recorded" :style="recorded" />
      <IncidentSpans :incidents="incidents" :axis="axis" :now-ms="time.atMs" @choose="emit('choose', $event)" />
    </div>
    <div class="days" aria-hidden="true"><small v-for="day of days" :key="day">{{ day }}</small></div>
  </div>
</template>

<style scoped>
.week {
  padding: var(--space-2) var(--space-3);
}
.lane {
  position: relative;
  height: 14px;
  border-bottom: 1px solid var(--line-strong);
}
.recorded {
  position: absolute;
  bottom: -1px;
  min-width: 3px;
  height: 3px;
  background: var(--text-3);
}
.days {
  display: flex;
}
.days small {
  flex: 1;
  padding-left: 3px;
  border-left: 1px solid var(--line);
}
</style>
