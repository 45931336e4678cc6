<script setup lang="ts">
/**
 * A member's role in one group, as a shape: hexagon (leader), disc (follower), ring (not following), cross (not
 * responding).
 */
import { computed } from 'vue'
import type { GroupOverview } from '#core/observe'
import { markText } from './terms'

const props = defineProps<{ member: GroupOverview['members'][number]; group?: GroupOverview }>()
const shape = computed(() => {
  const { role, agrees } = props.member
  if (role === 'leader' || role === 'primary') return agrees ? 'leads' : 'claims'
  return agrees ? 'follows' : typeof role === 'string' ? 'apart' : 'silent'
})
const text = computed(() => `${props.member.name}: ${markText(shape.value, props.group)}`)
</script>

<template>
  <svg class="mark" :class="shape" width="14" height="14" viewBox="0 0 14 14" role="img" :aria-label="text">
    <title>{{ text }}</title>
    <path v-if="shape === 'leads' || shape === 'claims'" d="M7 1l5.2 3v6L7 13l-5.2-3V4Z" />
    <path v-else-if="shape === 'silent'" d="M2.5 2.5l9 9m0-9-9 9" />
    <circle v-else cx="7" cy="7" r="4.3" />
  </svg>
</template>

<style scoped>
.mark {
  display: inline-block;
  flex: none;
  vertical-align: -2px;
  stroke-width: 1.6;
  stroke-linecap: round;
  stroke-linejoin: round;
}
.leads {
  fill: var(--accent);
}
.follows {
  fill: var(--text-2);
}
.claims,
.apart {
  fill: none;
  stroke: var(--state-risk);
}
.silent {
  stroke: var(--state-lost);
}
</style>
