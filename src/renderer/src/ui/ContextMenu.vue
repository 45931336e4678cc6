<script setup lang="ts">
/** Context menu of the slot's element, opened by right click or the menu key. The slot must be a single element. */
import {
  ContextMenuContent,
  ContextMenuItem,
  ContextMenuLabel,
  ContextMenuPortal,
  ContextMenuRoot,
  ContextMenuSeparator,
  ContextMenuTrigger,
} from 'reka-ui'
import type { MenuEntry } from './menu'

defineProps<{ entries: readonly MenuEntry[]; heading?: string; disabled?: boolean }>()
defineEmits<{ choose: [id: string] }>()
</script>

<template>
  <ContextMenuRoot :modal="false">
    <ContextMenuTrigger as-child :disabled="disabled"><slot /></ContextMenuTrigger>
    <ContextMenuPortal>
      <ContextMenuContent class="q-floating q-menu" :collision-padding="8">
        <ContextMenuLabel v-if="heading" class="q-menu-label">{{ heading }}</ContextMenuLabel>
        <template v-for="entry in entries" :key="entry.id">
          <ContextMenuSeparator v-if="entry.separatorBefore" class="q-menu-separator" />
          <ContextMenuItem
            class="q-menu-item"
            :class="{ danger: entry.danger }"
            :disabled="entry.disabled"
            @select="$emit('choose', entry.id)"
          >
            <component :is="entry.icon" v-if="entry.icon" :size="14" aria-hidden="true" />
            <span>{{ entry.text }}<small v-if="entry.note" class="q-menu-note">{{ entry.note }}</small></span>
            <span v-if="entry.hint" class="q-menu-hint">{{ entry.hint }}</span>
          </ContextMenuItem>
        </template>
      </ContextMenuContent>
    </ContextMenuPortal>
  </ContextMenuRoot>
</template>
