<script setup lang="ts">
/** Drawer at the right edge with details of the page's selection. Pages teleport their content into it. */
import { X } from 'lucide-vue-next'
import { useDrawer, useKeys } from '../../composables'
import { IconButton } from '../../ui'
import { tr } from '../../ui/i18n'

const drawer = useDrawer()
useKeys(
  () => tr`Window`,
  () => (drawer.isOpen ? [{ keys: 'Escape', text: tr`Close details`, run: () => drawer.close() }] : []),
)
</script>

<template>
  <aside v-show="drawer.isOpen" class="drawer" :aria-label="drawer.title || tr`Details`">
    <header class="head">
      <h2>{{ drawer.title }}</h2>
      <IconButton size="s" :label="tr`Close details`" keys="Esc" @press="drawer.close()"><X :size="15" /></IconButton>
    </header>
    <div id="shell-drawer" class="body" tabindex="-1" />
  </aside>
</template>

<style scoped>
.drawer {
  grid-area: drawer;
  display: flex;
  flex-direction: column;
  width: var(--drawer-width);
  min-height: 0;
  border-left: 1px solid var(--line);
  background: var(--surface-2);
}
.head {
  display: flex;
  align-items: center;
  gap: var(--space-2);
  min-height: 44px;
  padding: 0 var(--space-3) 0 var(--space-4);
  border-bottom: 1px solid var(--line);
}
h2 {
  flex: 1;
  min-width: 0;
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
}
.body {
  flex: 1;
  min-height: 0;
  overflow: auto;
  padding: var(--space-3) var(--space-4);
}
@media (max-width: 900px) {
  .drawer {
    position: fixed;
    inset: 0 0 auto auto;
    top: 0;
    bottom: 48px;
    max-width: calc(100vw - 56px);
    z-index: var(--z-drawer);
    box-shadow: var(--shadow);
  }
}
</style>
