<script setup lang="ts">
/** Acknowledges, silences, reports and exports an incident. `?silence` opens the silence form. */
import { computed, ref } from 'vue'
import { BellOff, FileText, Film } from 'lucide-vue-next'
import { partIn } from '#contract/incident-groups'
import { ok, type Result } from '#core/base'
import { saveFile } from '#renderer/bridge/desktop'
import FormDialog from '#renderer/components/editing/FormDialog.vue'
import ExportDialog from '#renderer/components/recordings/ExportDialog.vue'
import { useAccess, useClusters, useConsole, useTime, useToasts } from '#renderer/composables'
import { isRecorded, type IncidentRow } from '#renderer/composables/incidents/rows'
import { useAcknowledgement } from '#renderer/composables/incidents/useAcknowledgement'
import { useIncidentText } from '#renderer/composables/incidents/useIncidentText'
import { Button, DropdownMenu, Field, TextInput } from '#renderer/ui'
import { locale, tr } from '#renderer/ui/i18n'
import SilenceForm from '../SilenceForm.vue'
import { useQueryFlag } from './useQueryFlag'

const props = defineProps<{ clusterId: string; row: IncidentRow }>()
/** `leave`: the focused button will be gone when its dialog closes, so the focus needs another place to return to. */
const emit = defineEmits<{ leave: [] }>()
const [access, client, time, toasts] = [useAccess(), useConsole(), useTime(), useToasts()]
const [acknowledgement, clusters, incidentText] = [useAcknowledgement(), useClusters(), useIncidentText()]
const incident = computed(() => props.row.incident)
const [dialog, note, isSaving] = [ref<'acknowledge' | 'silence' | 'export' | null>(null), ref(''), ref(false)]
function open(name: typeof dialog.value): void {
  emit('leave')
  dialog.value = name
}

/** A silence applies to the cluster of the page's address alone. */
const own = computed(() => partIn(incident.value, props.clusterId))
const canSilence = computed(
  () => time.isLive && own.value.untilMs === null && !own.value.isSilenced && access.can('operate', props.clusterId),
)
useQueryFlag('silence', () => canSilence.value && open('silence'))
/** If one rule accounts for all alerts, only that is preselected: a silence for a certificate must not hide a crash. */
const silenceScope = computed(() => {
  const { clusterId, nodeIds, cause, alertIds } = own.value
  // The members of a backing store do not belong to this cluster.
  if (clusterId !== props.clusterId) return {}
  const codes = new Set(props.row.alerts.filter(({ id }) => alertIds.includes(id)).map(({ code }) => code))
  return { members: nodeIds, rule: codes.size === 1 && codes.has(cause) ? cause : null }
})

const canSave = computed(() => isRecorded(incident.value) && !time.recording)
const reports = computed(() => [
  { id: 'copy', text: tr`Copy the report` },
  { id: 'md', text: tr`Save as Markdown…` },
  ...(canSave.value ? [{ id: 'html', text: tr`Save as HTML…` }] : []),
])
const markdown = (): string => incidentText.report(incident.value, time.knownUntilMs)
async function copyReport(): Promise<void> {
  const outcome = await navigator.clipboard.writeText(markdown()).then(
    () => tr`Copied`,
    () => tr`Not copied`,
  )
  toasts.show(outcome)
}
async function html(): Promise<Result<string>> {
  const report = await client.call('incidents.report', { incidentId: incident.value.id, language: locale.value })
  return report.ok ? ok(report.value.html) : report
}
async function saveReport(extension: string): Promise<void> {
  isSaving.value = true
  const report = extension === 'html' ? await html() : ok(markdown())
  const saved = report.ok ? await saveFile(`incident-${incident.value.id}.${extension}`, report.value) : report
  isSaving.value = false
  if (!saved.ok) toasts.fail(tr`Could not save the file`, saved.error)
  else if (saved.value.path !== null) toasts.show(tr`The report was saved`, saved.value.path)
}
</script>

<template>
  <div class="q-row">
    <Button
      v-if="
        row.state !== 'resolved' &&
        acknowledgement.isPossible(row.alerts) &&
        incident.judgement.nextStep?.action.kind !== 'acknowledge'
      "
      @press="open('acknowledge')"
      >{{ tr`Acknowledge` }}</Button
    >
    <Button v-if="canSilence" @press="open('silence')"
      ><template #icon><BellOff :size="14" aria-hidden="true" /></template
      >{{ incident.accounts ? tr`Silence ${clusters.nameOf(clusterId)}…` : tr`Silence…` }}</Button
    >
    <DropdownMenu :entries="reports" @choose="$event === 'copy' ? copyReport() : saveReport($event)">
      <template #trigger>
        <Button :busy="isSaving"
          ><template #icon><FileText :size="14" aria-hidden="true" /></template>{{ tr`Report…` }}</Button
        >
      </template>
    </DropdownMenu>
    <Button v-if="canSave" @press="dialog = 'export'"
      ><template #icon><Film :size="14" aria-hidden="true" /></template>{{ tr`Save recording…` }}</Button
    >
    <ExportDialog v-if="dialog === 'export'" :incident="incident" @close="dialog = null" />
    <FormDialog
      v-if="dialog === 'acknowledge'"
      :title="incidentText.title(incident)"
      :action="tr`Acknowledge`"
      :send="() => acknowledgement.send(row.alerts, note.trim())"
      @close="dialog = null"
    >
      <Field :label="tr`A note for others (optional)`"><TextInput v-model="note" :maxlength="500" /></Field>
    </FormDialog>
    <SilenceForm v-if="dialog === 'silence'" :cluster-id="clusterId" v-bind="silenceScope" @close="dialog = null" />
  </div>
</template>
