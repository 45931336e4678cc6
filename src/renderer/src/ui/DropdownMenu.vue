<script setup lang="ts">
/** A menu below the element in the `trigger` slot. */
import { useTemplateRef } from 'vue'
import {
  DropdownMenuContent,
  DropdownMenuItem,
  DropdownMenuLabel,
  DropdownMenuPortal,
  DropdownMenuRoot,
  DropdownMenuSeparator,
  DropdownMenuTrigger,
} from 'reka-ui'
import type { MenuEntry } from './menu'

withDefaults(
  defineProps<{
    entries: readonly MenuEntry[]
    heading?: string
    align?: 'start' | 'center' | 'end'
    side?: 'top' | 'right' | 'bottom' | 'left'
  }>(),
  { align: 'end', side: 'bottom' },
)
const emit = defineEmits<{ choose: [id: string] }>()
const trigger = useTemplateRef<{ readonly $el: HTMLElement }>('trigger')
function choose(id: string): void {
  // A dialog gives the focus back to what had it, and by then the menu's item is gone.
  trigger.value?.$el.focus()
  emit('choose', id)
}
</script>

<template>
  <DropdownMenuRoot :modal="false">
    <DropdownMenuTrigger ref="trigger" as-child><slot name="trigger" /></DropdownMenuTrigger>
    <DropdownMenuPortal>
      <DropdownMenuContent
        class="q-floating q-menu"
        :align="align"
        :side="side"
        :side-offset="4"
        :collision-padding="8"
      >
        <DropdownMenuLabel v-if="heading" class="q-menu-label">{{ heading }}</DropdownMenuLabel>
        <template v-for="entry in entries" :key="entry.id">
          <DropdownMenuSeparator v-if="entry.separatorBefore" class="q-menu-separator" />
          <DropdownMenuItem
            class="q-menu-item"
            :class="{ danger: entry.danger }"
            :disabled="entry.disabled"
            @select="choose(entry.id)"
          >
            <component :is="entry.icon" v-if="entry.icon" :size="14" aria-hidden="true" />
            <span
              >{{ entry.text }}<small v-if="entry.note" class="q-menu-note">{{ entry.note }}</small
              ><small v-if="entry.about" class="q-menu-about">{{ entry.about }}</small></span
            >
            <span v-if="entry.hint" class="q-menu-hint">{{ entry.hint }}</span>
          </DropdownMenuItem>
        </template>
      </DropdownMenuContent>
    </DropdownMenuPortal>
  </DropdownMenuRoot>
</template>
