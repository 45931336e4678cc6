<script setup lang="ts">
/** Asks for all passwords that were not saved, or cannot be decrypted. */
import { reactive } from 'vue'
import { CHANGE_TIMEOUT_MS, type Spec } from '#contract/resources'
import type { MissingSecrets } from '#contract/secrets'
import { ok, type Failure } from '#core/base'
import { useConsole, useFailureFormatter, useToasts } from '../../composables'
import { FailureNotice, Field, TextInput } from '../../ui'
import { findLabel, tr, translate } from '../../ui/i18n'
import { FIELD_LABELS } from '../editing/field-labels'
import BrowseButton from '../editing/BrowseButton.vue'
import FormDialog from '../editing/FormDialog.vue'
import SetupButton from '../setup/SetupButton.vue'
import { useMissingSecrets } from './useMissingSecrets'

const emit = defineEmits<{ done: []; close: [] }>()
const client = useConsole()
const describe = useFailureFormatter()
const toasts = useToasts()
const missing = useMissingSecrets()
/** By resource and key. */
const typed = reactive(new Map<string, string>())
const files = reactive(new Map<string, string>())
const failures = reactive(new Map<string, Failure>())

function labelOf({ kind, name }: MissingSecrets, key: string): string {
  const labels = key
    .split('.')
    .map((part) => findLabel(FIELD_LABELS[kind], part) ?? findLabel(FIELD_LABELS['any'], part) ?? part)
  return `${name}: ${labels.join(' · ')}`
}

/** One change for each login, so that a wrong password does not hold back the others. The connection's comes first. */
function changesOf({ kind, id, keys }: MissingSecrets): Spec[] {
  const sections = new Map<string, Spec>()
  for (const key of keys) {
    const text = typed.get(id + key)
    const value = text || files.get(id + key)
    const [, section = '', name = ''] = /^(?:(\w+)\.)?(.*)$/.exec(key) ?? []
    if (value) sections.set(section, { ...sections.get(section), [text ? name : `${name}File`]: value })
  }
  const changes = [...sections].map(([section, spec]): Spec => (section === '' ? spec : { [section]: spec }))
  // Other kinds are checked as a whole.
  return kind === 'cluster' || changes.length === 0
    ? changes
    : [Object.fromEntries(changes.flatMap((each) => Object.entries(each)))]
}

async function save() {
  failures.clear()
  for (const item of missing.list)
    for (const spec of changesOf(item)) {
      const saved = await client.call(
        'resources.change',
        { kind: item.kind, name: item.id, spec },
        { timeoutMs: CHANGE_TIMEOUT_MS },
      )
      if (saved.ok) for (const note of saved.value.notes ?? []) toasts.show(item.name, translate(note), 'warning')
      if (!saved.ok && !failures.has(item.id)) failures.set(item.id, saved.error)
    }
  await missing.load()
  return failures.size > 0 ? null : ok()
}
</script>

<template>
  <FormDialog
    :title="tr`Enter passwords`"
    :action="tr`Test and save`"
    :send="save"
    @done="emit('done')"
    @close="emit('close')"
  >
    <template v-for="item of missing.list" :key="item.id">
      <Field
        v-for="key of item.keys"
        :key="key"
        :label="labelOf(item, key)"
        :hint="
          files.has(item.id + key) && !typed.get(item.id + key)
            ? tr`Read from the file ${files.get(item.id + key) ?? ''}.`
            : undefined
        "
      >
        <div class="line">
          <TextInput
            type="password"
            autocomplete="new-password"
            :rows="key === 'key' ? 2 : undefined"
            :model-value="typed.get(item.id + key) ?? ''"
            @update:model-value="typed.set(item.id + key, $event)"
          />
          <BrowseButton @choose="files.set(item.id + key, $event)">{{ tr`File…` }}</BrowseButton>
        </div>
      </Field>
      <template v-for="[id, failure] of failures" :key="id"
        ><FailureNotice v-if="id === item.id" :words="describe(failure)"
      /></template>
      <div v-if="item.kind === 'cluster'" class="q-row">
        <span class="q-grow q-muted">{{ tr`An administrator can reset the passwords that the setup generated.` }}</span>
        <SetupButton :cluster-id="item.id" @press="emit('close')">{{
          tr`Repeat the setup of ${item.name}…`
        }}</SetupButton>
      </div>
    </template>
  </FormDialog>
</template>

<style scoped>
.line {
  display: flex;
  gap: var(--space-2);
  width: 100%;
}
</style>
