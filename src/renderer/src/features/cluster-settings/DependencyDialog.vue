<script setup lang="ts">
/** Selects the cluster that this one depends on. */
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ClusterInfo } from '#contract/clusters'
import { useClusters, useConsole, useFailureFormatter, useRequest } from '../../composables'
import { Button, Dialog, FailureNotice, Field, Select } from '../../ui'

const props = defineProps<{ cluster: ClusterInfo }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const client = useConsole()
const clusters = useClusters()
const formatFailure = useFailureFormatter()
const clusterId = props.cluster.id
/** Id of the selected cluster; empty for none. */
const chosen = ref('')
const { run: read, value: found } = useRequest(() => client.call('dependencies.get', { clusterId }))
void read().then(() => {
  chosen.value ||= found.value?.on ?? found.value?.suggested ?? ''
})
const suggested = computed(() => clusters.byId(found.value?.suggested ?? ''))
const options = computed(() => [
  { value: '', text: t('depends.none') },
  ...(clusters.list ?? []).flatMap(({ id, name, site }) =>
    id === clusterId || site !== props.cluster.site ? [] : [{ value: id, text: name }],
  ),
])

const { run, busy, failure } = useRequest(() =>
  client.call('dependencies.set', { clusterId, on: chosen.value || null }),
)
async function save(): Promise<void> {
  if ((await run())?.ok) emit('close')
}
</script>

<template>
  <Dialog
    :open="true"
    :title="t('depends.title', { name: cluster.name })"
    :description="t('depends.text')"
    @update:open="emit('close')"
  >
    <Field :label="t('depends.label')" :hint="suggested ? t('depends.suggested', { name: suggested.name }) : undefined"
      ><Select v-model="chosen" :options="options"
    /></Field>
    <FailureNotice v-if="failure" :words="formatFailure(failure)" />
    <template #foot>
      <Button @press="emit('close')">{{ t('ui.cancel') }}</Button>
      <Button variant="primary" :busy="busy" @press="save">{{ t('depends.save') }}</Button>
    </template>
  </Dialog>
</template>
