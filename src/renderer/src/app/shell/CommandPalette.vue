<script setup lang="ts">
/** Searches commands, pages, the fleet and the guide. */
import { computed, nextTick, ref, useId, useTemplateRef, watch } from 'vue'
import { DialogContent, DialogOverlay, DialogPortal, DialogRoot, DialogTitle } from 'reka-ui'
import { Search } from 'lucide-vue-next'
import { findCommands, usePalette, type Command } from '../../composables'
import { useGuideCommands } from '../../features/guide/commands'
import { KeyHint } from '../../ui'
import { tr } from '../../ui/i18n'
import { useFleetCommands } from './useFleetCommands'

const open = defineModel<boolean>('open', { required: true })
const SHOWN_MAX = 60
const palette = usePalette()
useFleetCommands(open)
useGuideCommands(open)
const query = ref('')
const active = ref(0)
const id = useId()
const list = useTemplateRef<HTMLElement>('list')
const found = computed(() => findCommands(query.value, palette.commands).slice(0, SHOWN_MAX))
watch(open, () => {
  query.value = ''
  active.value = 0
})
watch(query, () => (active.value = 0))

function run(command: Command | undefined): void {
  if (!command) return
  open.value = false
  void nextTick(() => command.run())
}
function onKey(event: KeyboardEvent): void {
  const last = found.value.length - 1
  const to = {
    ArrowDown: active.value >= last ? 0 : active.value + 1,
    ArrowUp: active.value <= 0 ? last : active.value - 1,
    PageDown: Math.min(last, active.value + 8),
    PageUp: Math.max(0, active.value - 8),
  }[event.key]
  if (to !== undefined) {
    event.preventDefault()
    active.value = to
    list.value?.children[to]?.scrollIntoView({ block: 'nearest' })
  } else if (event.key === 'Enter') {
    event.preventDefault()
    run(found.value[active.value])
  }
}
</script>

<template>
  <DialogRoot v-model:open="open">
    <DialogPortal>
      <DialogOverlay class="q-scrim" />
      <DialogContent class="q-dialog palette-dialog" aria-describedby="">
        <DialogTitle class="visually-hidden">{{ tr`Commands` }}</DialogTitle>
        <div class="palette-search">
          <Search :size="16" aria-hidden="true" />
          <input
            v-model="query"
            type="text"
            role="combobox"
            aria-expanded="true"
            aria-autocomplete="list"
            :aria-controls="`${id}-list`"
            :aria-activedescendant="found[active] ? `${id}-${active}` : undefined"
            :aria-label="tr`Search clusters, members, addresses, settings and the guide`"
            :placeholder="tr`Search clusters, members, addresses, settings and the guide`"
            autocomplete="off"
            spellcheck="false"
            @keydown="onKey"
          />
        </div>
        <ul :id="`${id}-list`" ref="list" class="palette-list" role="listbox" :aria-label="tr`Commands`">
          <li
            v-for="(command, at) in found"
            :id="`${id}-${at}`"
            :key="command.id"
            role="option"
            class="palette-item"
            :class="{ danger: command.danger }"
            :aria-selected="at === active"
            @pointermove="active = at"
            @click="run(command)"
          >
            <span class="palette-text">{{ command.text }}</span>
            <span class="palette-group">{{ command.group }}</span>
            <KeyHint v-if="command.keys" :keys="command.keys" />
          </li>
        </ul>
        <p v-if="found.length === 0" class="palette-none">{{ tr`Nothing matches “${query}”.` }}</p>
        <p class="visually-hidden" role="status">
          {{ found.length === 1 ? tr`1 result` : tr`${found.length} results` }}
        </p>
      </DialogContent>
    </DialogPortal>
  </DialogRoot>
</template>

<style>
@layer base, ui;
@layer ui {
  .q-dialog.palette-dialog {
    top: 14vh;
    transform: translateX(-50%);
    width: min(620px, calc(100vw - 24px));
    max-height: 66vh;
    overflow: hidden;
  }
  .palette-search {
    display: flex;
    align-items: center;
    gap: var(--space-2);
    padding: 0 var(--space-4);
    border-bottom: 1px solid var(--line);
    color: var(--text-3);
  }
  .palette-search input {
    flex: 1;
    height: 46px;
    min-width: 0;
    border: 0;
    background: transparent;
    color: var(--text-1);
    font-size: var(--text-l);
    outline: none;
  }
  .palette-search input::placeholder {
    color: var(--text-3);
    opacity: 1;
  }
  .palette-list {
    overflow: auto;
    padding: var(--space-1);
  }
  .palette-item {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    min-height: 32px;
    padding: 0 var(--space-3);
    border-radius: var(--radius-m);
    cursor: default;
  }
  .palette-item[aria-selected='true'] {
    background: var(--surface-selected);
  }
  .palette-item.danger .palette-text {
    color: var(--danger);
  }
  .palette-text {
    flex: 1;
    min-width: 0;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .palette-group {
    color: var(--text-3);
    font-size: var(--text-s);
    white-space: nowrap;
  }
  .palette-none {
    padding: var(--space-4);
    color: var(--text-2);
    text-align: center;
  }
}
</style>
