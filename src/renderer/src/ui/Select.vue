<script setup lang="ts" generic="Value extends string | number">
/** A native select, which works with every screen reader and needs no extra styling. */
import { computed } from 'vue'
import { ChevronDown } from 'lucide-vue-next'
import { useField } from './field-context'

const model = defineModel<Value>({ required: true })
const props = defineProps<{
  options: readonly { readonly value: Value; readonly text: string; readonly disabled?: boolean }[]
  label?: string
  disabled?: boolean
  size?: 's' | 'm'
}>()
const field = useField()
const index = computed({
  get: () => props.options.findIndex((option) => option.value === model.value),
  set: (at: number) => {
    const option = props.options[at]
    if (option) model.value = option.value
  },
})
</script>

<template>
  <span class="select" :class="size && `size-${size}`">
    <select
      :id="field?.id"
      v-model.number="index"
      class="q-control"
      :disabled="disabled"
      :aria-label="label"
      :aria-describedby="field?.describedBy.value"
      :aria-invalid="field?.invalid.value || undefined"
    >
      <option v-for="(option, at) in options" :key="at" :value="at" :disabled="option.disabled">
        {{ option.text }}
      </option>
    </select>
    <ChevronDown class="mark" :size="14" aria-hidden="true" />
  </span>
</template>

<style scoped>
.select {
  position: relative;
  display: inline-flex;
  min-width: 0;
}
select {
  appearance: none;
  padding-right: 26px;
  text-overflow: ellipsis;
}
option {
  background: var(--surface-3);
  color: var(--text-1);
}
.mark {
  position: absolute;
  right: 7px;
  top: 50%;
  transform: translateY(-50%);
  color: var(--text-3);
  pointer-events: none;
}
.size-s select {
  height: var(--control-s);
  font-size: var(--text-s);
}
</style>
