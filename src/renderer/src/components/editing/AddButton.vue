<script setup lang="ts">
/** The button of a list that opens the form for a new entry. */
import { ref } from 'vue'
import { Plus } from 'lucide-vue-next'
import { Button, Dialog } from '../../ui'

defineProps<{ text: string }>()
const isOpen = ref(false)
const close = (): void => void (isOpen.value = false)
</script>

<template>
  <Button size="s" variant="primary" @press="isOpen = true"
    ><template #icon><Plus :size="13" aria-hidden="true" /></template>{{ text }}</Button
  >
  <Dialog v-if="isOpen" open stays :width-px="600" :title="text" @update:open="close"><slot :close="close" /></Dialog>
</template>
