<script setup lang="ts">
/** Silences and maintenance windows as bands below the track of the time bar. The Silences page lists them. */
import { computed } from 'vue'
import { isMaintenance } from '#contract/silences'
import { useFormat, useSilences } from '../../composables'
import { spanStyleOn } from '../../composables/incidents/model'
import { labelIn, tr } from '../../ui/i18n'
import { SILENCE_KIND_LABELS } from './labels'
import type { TimeWindow } from './time-scale'

const props = defineProps<{ clusterId: string | null; axis: TimeWindow }>()
const [silences, format] = [useSilences(), useFormat()]
const spans = computed(() =>
  silences.of(props.clusterId ?? undefined).flatMap((silence) => {
    const { id, fromMs, untilMs, reason } = silence
    const place = spanStyleOn(props.axis, fromMs, untilMs)
    if (!place) return []
    const kind = isMaintenance(silence) ? 'maintenance' : 'silence'
    const until = tr`until ${format.value.when(untilMs)}`
    return [{ id, place, kind, text: [labelIn(SILENCE_KIND_LABELS, kind), reason, until].join(' · ') }]
  }),
)
</script>

<template>
  <span v-for="{ id, place, kind, text } of spans" :key="id" :class="kind" :style="place" role="img" :title="text" />
</template>

<style scoped>
span {
  position: absolute;
  top: 17px;
  min-width: 3px;
  height: 4px;
  background: repeating-linear-gradient(135deg, currentColor 0 2px, transparent 2px 4px);
  color: var(--text-3);
}
.maintenance {
  color: var(--accent);
}
</style>
