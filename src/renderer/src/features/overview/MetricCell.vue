<script setup lang="ts">
/**
 * A metric value, or a dash with the reason why it is unknown. Unlike `Figure` it is not a tab stop: the table has
 * hundreds of cells.
 */
import { computed } from 'vue'
import { isUnknown, type Measured } from '#core/observation'
import { labelIn } from '../../ui/i18n'
import { UNKNOWN_REASONS } from '../../ui/labels'

const props = defineProps<{ value: Measured<string> }>()
const unknownReason = computed(() => (isUnknown(props.value) ? labelIn(UNKNOWN_REASONS, props.value.unknown) : null))
</script>

<template>
  <td class="end">
    <span v-if="unknownReason" class="faint" role="img" :title="unknownReason" :aria-label="unknownReason">–</span
    ><template v-else>{{ value }}</template>
  </td>
</template>
