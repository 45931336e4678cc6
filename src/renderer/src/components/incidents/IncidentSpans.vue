<script setup lang="ts">
/**
 * Incidents as spans on an axis that fills the parent; more severe ones are taller. The spans share one Tab stop and
 * are navigated with the arrow keys.
 */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Incident } from '../../../../contract/incidents'
import { useClusters } from '../../composables/clusters/clusters'
import { spanStyleOn } from '../../composables/incidents/model'
import { useIncidentText } from '../../composables/incidents/useIncidentText'

const props = defineProps<{
  incidents: readonly Incident[]
  axis: { readonly fromMs: number; readonly toMs: number }
  nowMs: number
  namesCluster?: boolean
}>()
const emit = defineEmits<{ choose: [incident: Incident] }>()
const SPANS_MAX = 200
const { t } = useI18n()
const incidentText = useIncidentText()
const clusters = useClusters()
/** Oldest first, so that a span is drawn on top of the longer one in which it starts. */
const spans = computed(() =>
  props.incidents
    .flatMap((incident) => {
      const place = spanStyleOn(props.axis, incident.sinceMs, Math.min(incident.untilMs ?? Infinity, props.nowMs))
      return place ? [{ incident, place }] : []
    })
    .sort((one, other) => one.incident.sinceMs - other.incident.sinceMs)
    .slice(-SPANS_MAX)
    .map((span) => ({
      ...span,
      text: `${props.namesCluster ? `${clusters.nameOf(span.incident.clusterId)}: ` : ''}${incidentText.line(span.incident)}`,
    })),
)
const focusSibling = (event: Event, to: 'previousElementSibling' | 'nextElementSibling'): void =>
  ((event.target as Element)[to] as HTMLElement | null)?.focus()
</script>

<template>
  <div
    v-if="spans.length > 0"
    class="spans"
    role="toolbar"
    :aria-label="t('incidents.title')"
    @keydown.left.stop.prevent="focusSibling($event, 'previousElementSibling')"
    @keydown.right.stop.prevent="focusSibling($event, 'nextElementSibling')"
  >
    <button
      v-for="({ incident, place, text }, at) of spans"
      :key="incident.id"
      type="button"
      :class="[incident.need, { silenced: incident.isSilenced }]"
      :style="place"
      :tabindex="at === spans.length - 1 ? 0 : -1"
      :title="text"
      :aria-label="text"
      @click="emit('choose', incident)"
    />
  </div>
</template>

<style scoped>
.spans {
  position: absolute;
  inset: 0;
  pointer-events: none;
}
button {
  position: absolute;
  bottom: 0;
  height: 60%;
  box-sizing: content-box;
  margin-left: -2px;
  padding: 0 2px;
  border: 0;
  border-radius: 2px;
  background: var(--state-risk);
  box-shadow: 0 0 0 1px var(--surface-1);
  pointer-events: auto;
  cursor: pointer;
  forced-color-adjust: none;
}
button::before {
  content: '';
  position: absolute;
  inset: -5px -3px 0;
}
button:hover {
  box-shadow: 0 0 0 1px var(--text-1);
}
.needs-you {
  height: 100%;
  background: var(--state-lost);
}
.silenced {
  border: 1px solid var(--text-3);
  background: var(--surface-pressed);
}
</style>
