<script setup lang="ts">
/** A link (with `to`) or button in the rail. Its name is shown beside the icon, or in a tooltip while collapsed. */
import type { Component } from 'vue'
import { RouterLink } from 'vue-router'
import { Tooltip } from '../../ui'
import { useRail } from './useRail'

defineOptions({ inheritAttrs: false })
defineProps<{ icon: Component; text: string; to?: string; isCurrent?: boolean }>()
const rail = useRail()
</script>

<template>
  <Tooltip :text="rail.isExpanded ? '' : text" side="right">
    <component
      :is="to ? RouterLink : 'button'"
      v-bind="{ ...(to ? { to } : { type: 'button' }), ...$attrs }"
      class="rail-entry"
      :aria-label="text"
      :aria-current="isCurrent ? 'page' : undefined"
    >
      <component :is="icon" :size="16" aria-hidden="true" />
      <span v-if="rail.isExpanded" class="rail-name">{{ text }}</span>
      <slot />
    </component>
  </Tooltip>
</template>
