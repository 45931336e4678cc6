<script setup lang="ts">
/** What to do about an incident: one sentence, and the page's only filled button. */
import { computed } from 'vue'
import NextStepButton from '#renderer/components/incidents/NextStepButton.vue'
import { useAccess, useTime } from '#renderer/composables'
import type { IncidentRow } from '#renderer/composables/incidents/rows'
import { useOwnMessageFormatter } from '#renderer/composables/state/useTerms'
import { Button, Panel } from '#renderer/ui'
import { tr } from '#renderer/ui/i18n'

const props = defineProps<{ row: IncidentRow }>()
const [access, time] = [useAccess(), useTime()]
const step = computed(() => props.row.incident.judgement.nextStep)
const formatMessage = useOwnMessageFormatter(() => step.value?.clusterId ?? '')
</script>

<template>
  <Panel :class="{ due: step }" :heading="tr`What to do`">
    <div v-if="step" class="q-stack">
      <p>{{ formatMessage(step.sentence) }}</p>
      <Button v-if="!time.isFleetLive" @press="time.goLive()">{{ tr`Return to the present` }}</Button>
      <template v-else-if="time.isLive">
        <NextStepButton primary :step="step" :alerts="row.alerts" :incident-id="row.incident.id" />
        <small v-if="step.action.kind === 'operation'">{{
          access.can('operate', step.clusterId)
            ? tr`You will see the plan before anything is changed.`
            : tr`This step needs the operator role.`
        }}</small>
        <template v-if="step.wayOut">
          <p class="faint">{{ formatMessage(step.wayOut.sentence) }}</p>
          <NextStepButton :step="step.wayOut" :alerts="row.alerts" :incident-id="row.incident.id" />
        </template>
      </template>
      <details v-if="step.detail" class="faint">
        <summary>{{ tr`How to do it` }}</summary>
        <p>{{ formatMessage(step.detail) }}</p>
      </details>
    </div>
    <p v-else class="q-muted">
      {{ tr`No action is recommended right now.` }}
    </p>
  </Panel>
</template>

<style scoped>
.panel.due {
  border-color: var(--accent);
}
.q-stack :deep(.button) {
  height: auto;
  min-height: var(--control-l);
  max-width: 380px;
  font-size: var(--text-m);
  white-space: normal;
}
small {
  max-width: 380px;
  margin-top: calc(-1 * var(--space-1));
  text-align: center;
}
</style>
