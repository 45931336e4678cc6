<script setup lang="ts">
/** The status history of a cluster over the last hours. A click on an incident seeks to its time. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { STRIP_POINTS, type Segment, type Span } from '../../../../contract/availability'
import type { ClusterInfo } from '../../../../contract/clusters'
import type { Incident } from '../../../../contract/incidents'
import { isMaintenance } from '../../../../contract/silences'
import { useFormat, useIncidents, useSilences } from '../../composables'
import { visibleAtMs } from '../../composables/incidents/model'
import { useIncidentText } from '../../composables/incidents/useIncidentText'
import { overlaps, placeOn } from './strip'
import StripSegment from './StripSegment.vue'
import { useAvailability } from './useAvailability'

const props = defineProps<{ cluster: ClusterInfo; axis: Span }>()
defineEmits<{ open: [atMs: number] }>()
const { t } = useI18n()
const format = useFormat()
const incidentText = useIncidentText()
const incidents = useIncidents()
const silences = useSilences()
const availability = useAvailability(props.cluster, () => props.axis)
const segments = computed(() =>
  [
    ...availability.value.map((each) => ({ ...each, reason: '' })),
    ...silences
      .of(props.cluster.id)
      .filter((each) => isMaintenance(each) || (each.rule === null && each.members.length === 0))
      .map(({ fromMs, untilMs, reason }) => ({ kind: 'maintenance' as const, fromMs, toMs: untilMs, reason })),
  ].filter((each) => overlaps(each, props.axis)),
)
const spanOf = ({ sinceMs, untilMs }: Incident): Span => ({ fromMs: sinceMs, toMs: untilMs ?? Infinity })
const shown = computed(() =>
  incidents
    .of(props.cluster.id)
    .filter((each) => overlaps(spanOf(each), props.axis))
    .slice(0, STRIP_POINTS)
    .toReversed(),
)
const titleOf = ({ kind, fromMs, reason }: Segment & { reason: string }): string | undefined =>
  kind === 'well' ? undefined : `${format.value.when(fromMs)} ${t(`overview.legend.${kind}`)}${reason && `: ${reason}`}`
</script>

<template>
  <div class="strip">
    <StripSegment
      v-for="(each, at) in segments"
      :key="at"
      :kind="each.kind"
      :style="placeOn(axis, each)"
      :title="titleOf(each)"
    />
    <StripSegment
      v-for="each in shown"
      :key="each.id"
      as="button"
      type="button"
      tabindex="-1"
      :kind="each.need"
      :style="placeOn(axis, spanOf(each))"
      :title="incidentText.line(each)"
      :aria-label="incidentText.line(each)"
      @click.stop="$emit('open', visibleAtMs(each))"
    />
  </div>
</template>

<style scoped>
.strip {
  position: relative;
  height: 16px;
  contain: size layout;
}
.strip > * {
  position: absolute;
  bottom: 3px;
}
button::after {
  content: '';
  position: absolute;
  inset: -4px;
}
button[data-kind='needs-you'] {
  z-index: 1;
}
</style>
