<script setup lang="ts">
/** The button and the dialog that add an entry point. */
import { defineAsyncComponent, ref } from 'vue'
import { Plus } from 'lucide-vue-next'
import type { Spec } from '#contract/resources'
import { useClusters } from '../../composables'
import { Button } from '../../ui'
import { tr } from '../../ui/i18n'
import { useMayEditEntries } from './useMayEditEntries'

const ResourceDialog = defineAsyncComponent(() => import('../editing/ResourceDialog.vue'))
const props = defineProps<{ clusterId: string; preset?: Spec }>()
const emit = defineEmits<{ added: [] }>()
const [clusters, mayEdit, isOpen] = [useClusters(), useMayEditEntries(() => props.clusterId), ref(false)]
</script>

<template>
  <Button v-if="mayEdit" size="s" variant="quiet" @press="isOpen = true"
    ><template #icon><Plus :size="13" aria-hidden="true" /></template>{{ tr`Add entry point` }}</Button
  >
  <ResourceDialog
    v-if="isOpen"
    :id="clusterId"
    kind="entry"
    :name="tr`Add entry point`"
    :preset="{ cluster: clusters.nameOf(clusterId), ...preset }"
    @changed="emit('added')"
    @close="isOpen = false"
  />
</template>
