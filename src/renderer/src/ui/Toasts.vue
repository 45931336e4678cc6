<script setup lang="ts">
/** Short notifications about completed actions. They expire automatically, except while hovered or focused. */
import { ToastClose, ToastDescription, ToastProvider, ToastRoot, ToastTitle, ToastViewport } from 'reka-ui'
import { X } from 'lucide-vue-next'
import { tr } from './i18n'
import type { ToastMessage } from './toast-message'

defineProps<{ messages: readonly ToastMessage[] }>()
defineEmits<{ gone: [id: number] }>()
const SHOWN_MS = { info: 5_000, warning: 9_000, critical: 15_000 } as const
</script>

<template>
  <ToastProvider :label="tr`Notifications`" swipe-direction="right">
    <ToastRoot
      v-for="message in messages"
      :key="message.id"
      class="toast"
      :class="message.severity"
      :duration="SHOWN_MS[message.severity]"
      :type="message.severity === 'info' ? 'background' : 'foreground'"
      @update:open="(open: boolean) => open || $emit('gone', message.id)"
    >
      <div class="words">
        <ToastTitle class="title">{{ message.title }}</ToastTitle>
        <ToastDescription v-if="message.text" class="text">{{ message.text }}</ToastDescription>
        <p v-if="message.detail" class="detail" lang="en">{{ message.detail }}</p>
      </div>
      <ToastClose class="close" :aria-label="tr`Dismiss`"><X :size="14" aria-hidden="true" /></ToastClose>
    </ToastRoot>
    <ToastViewport class="viewport" :label="`${tr`Notifications`} ({hotkey})`" />
  </ToastProvider>
</template>

<style>
@layer base, ui;
@layer ui {
  .viewport {
    position: fixed;
    right: var(--space-4);
    bottom: 60px;
    z-index: var(--z-toast);
    display: grid;
    gap: var(--space-2);
    width: min(360px, calc(100vw - 32px));
  }
  /* At the bottom they would cover the buttons of a dialog. */
  body:has(> .q-dialog) .viewport {
    top: var(--space-4);
    bottom: auto;
  }
  .toast {
    display: flex;
    gap: var(--space-2);
    padding: var(--space-3);
    border: 1px solid var(--line-strong);
    border-left: 3px solid var(--accent);
    border-radius: var(--radius-m);
    background: var(--surface-3);
    box-shadow: var(--shadow);
    animation: q-fade 120ms;
  }
  .toast.warning {
    border-left-color: var(--state-risk);
  }
  .toast.critical {
    border-left-color: var(--state-lost);
  }
  .toast .words {
    flex: 1;
    min-width: 0;
    overflow-wrap: anywhere;
  }
  .toast .title {
    font-weight: var(--weight-medium);
  }
  .toast .text,
  .toast .detail {
    color: var(--text-2);
  }
  .toast .detail {
    font-size: var(--text-s);
  }
  .toast .close {
    display: grid;
    place-items: center;
    width: 22px;
    height: 22px;
    padding: 0;
    border: 0;
    border-radius: var(--radius-s);
    background: transparent;
    color: var(--text-2);
  }
  .toast .close:hover {
    background: var(--surface-hover);
  }
}
</style>
