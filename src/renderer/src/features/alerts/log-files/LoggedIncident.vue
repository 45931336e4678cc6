<script setup lang="ts">
/** An incident from log files. No cluster stands behind it, so it has no actions, and says nothing of the present. */
import { computed } from 'vue'
import { incidentFields } from '#contract/judgement-fields'
import type { ExplainedIncident } from '#contract/log-files'
import { isUndated } from '#contract/logs'
import { useMessageFormatter } from '#renderer/composables'
import { useIncidentText } from '#renderer/composables/incidents/useIncidentText'
import { Panel } from '#renderer/ui'
import { tr } from '#renderer/ui/i18n'
import IncidentCause from '../incident/IncidentCause.vue'

const props = defineProps<{ found: ExplainedIncident }>()
const formatMessage = useMessageFormatter()
const { title, phrase, dated } = useIncidentText()
const incident = computed(() => props.found.incident)
const fields = computed(() =>
  incidentFields(incident.value.judgement, incident.value.untilMs ?? 0, props.found.evidence).filter(
    ({ id }) => id !== 'to-repair',
  ),
)
const step = computed(() => incident.value.judgement.nextStep)
const saved = computed(() => ({
  evidence: props.found.evidence ?? null,
  failure: null,
  lacksLines: false,
  mayQuote: true,
  refresh: () => undefined,
}))
</script>

<template>
  <Panel :heading="title(incident)" :note="isUndated(incident.sinceMs) ? '' : dated(incident.sinceMs)">
    <dl>
      <div v-for="{ id, label, value, detail, tone } of fields" :key="id">
        <dt class="faint">{{ phrase(label) }}</dt>
        <dd :data-field="id">
          <b :class="{ 'q-lost': tone === 'critical' }">{{ phrase(value) }}</b>
          <small v-if="detail" class="q-muted">{{ phrase(detail) }}</small>
        </dd>
      </div>
      <div v-if="step" class="step">
        <dt class="faint">{{ tr`What to do` }}</dt>
        <dd>
          {{ formatMessage(step.sentence) }}
          <small v-if="step.detail" class="q-muted">{{ formatMessage(step.detail) }}</small>
        </dd>
      </div>
    </dl>
    <details class="q-fold" :open="incident.judgement.cause === null">
      <summary>{{ tr`Evidence` }}</summary>
      <IncidentCause :incident="{ ...incident, what: [] }" :saved="saved" />
    </details>
  </Panel>
</template>

<style scoped>
dl {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-2) var(--space-5);
  margin-bottom: var(--space-2);
}
dl > div {
  max-width: 360px;
  overflow-wrap: anywhere;
}
dl > .step {
  flex: 1 1 320px;
  max-width: none;
}
small {
  display: block;
}
</style>
