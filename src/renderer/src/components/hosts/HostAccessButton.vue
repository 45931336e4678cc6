<script setup lang="ts">
/** Opens the setup of host access for a cluster, for those who may do that. */
import { computed, ref } from 'vue'
import { useClusters } from '../../composables'
import { Button } from '../../ui'
import { tr } from '../../ui/i18n'
import HostAccessDialog from './HostAccessDialog.vue'
import { useCanSetUp } from './useCanSetUp'

defineOptions({ inheritAttrs: false })
const props = defineProps<{ clusterId: string }>()
const emit = defineEmits<{ saved: [] }>()
const [clusters, canSetUp] = [useClusters(), useCanSetUp(() => props.clusterId)]
const cluster = computed(() => clusters.byId(props.clusterId))
const isOpen = ref(false)
</script>

<template>
  <template v-if="cluster && canSetUp">
    <Button v-bind="$attrs" @press="isOpen = true">{{ tr`Set up host access…` }}</Button>
    <HostAccessDialog v-if="isOpen" :cluster="cluster" @close="isOpen = false" @saved="emit('saved')" />
  </template>
</template>
