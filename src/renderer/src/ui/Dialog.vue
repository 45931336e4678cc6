<script setup lang="ts">
/** A question or a form over the page. The foot slot holds its buttons, the safe one first. */
import { DialogContent, DialogDescription, DialogOverlay, DialogPortal, DialogRoot, DialogTitle } from 'reka-ui'
import { X } from 'lucide-vue-next'
import IconButton from './IconButton.vue'
import { useUiWords } from './words'

const open = defineModel<boolean>('open', { required: true })
/** `stays`: pressing beside the dialog does not close it. */
const props = defineProps<{
  title: string
  description?: string
  widthPx?: number
  danger?: boolean
  stays?: boolean
}>()
const words = useUiWords()
/**
 * What is marked `data-first` has the focus, or else the first field of the content, or the dialog itself: not the
 * button that closes it.
 */
function focusFirst(event: Event): void {
  event.preventDefault()
  const content = event.currentTarget
  if (!(content instanceof HTMLElement)) return
  const field =
    content.querySelector<HTMLElement>('[data-first]') ??
    content.querySelector<HTMLElement>('.q-dialog-body :is(input, select, textarea)')
  ;(field ?? content).focus()
}
const pressedOutside = (event: Event): void => {
  if (props.stays) event.preventDefault()
}
</script>

<template>
  <DialogRoot v-model:open="open">
    <DialogPortal>
      <DialogOverlay class="q-scrim" />
      <DialogContent
        class="q-dialog"
        :class="{ danger }"
        :style="widthPx ? { '--dialog-width': `${widthPx}px` } : undefined"
        :aria-describedby="description ? undefined : ''"
        tabindex="-1"
        @open-auto-focus="focusFirst"
        @interact-outside="pressedOutside"
      >
        <div class="q-dialog-head">
          <DialogTitle as="h2">{{ title }}</DialogTitle>
          <IconButton :label="words.close" size="s" @press="open = false"><X :size="15" /></IconButton>
        </div>
        <DialogDescription v-if="description" class="q-dialog-text">{{ description }}</DialogDescription>
        <div class="q-dialog-body"><slot /></div>
        <div v-if="$slots['foot']" class="q-dialog-foot"><slot name="foot" /></div>
      </DialogContent>
    </DialogPortal>
  </DialogRoot>
</template>
