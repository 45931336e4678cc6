<script setup lang="ts">
/** Takes a new value for a parameter, starting from the running one. */
import { onMounted, ref, useTemplateRef } from 'vue'
import { Button, TextInput } from '#renderer/ui'
import { tr } from '#renderer/ui/i18n'

const props = defineProps<{ name: string; value: string }>()
const emit = defineEmits<{ plan: [value: string]; cancel: [] }>()
const typed = ref(props.value)
const form = useTemplateRef<HTMLElement>('form')
onMounted(() => {
  const input = form.value?.querySelector('input')
  input?.focus()
  input?.select()
})
</script>

<template>
  <form ref="form" class="q-stack tight" @submit.prevent="emit('plan', typed)" @keydown.esc.stop="emit('cancel')">
    <TextInput v-model="typed" mono :label="tr`New value of ${name}`" :maxlength="4096" />
    <div class="q-row">
      <Button size="s" variant="primary" @press="emit('plan', typed)">{{ tr`Plan` }}</Button>
      <Button size="s" @press="emit('cancel')">{{ tr`Cancel` }}</Button>
    </div>
    <small>{{ tr`For all members. Nothing changes until you apply the plan.` }}</small>
  </form>
</template>
