<script setup lang="ts">
/** Sets where a cluster's backups are. */
import { computed, reactive, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { TOOL_NAMES, type BackupTool } from '#contract/backups'
import { useConsole, useFailureFormatter, useRequest } from '../../composables'
import { Button, FailureNotice, Field, Select, TextInput } from '../../ui'

const props = defineProps<{ cluster: string; tools: readonly BackupTool[] }>()
const emit = defineEmits<{ saved: [] }>()
const [{ t }, client, formatFailure] = [useI18n(), useConsole(), useFailureFormatter()]
const tool = ref(props.tools[0] ?? 'job')
const typed = reactive({ host: '', stanza: '', runAs: '', maxAge: '26h' })
const keys = computed(() =>
  tool.value === 'job' ? (['maxAge'] as const) : (['host', 'stanza', 'runAs', 'maxAge'] as const),
)
const options = computed(() =>
  props.tools.map((value) => ({ value, text: value === 'job' ? t('backups.job') : TOOL_NAMES[value] })),
)
const { run, busy, failure } = useRequest(() => {
  const given = Object.fromEntries(
    keys.value.flatMap((key) => (typed[key].trim() ? [[key, typed[key].trim()] as const] : [])),
  )
  return client.call('resources.add', {
    kind: 'backup-source',
    spec: { cluster: props.cluster, tool: tool.value, ...given },
  })
})
async function save(): Promise<void> {
  if ((await run())?.ok) emit('saved')
}
</script>

<template>
  <form @submit.prevent="save">
    <Field :label="t('resources.labels.backup-source.tool')"><Select v-model="tool" :options="options" /></Field>
    <Field
      v-for="key of keys"
      :key="key"
      :label="t(`resources.labels.backup-source.${key}`)"
      :required="key === 'host' || key === 'stanza'"
    >
      <TextInput v-model="typed[key]" mono />
    </Field>
    <FailureNotice v-if="failure" :words="formatFailure(failure)" />
    <Button class="save" type="submit" variant="primary" :busy="busy">{{ t('backups.setSource') }}</Button>
  </form>
</template>

<style scoped>
form {
  display: grid;
  gap: var(--space-3);
}
.save {
  justify-self: end;
}
</style>
