<script setup lang="ts">
/** Shows a term, ballot or view in an `EpochChip`, labelled with its kind. */
import { computed } from 'vue'
import { epochLabels } from '#contract/field-labels'
import type { Epoch } from '#core/observation'
import EpochChip from '../../ui/EpochChip.vue'
import { epochNumber, formatEpoch } from '../../composables/epoch/epoch'
import { labelIn } from '../../ui/i18n'

const props = defineProps<{ fence: Epoch; bare?: boolean }>()
const text = computed(() => formatEpoch(props.fence))
</script>

<template>
  <EpochChip :value="epochNumber(fence)" :shown="text" :word="labelIn(epochLabels(text), fence.kind)" :bare="bare" />
</template>
