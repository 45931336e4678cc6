<script setup lang="ts">
/** Selects the cluster that this one depends on. */
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ClusterInfo } from '#contract/clusters'
import FormDialog from '../../components/editing/FormDialog.vue'
import { useClusters, useConsole, useRequest } from '../../composables'
import { Field, Select } from '../../ui'

const props = defineProps<{ cluster: ClusterInfo }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const client = useConsole()
const clusters = useClusters()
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

const send = () => client.call('dependencies.set', { clusterId, on: chosen.value || null })
</script>

<template>
  <FormDialog
    :title="t('depends.title', { name: cluster.name })"
    :description="t('depends.text')"
    :action="t('depends.save')"
    :send="send"
    @close="emit('close')"
  >
    <slot />
    <Field :label="t('depends.label')" :hint="suggested ? t('depends.suggested', { name: suggested.name }) : undefined"
      ><Select v-model="chosen" :options="options"
    /></Field>
  </FormDialog>
</template>
