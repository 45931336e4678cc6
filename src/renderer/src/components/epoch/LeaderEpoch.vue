<script setup lang="ts">
/** Shows a term, ballot or view in an `EpochChip`, labelled with its kind. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Epoch } from '#core/observation'
import EpochChip from '../../ui/EpochChip.vue'
import { epochNumber, formatEpoch } from '../../composables/epoch/epoch'

const props = defineProps<{ fence: Epoch; bare?: boolean }>()
const { t } = useI18n({ useScope: 'global' })
const text = computed(() => formatEpoch(props.fence))
</script>

<template>
  <EpochChip
    :value="epochNumber(fence)"
    :shown="text"
    :word="t(`drawing.epochs.${fence.kind}`, { value: text })"
    :bare="bare"
  />
</template>
