<script setup lang="ts">
/** A modal dialog. The `foot` slot contains its buttons, the safe one first. */
import { DialogContent, DialogDescription, DialogOverlay, DialogPortal, DialogRoot, DialogTitle } from 'reka-ui'
import { X } from 'lucide-vue-next'
import { tr } from './i18n'
import IconButton from './IconButton.vue'

const open = defineModel<boolean>('open', { required: true })
/** `stays`: clicking outside does not close the dialog. */
const props = defineProps<{
  title: string
  description?: string
  widthPx?: number
  danger?: boolean
  stays?: boolean
}>()
/** Focuses `data-first`, else the first field, else the submit button, else the dialog; never the close button. */
function focusFirst(event: Event): void {
  event.preventDefault()
  const content = event.currentTarget
  if (!(content instanceof HTMLElement)) return
  const field =
    content.querySelector<HTMLElement>('[data-first]') ??
    content.querySelector<HTMLElement>('.q-dialog-body :is(input, select, textarea)') ??
    content.querySelector<HTMLElement>('[type="submit"]:enabled')
  ;(field ?? content).focus()
}
/** The focus trap wraps only from the first control, not from the dialog itself. */
function focusLast({ currentTarget: content }: Event): void {
  if (content instanceof HTMLElement)
    [...content.querySelectorAll<HTMLElement>('button:not([disabled])')].at(-1)?.focus()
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
        @keydown.shift.tab.self.prevent="focusLast"
        @interact-outside="pressedOutside"
      >
        <div class="q-dialog-head">
          <DialogTitle as="h2">{{ title }}</DialogTitle>
          <IconButton :label="tr`Close`" size="s" @press="open = false"><X :size="15" /></IconButton>
        </div>
        <DialogDescription v-if="description" class="q-dialog-text">{{ description }}</DialogDescription>
        <div class="q-dialog-body"><slot /></div>
        <div v-if="$slots['foot']" class="q-dialog-foot"><slot name="foot" /></div>
      </DialogContent>
    </DialogPortal>
  </DialogRoot>
</template>
