<script setup lang="ts">
/** Saves an incident as a recording. */
import { ref } from 'vue'
import type { Incident } from '#contract/incidents'
import { RECORDING_EXTENSION, RECORDING_LIMITS } from '#contract/recordings'
import type { Result } from '#core/base'
import { saveFile } from '../../bridge/desktop'
import { useAccess, useConsole, useToasts } from '../../composables'
import { Checkbox } from '../../ui'
import { tr } from '../../ui/i18n'
import FormDialog from '../editing/FormDialog.vue'

const props = defineProps<{ incident: Incident }>()
defineEmits<{ close: [] }>()
const [access, client, toasts] = [useAccess(), useConsole(), useToasts()]
const anonymize = ref(false)

async function save(signal: AbortSignal): Promise<Result<unknown> | null> {
  const input = { incidentId: props.incident.id, anonymize: anonymize.value }
  const exported = await client.call('incidents.export', input, { signal, timeoutMs: RECORDING_LIMITS.timeoutMs })
  if (!exported.ok) return exported
  // The incident's id would name its cluster.
  const day = new Date(props.incident.sinceMs).toISOString().slice(0, 10)
  const saved = await saveFile(
    `incident-${day}${input.anonymize ? '-anonymized' : ''}${RECORDING_EXTENSION}`,
    Uint8Array.from(atob(exported.value.content), (character) => character.charCodeAt(0)),
  )
  if (!saved.ok) return saved
  if (saved.value.path === null) return null
  toasts.show(tr`The recording was saved`, saved.value.path)
  return saved
}
</script>

<template>
  <FormDialog
    :title="tr`Save a recording`"
    :description="
      tr`Saves this incident and the minutes before and after it as one file. Any Quorate installation can play it offline.`
    "
    :action="tr`Save`"
    :send="save"
    @close="$emit('close')"
  >
    <Checkbox v-model="anonymize" :label="tr`Anonymize, for a bug report`" />
    <p class="faint">
      {{
        anonymize
          ? tr`Names and addresses are replaced, and all free text is left out.`
          : access.canQuote(incident.clusterId)
            ? tr`The recording contains names, addresses, and redacted log lines and statements.`
            : tr`The recording contains names and addresses, but no log lines or statements.`
      }}
    </p>
  </FormDialog>
</template>
