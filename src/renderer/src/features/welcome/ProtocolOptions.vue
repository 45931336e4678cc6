<script setup lang="ts">
/**
 * What the nodes of a new cluster run with: closed, for the defaults are right for a first look. Open without a leader:
 * there they decide what the cluster promises.
 */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ProtocolName } from '../../../../core/machine'
import { PROTOCOLS, type ProtocolOptions } from '../../../../core/protocols'
import OptionFields from '../../composables/sandbox/OptionFields.vue'

const props = defineProps<{ protocol: ProtocolName; nodes: number; isSharded: boolean }>()
const chosen = defineModel<ProtocolOptions>({ required: true })
/** As the console will name them. */
const members = computed(() => Array.from({ length: props.nodes }, (_, i) => `n${i + 1}`))
const { t } = useI18n({ useScope: 'global' })
</script>

<template>
  <details class="options" :open="PROTOCOLS[protocol].leaderless">
    <summary>{{ t('options.title') }}</summary>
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
