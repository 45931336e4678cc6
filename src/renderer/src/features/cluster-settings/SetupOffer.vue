<script setup lang="ts">
/** In the form of an item that is not in place: offers to let the setup do the work. */
import type { ChecklistItem } from '#contract/setup'
import { useCanSetUp } from '../../components/hosts/useCanSetUp'
import SetupButton from '../../components/setup/SetupButton.vue'
import { Notice } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { SETUP_OFFER_LABELS } from './labels'

const props = defineProps<{ clusterId: string; items: readonly ChecklistItem[] | null; item: 'canary' | 'store' }>()
const canSetUp = useCanSetUp(() => props.clusterId)
</script>

<template>
  <Notice v-if="canSetUp && items?.some(({ id, state }) => id === item && state !== 'done')">
    {{ labelIn(SETUP_OFFER_LABELS, item) }}
    <template #actions><SetupButton :cluster-id="clusterId" :ticked="item">{{ tr`Set up…` }}</SetupButton></template>
  </Notice>
</template>
