<script setup lang="ts">
/** An on/off switch that takes effect immediately. */
import { SwitchRoot, SwitchThumb } from 'reka-ui'
import { useField } from './field-context'

const model = defineModel<boolean>({ required: true })
defineProps<{ label?: string; disabled?: boolean }>()
const field = useField()
</script>

<template>
  <SwitchRoot
    :id="field?.id"
    v-model="model"
    class="switch"
    :disabled="disabled"
    :aria-label="label"
    :aria-describedby="field?.describedBy.value"
  >
    <SwitchThumb class="thumb" />
  </SwitchRoot>
</template>

<style scoped>
.switch {
  width: 34px;
  height: 20px;
  padding: 2px;
  flex: none;
  border: 1px solid var(--line-control);
  border-radius: var(--radius-round);
  background: var(--surface-pressed);
  transition: background 120ms;
}
.switch[data-state='checked'] {
  background: var(--accent);
  border-color: var(--accent);
}
.switch:focus-visible {
  border-radius: var(--radius-round);
}
.switch:disabled {
  opacity: 0.5;
}
.thumb {
  display: block;
  width: 14px;
  height: 14px;
  border-radius: 50%;
  background: var(--surface-2);
  border: 1px solid var(--line-control);
  transition: translate 120ms;
}
.switch[data-state='checked'] .thumb,
.thumb[data-state='checked'] {
  translate: 14px;
  border-color: transparent;
  background: var(--on-accent);
}
</style>
