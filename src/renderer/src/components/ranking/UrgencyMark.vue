<script setup lang="ts">
/**
 * Icon for the urgency of a cluster, without a label. A cluster that is stopped, starting or unknown gets the icon of
 * that state.
 */
import { computed } from 'vue'
import { BellOff } from 'lucide-vue-next'
import type { ClusterState, AttentionLevel } from '../../../../core/observe'
import { StateMark } from '../../ui'

const props = defineProps<{ need: AttentionLevel; state: ClusterState; sizePx: number; isSilenced?: boolean }>()
const SHAPES: Readonly<Record<AttentionLevel, ClusterState>> = {
  'needs-you': 'no-quorum',
  watch: 'at-risk',
  well: 'quorate',
}
const shape = computed(() => (Object.values(SHAPES).includes(props.state) ? SHAPES[props.need] : props.state))
</script>

<template>
  <span class="need-mark" aria-hidden="true">
    <BellOff v-if="isSilenced" :size="sizePx" />
    <svg v-else-if="shape === 'no-quorum'" :width="sizePx" :height="sizePx" viewBox="0 0 16 16">
      <path d="M5 1h6l4 4v6l-4 4H5l-4-4V5Z" fill="var(--state-lost)" />
      <path d="M8 4.4v4.4M8 11.3v.3" stroke="var(--surface-2)" stroke-width="1.9" stroke-linecap="round" />
    </svg>
    <StateMark v-else bare :state="shape" :size-px="sizePx" />
  </span>
</template>

<style scoped>
.need-mark {
  display: inline-flex;
  flex: none;
  color: var(--text-3);
}
</style>
