<script setup lang="ts">
/** In the form of an item that is not in place: offers to let the setup do the work. */
import { useI18n } from 'vue-i18n'
import type { ChecklistItem } from '#contract/setup'
import { useCanSetUp } from '../../components/hosts/useCanSetUp'
import SetupButton from '../../components/setup/SetupButton.vue'
import { Notice } from '../../ui'

const props = defineProps<{ clusterId: string; items: readonly ChecklistItem[] | null; item: 'canary' | 'store' }>()
const { t } = useI18n()
const canSetUp = useCanSetUp(() => props.clusterId)
</script>

<template>
  <Notice v-if="canSetUp && items?.some(({ id, state }) => id === item && state !== 'done')">
    {{ t(`setup.offers.${item}`) }}
    <template #actions><SetupButton :cluster-id="clusterId" :ticked="item">{{ t('setup.add') }}</SetupButton></template>
  </Notice>
</template>
