<script setup lang="ts">
/**
 * Form that injects a fault into a run. The slot contains the fields that select the fault; if `secondsMax` is null,
 * the fault has no duration.
 */
import { GitFork } from 'lucide-vue-next'
import { Button, Field, NumberInput } from '../../ui'
import { tr } from '../../ui/i18n'

defineProps<{ disabled: boolean; hint: string; secondsMax: number | null }>()
const emit = defineEmits<{ inject: [] }>()
const seconds = defineModel<number>({ required: true })
</script>

<template>
  <div class="tools">
    <slot />
    <Field v-if="secondsMax !== null" class="lasts" :label="tr`Duration`"
      ><NumberInput
        v-model="seconds"
        :min="0.1"
        :max="secondsMax"
        :step="1"
        unit="s"
        time-unit="s"
        :disabled="disabled"
    /></Field>
    <Button :disabled="disabled" @press="emit('inject')"
      ><template #icon><GitFork :size="14" aria-hidden="true" /></template>{{ tr`Fork from here` }}</Button
    >
  </div>
  <p class="hint">{{ hint }}</p>
</template>

<style scoped>
.tools {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-2) var(--space-4);
  align-items: end;
}
.lasts {
  width: 120px;
}
.hint {
  margin-top: var(--space-2);
  font-size: var(--text-s);
  color: var(--text-3);
}
</style>
