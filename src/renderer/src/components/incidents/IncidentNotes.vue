<script setup lang="ts">
/** What people have noted about an incident, and the field to add to it. */
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { NOTE_LIMITS, type Incident } from '#contract/incidents'
import { useAccess, useConsole, useFailureFormatter, useRequest } from '../../composables'
import { useIncidentText } from '../../composables/incidents/useIncidentText'
import { Button, FailureNotice, TextInput } from '../../ui'

const props = defineProps<{ incident: Incident }>()
const { t } = useI18n()
const [access, client, describe, incidentText] = [useAccess(), useConsole(), useFailureFormatter(), useIncidentText()]
const canAdd = computed(() => access.can('operate', props.incident.clusterId))
const draft = ref('')
const { run, busy, failure } = useRequest(() =>
  client.call('incidents.note', { incidentId: props.incident.id, text: draft.value }),
)
async function add(): Promise<void> {
  if (draft.value.trim() !== '' && !busy.value && (await run())?.ok) draft.value = ''
}
</script>

<template>
  <div v-if="canAdd || incident.notes?.length" class="notes">
    <p v-for="({ atMs, by, text }, at) of incident.notes" :key="at">
      <small><time>{{ incidentText.short(atMs) }}</time> · {{ by }}</small> {{ text }}
    </p>
    <form v-if="canAdd" @submit.prevent="add">
      <TextInput
        v-model="draft"
        :label="t('incidents.newNote')"
        :placeholder="t('incidents.newNote')"
        :maxlength="NOTE_LIMITS.charactersMax"
      />
      <Button type="submit" :busy="busy">{{ t('incidents.addNote') }}</Button>
    </form>
    <FailureNotice v-if="failure" :words="describe(failure)" />
  </div>
</template>

<style scoped>
.notes {
  display: grid;
  gap: var(--space-2);
  padding: var(--space-2) var(--space-3);
  border-top: 1px solid var(--line);
}
form {
  display: grid;
  grid-template-columns: minmax(0, 1fr) max-content;
  gap: var(--space-2);
}
</style>
