<script setup lang="ts">
/** Names the rules that were turned off for a cluster, since they may be why its list is empty. */
import { computed } from 'vue'
import { sharedRule } from '#core/observe'
import { useTime } from '../../composables'
import { tr } from '../../ui/i18n'
import { useRuleLabels } from './useRuleLabels'
import { useRules } from './useRules'

const props = defineProps<{ clusterId: string }>()
const [time, ruleLabels] = [useTime(), useRuleLabels()]
const { rules } = useRules(() => props.clusterId)
const names = computed(() =>
  (rules.value ?? [])
    .filter(({ code, enabled }) => !enabled && sharedRule(code)?.enabled !== false)
    .map(({ code }) => ruleLabels.title(code))
    .join(tr`, `),
)
</script>

<template>
  <p v-if="names && time.isLive" class="faint">{{ tr`Disabled rules: ${names}` }}</p>
</template>
