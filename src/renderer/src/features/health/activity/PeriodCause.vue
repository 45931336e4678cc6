<script setup lang="ts">
/** The cause of an incident as its own page has it, with a link there. */
import { toRef } from 'vue'
import type { Incident } from '#contract/incidents'
import { causeLine } from '#contract/judgement-fields'
import { useMessageFormatter } from '#renderer/composables'
import { useEvidence } from '#renderer/composables/incidents/useEvidence'
import { incidentRoute } from '#renderer/composables/incidents/useIncidentText'

const props = defineProps<{ incident: Incident }>()
const [saved, formatMessage] = [useEvidence(toRef(props, 'incident')), useMessageFormatter()]
</script>

<template>
  <p>
    <RouterLink :to="incidentRoute(incident)">{{
      causeLine(incident.judgement, saved.evidence, formatMessage)
    }}</RouterLink>
  </p>
</template>
