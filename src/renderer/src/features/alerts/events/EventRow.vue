<script setup lang="ts">
/** One event: time, severity, member and message. A click seeks to its time. */
import { computed } from 'vue'
import { CircleAlert, Dot, OctagonAlert } from 'lucide-vue-next'
import type { RecordedEvent } from '#contract/history'
import { t } from '#core/base'
import { useFormat, useMessageFormatter } from '#renderer/composables'
import { isNewPrimary } from '#renderer/composables/incidents/model'
import { findLabel, labelIn, locale, tr, type Labels } from '#renderer/ui/i18n'
import { dateFormat } from '#renderer/ui/intl'
import { ALERT_SEVERITY_LABELS, EVENT_KIND_LABELS } from './labels'

const props = defineProps<{ event: RecordedEvent; name: string | null; day: boolean; current: boolean }>()
const emit = defineEmits<{ open: [atMs: number] }>()
const formatMessage = useMessageFormatter()
const format = useFormat()
const icon = computed(() => ({ info: Dot, warning: CircleAlert, critical: OctagonAlert })[props.event.severity])
const dayText = computed(() => dateFormat(locale.value, { month: 'short', day: 'numeric' }).format(props.event.atMs))
const millis = computed(() => String(props.event.atMs % 1000).padStart(3, '0'))
const alertLabels = (what: string): Labels => ({
  'alert-fired': t`Alert: ${what}`,
  'alert-escalated': t`Escalated: ${what}`,
  'alert-resolved': t`Resolved: ${what}`,
  'alert-closed': t`No longer observed: ${what}`,
  'alert-acknowledged': t`Acknowledged: ${what}`,
  'alert-silenced': t`Silenced: ${what}`,
  'alert-unsilenced': t`Silence ended: ${what}`,
})
/** An alert's message describes the condition, so it is prefixed with whether the alert fired or was resolved. */
const what = computed(() => {
  const message = formatMessage(props.event.sentence)
  return findLabel(alertLabels(message), props.event.kind) ?? message
})
const kindText = computed(() =>
  isNewPrimary(props.event.sentence)
    ? tr`new primary`
    : (findLabel(EVENT_KIND_LABELS, props.event.kind) ?? props.event.kind),
)
const severity = computed(() => props.event.severity)
const labels = computed(() => ({ goTo: tr`Go to this time`, severity: labelIn(ALERT_SEVERITY_LABELS, severity.value) }))
</script>

<template>
  <button
    type="button"
    class="event"
    :class="[event.severity, { day, current }]"
    :title="labels.goTo"
    @click="emit('open', event.atMs)"
  >
    <span class="date">{{ day ? dayText : '' }}</span>
    <time class="at mono" :datetime="new Date(event.atMs).toISOString()"
      >{{ format.clock(event.atMs) }}<small>.{{ millis }}</small></time
    >
    <span class="mark"
      ><component :is="icon" :size="14" aria-hidden="true" /><span class="visually-hidden">{{
        labels.severity
      }}</span></span
    >
    <span class="who">{{ name ?? '' }}</span>
    <span class="what" :title="what">{{ what }}</span>
    <span class="kind">{{ kindText }}</span>
  </button>
</template>

<style scoped>
.event {
  display: grid;
  grid-template-columns: 58px 104px 18px minmax(72px, max-content) minmax(0, 1fr) auto;
  gap: var(--space-2);
  align-items: center;
  width: 100%;
  height: 30px;
  padding: 0 var(--space-4);
  border: 0;
  border-top: 1px solid transparent;
  background: none;
  text-align: left;
}
.event:hover {
  background: var(--surface-hover);
}
.event.current {
  background: var(--past-soft);
}
.event.day {
  border-top-color: var(--line-strong);
}
.event:focus-visible {
  outline-offset: -2px;
}
.date {
  white-space: nowrap;
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
  color: var(--text-2);
}
.at {
  color: var(--text-2);
}
.at small {
  font-size: smaller;
}
.mark {
  color: var(--text-3);
}
.who {
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
  font-weight: var(--weight-medium);
}
.what {
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
}
.kind {
  font-size: var(--text-s);
  color: var(--text-3);
  white-space: nowrap;
}
.warning .mark {
  color: var(--state-risk);
}
.critical .mark,
.critical .what {
  color: var(--state-lost);
}
@media (max-width: 1200px) {
  .kind {
    display: none;
  }
}
@media (max-width: 760px) {
  .event {
    grid-template-columns: 58px 72px 16px minmax(0, 1fr);
  }
  .who,
  .at small {
    display: none;
  }
}
</style>
