<script setup lang="ts">
/** A term, ballot or view with its word, on its hue. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Fence } from '../../../../core/observation'
import EpochChip from '../../ui/EpochChip.vue'
import { fenceNumber, fenceText } from './fence'

const props = defineProps<{ fence: Fence; bare?: boolean }>()
const { t } = useI18n({ useScope: 'global' })
const text = computed(() => fenceText(props.fence))
</script>

<template>
  <EpochChip
    :value="fenceNumber(fence)"
    :shown="text"
    :word="t(`drawing.epochs.${fence.kind}`, { value: text })"
    :bare="bare"
  />
</template>
