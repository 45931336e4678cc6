<script setup lang="ts">
/** A figure, or a dash that says why it is not known. Unlike `Figure` it is no stop for Tab: the table has hundreds. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { isUnknown, type Measured } from '../../../../core/observation'

const props = defineProps<{ value: Measured<string> }>()
const { t } = useI18n()
const why = computed(() => (isUnknown(props.value) ? t(`ui.unknownBecause.${props.value.unknown}`) : null))
</script>

<template>
  <td class="end">
    <span v-if="why" class="faint" role="img" :title="why" :aria-label="why">–</span
    ><template v-else>{{ value }}</template>
  </td>
</template>
