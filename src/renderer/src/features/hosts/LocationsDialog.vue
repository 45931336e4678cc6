<script setup lang="ts">
/** Places the members of a cluster, also those whose host is not known. */
import { computed, ref } from 'vue'
import { fullNameOf } from '#contract/sites'
import { useClusters } from '../../composables'
import { Dialog, Field, Select } from '../../ui'
import { tr } from '../../ui/i18n'
import LocationTable from './LocationTable.vue'

/** The cluster that is selected at first; empty for any. */
const props = defineProps<{ clusterId: string }>()
const emit = defineEmits<{ close: [] }>()
const clusters = useClusters()
const options = computed(() => (clusters.list ?? []).map((each) => ({ value: each.id, text: fullNameOf(each) })))
const first = clusters.byId(props.clusterId) ?? clusters.list?.find(({ isManaged }) => !isManaged) ?? clusters.list?.[0]
const chosen = ref(first?.id ?? '')
</script>

<template>
  <Dialog
    open
    :width-px="760"
    :title="tr`Member locations`"
    :description="tr`Members that share a location can fail together. An empty field shows the detected value.`"
    @update:open="emit('close')"
  >
    <div class="q-stack">
      <Field :label="tr`Cluster`"><Select v-model="chosen" :options="options" /></Field>
      <LocationTable v-if="chosen" :key="chosen" :cluster-id="chosen" />
    </div>
  </Dialog>
</template>
