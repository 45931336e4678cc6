<script setup lang="ts">
/**
 * Incidents as spans on an axis that fills the parent, in lanes where they overlap. The spans share one Tab stop and
 * are navigated with the arrow keys.
 */
import { computed } from 'vue'
import type { Incident } from '#contract/incidents'
import { lanesOf, spanStyleOn } from '../../composables/incidents/model'
import { useIncidentText } from '../../composables/incidents/useIncidentText'
import { tr } from '../../ui/i18n'

const props = defineProps<{
  incidents: readonly Incident[]
  axis: { readonly fromMs: number; readonly toMs: number }
  nowMs: number
  namesCluster?: boolean
}>()
const emit = defineEmits<{ choose: [incident: Incident] }>()
const SPANS_MAX = 200
/** More would be too thin to see. */
const LANES_MAX = 5
const incidentText = useIncidentText()
/** Oldest first. */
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
      text: `${props.namesCluster ? `${incidentText.clusterNames(span.incident)}: ` : ''}${incidentText.line(span.incident)}`,
    })),
)
const lanes = computed(() =>
  lanesOf(spans.value.map(({ incident }) => ({ fromMs: incident.sinceMs, toMs: incident.untilMs ?? Infinity }))).map(
    (lane) => lane % LANES_MAX,
  ),
)
const focusSibling = (event: Event, to: 'previousElementSibling' | 'nextElementSibling'): void =>
  ((event.target as Element)[to] as HTMLElement | null)?.focus()
</script>

<template>
  <div
    v-if="spans.length > 0"
    class="spans"
    :style="{ '--lanes': Math.max(1, ...lanes) + 1 }"
    role="toolbar"
    :aria-label="tr`Incidents`"
    @keydown.left.stop.prevent="focusSibling($event, 'previousElementSibling')"
    @keydown.right.stop.prevent="focusSibling($event, 'nextElementSibling')"
  >
    <button
      v-for="({ incident, place, text }, at) of spans"
      :key="incident.id"
      type="button"
      :class="[incident.judgement.severity, { silenced: incident.isSilenced }]"
      :style="{ ...place, '--lane': lanes[at] }"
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
  bottom: calc(100% * var(--lane) / var(--lanes));
  height: calc(60% / var(--lanes));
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
  inset: -1px -3px 0;
}
button:hover {
  box-shadow: 0 0 0 1px var(--text-1);
}
.info {
  background: var(--text-3);
}
.critical {
  height: calc(100% / var(--lanes) - 1px);
  background: var(--state-lost);
}
.silenced {
  box-shadow: inset 0 0 0 1px var(--text-3);
  background: var(--surface-pressed);
}
</style>
