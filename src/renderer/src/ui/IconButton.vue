<script setup lang="ts">
/** An icon-only button; `label` is its accessible name and tooltip. */
import Tooltip from './Tooltip.vue'

withDefaults(
  defineProps<{ label: string; size?: 's' | 'm' | 'l'; disabled?: boolean; pressed?: boolean; keys?: string }>(),
  { size: 'm', pressed: undefined },
)
defineEmits<{ press: [event: MouseEvent] }>()
</script>

<template>
  <Tooltip :text="keys ? `${label} (${keys})` : label">
    <button
      class="icon-button"
      :class="`size-${size}`"
      type="button"
      :aria-label="label"
      :disabled="disabled"
      :aria-pressed="pressed"
      :aria-keyshortcuts="keys"
      @click="$emit('press', $event)"
    >
      <slot />
    </button>
  </Tooltip>
</template>

<style scoped>
.icon-button {
  display: inline-grid;
  place-items: center;
  flex: none;
  width: var(--control-m);
  height: var(--control-m);
  padding: 0;
  border: 1px solid transparent;
  border-radius: var(--radius-m);
  background: transparent;
  color: var(--text-2);
  transition: background 90ms;
}
.icon-button:hover:not(:disabled) {
  background: var(--surface-hover);
  color: var(--text-1);
}
.icon-button:active:not(:disabled),
.icon-button[aria-pressed='true'] {
  background: var(--surface-pressed);
  color: var(--text-1);
}
.icon-button:disabled {
  color: var(--line-control);
}
.size-s {
  width: var(--control-s);
  height: var(--control-s);
}
.size-l {
  width: var(--control-l);
  height: var(--control-l);
}
</style>
