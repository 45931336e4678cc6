<script setup lang="ts">
/** Selects the cluster that this one depends on. */
import { computed, ref } from 'vue'
import type { ClusterInfo } from '#contract/clusters'
import FormDialog from '../../components/editing/FormDialog.vue'
import { useClusters, useConsole, useRequest } from '../../composables'
import { Field, Select } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ cluster: ClusterInfo }>()
const emit = defineEmits<{ close: [] }>()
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
  { value: '', text: tr`No other cluster` },
  ...(clusters.list ?? []).flatMap(({ id, name, site }) =>
    id === clusterId || site !== props.cluster.site ? [] : [{ value: id, text: name }],
  ),
])

const send = () => client.call('dependencies.set', { clusterId, on: chosen.value || null })
</script>

<template>
  <FormDialog
    :title="tr`What does ${cluster.name} depend on?`"
    :description="
      tr`Select the cluster that holds this cluster’s leader lock. Quorate will then report the lower of the two clusters’ fault tolerances, and open a single incident when both fail for the same reason.`
    "
    :action="tr`Save`"
    :send="send"
    @close="emit('close')"
  >
    <slot />
    <Field
      :label="tr`Cluster`"
      :hint="suggested ? tr`This cluster’s leader lock is stored in ${suggested.name}.` : undefined"
      ><Select v-model="chosen" :options="options"
    /></Field>
  </FormDialog>
</template>
