<script setup lang="ts">
/**
 * The protocol options of a new cluster. Collapsed by default, since the defaults suit a first try. Expanded for
 * leaderless protocols, where the options determine the guarantees.
 */
import { computed } from 'vue'
import { PROTOCOLS, type ProtocolName, type ProtocolOptions } from '#managed'
import OptionFields from '../../components/managed/OptionFields.vue'
import { tr } from '../../ui/i18n'

const props = defineProps<{ protocol: ProtocolName; nodes: number; isSharded: boolean }>()
const chosen = defineModel<ProtocolOptions>({ required: true })
/** The member names that the console will assign. */
const members = computed(() => Array.from({ length: props.nodes }, (_, i) => `n${i + 1}`))
</script>

<template>
  <details class="options" :open="PROTOCOLS[protocol].leaderless">
    <summary>{{ tr`Options` }}</summary>
    <OptionFields v-model="chosen" class="parts" :protocol="protocol" :is-sharded="isSharded" :members="members" />
  </details>
</template>

<style scoped>
summary {
  width: fit-content;
  color: var(--text-2);
  font-weight: var(--weight-medium);
  cursor: pointer;
}
.parts {
  padding-top: var(--space-3);
}
</style>
