<script setup lang="ts">
/** A checkbox with its label. */
import { useId } from 'vue'
import { CheckboxIndicator, CheckboxRoot } from 'reka-ui'
import { Check } from 'lucide-vue-next'

const model = defineModel<boolean>({ required: true })
defineProps<{ label: string; disabled?: boolean }>()
const id = useId()
</script>

<template>
  <span class="checkbox">
    <CheckboxRoot :id="id" v-model="model" class="box" :disabled="disabled" :aria-label="label">
      <CheckboxIndicator class="tick"><Check :size="12" :stroke-width="3" aria-hidden="true" /></CheckboxIndicator>
    </CheckboxRoot>
    <label :for="id">{{ label }}</label>
  </span>
</template>

<style scoped>
.checkbox {
  display: inline-flex;
  align-items: center;
  gap: var(--space-2);
}
.box {
  display: grid;
  place-items: center;
  width: 16px;
  height: 16px;
  padding: 0;
  flex: none;
  border: 1px solid var(--line-control);
  border-radius: var(--radius-s);
  background: var(--surface-2);
}
.box[data-state='checked'] {
  background: var(--accent);
  border-color: var(--accent);
}
.tick {
  color: var(--on-accent);
}
.box:disabled {
  opacity: 0.5;
}
</style>
