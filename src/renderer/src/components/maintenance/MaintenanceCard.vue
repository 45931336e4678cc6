<script setup lang="ts">
/** The progress of one maintenance, and whether its host can be rebooted. */
import { computed, ref } from 'vue'
import { personOf } from '#contract/approvals'
import { isInProgress, isReserved, type Maintenance } from '#contract/maintenance'
import { useAccess, useFormat } from '../../composables'
import { useMaintenance } from '../../composables/maintenance/useMaintenance'
import { Button, Notice, Panel } from '../../ui'
import { labelIn, tr, translate } from '../../ui/i18n'
import ExplanationNotice from '../operations/ExplanationNotice.vue'
import StatusMark from '../operations/StatusMark.vue'
import { MAINTENANCE_STATE_LABELS } from './labels'
import MaintenanceButton from './MaintenanceButton.vue'
import StartDialog from './StartDialog.vue'

const props = defineProps<{ maintenance: Maintenance }>()
const [access, format, { dismiss }] = [useAccess(), useFormat(), useMaintenance()]
const isRestarting = ref(false)
const note = computed(() => {
  const { reason, operator, untilMs } = props.maintenance
  return [reason, personOf(operator), tr`until ${format.value.dateTime(untilMs)}`].filter(Boolean).join(' · ')
})
const progress = computed(() => {
  const { steps } = props.maintenance
  return { done: steps.filter(({ status }) => status === 'done').length, all: steps.length }
})
const verdict = computed(() => {
  const { state, failure, isSafeToReboot } = props.maintenance
  if (state === 'released' && failure) return tr`Not started; the host is not reserved`
  return isSafeToReboot ? tr`Safe to reboot` : labelIn(MAINTENANCE_STATE_LABELS, state)
})
</script>

<template>
  <Panel :heading="tr.context('maintenance')`Maintenance of ${maintenance.host}`" :note="note">
    <template v-if="progress.all > 0" #tools
      ><span class="faint">{{ tr`${progress.done} of ${progress.all} steps done` }}</span></template
    >
    <div class="stack">
      <div class="verdict">
        <strong role="status" :class="{ 'q-ok': maintenance.isSafeToReboot }">{{ verdict }}</strong>
        <Button v-if="!isReserved(maintenance)" size="s" @press="dismiss(maintenance.id)">{{ tr`Close` }}</Button>
        <template v-else-if="access.canAll('operate')">
          <Button v-if="!isInProgress(maintenance)" size="s" @press="isRestarting = true">{{ tr`Start again` }}</Button>
          <MaintenanceButton :host="maintenance.host" />
        </template>
      </div>
      <Notice v-if="maintenance.isOverdue" severity="warning">{{
        tr`The maintenance window has expired, so the host’s members are no longer silenced. The host stays reserved.`
      }}</Notice>
      <ExplanationNotice v-if="maintenance.failure" :explanation="maintenance.failure" />
      <ol class="stack">
        <li v-for="({ title, status, results }, at) of maintenance.steps" :key="at">
          <StatusMark :status="status" />
          <div>
            {{ translate(title) }}
            <p v-if="results.length > 0" class="faint">{{ results.map((each) => translate(each)).join(' ') }}</p>
          </div>
        </li>
      </ol>
    </div>
    <StartDialog v-if="isRestarting" :host="maintenance.host" @close="isRestarting = false" />
  </Panel>
</template>

<style scoped>
.stack {
  display: grid;
  gap: var(--space-2);
}
li,
.verdict {
  display: flex;
  gap: var(--space-2);
  overflow-wrap: anywhere;
}
.verdict {
  flex-wrap: wrap;
  align-items: center;
}
li > div,
strong {
  flex: 1;
}
</style>
