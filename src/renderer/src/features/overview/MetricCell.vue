<script setup lang="ts">
/**
 * A metric value, or a dash with the reason why it is unknown. Unlike `Figure` it is not a tab stop: the table has
 * hundreds of cells.
 */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { isUnknown, type Measured } from '#core/observation'

const props = defineProps<{ value: Measured<string> }>()
const { t } = useI18n()
const unknownReason = computed(() => (isUnknown(props.value) ? t(`ui.unknownBecause.${props.value.unknown}`) : null))
</script>

<template>
  <td class="end">
    <span v-if="unknownReason" class="faint" role="img" :title="unknownReason" :aria-label="unknownReason">–</span
    ><template v-else>{{ value }}</template>
  </td>
</template>
