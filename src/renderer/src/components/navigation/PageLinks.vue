<script setup lang="ts">
/** A row of links to sibling pages: underlined `tabs`, or the smaller `views` within a tab. */
import { useFormat } from '../../composables'
import type { PageLink } from './page-link'

defineProps<{ label: string; links: readonly PageLink[]; variant: 'tabs' | 'views' }>()
const format = useFormat()
</script>

<template>
  <nav :class="variant" :aria-label="label">
    <RouterLink
      v-for="{ name, text, to, isCurrent, badge } of links"
      :key="name"
      :to="to"
      :aria-current="isCurrent ? 'page' : undefined"
    >
      {{ text }}<span v-if="badge?.count" class="count" :class="badge.tone">{{ format.number(badge.count) }}</span>
    </RouterLink>
  </nav>
</template>

<style scoped>
nav {
  display: flex;
  gap: var(--space-1);
  overflow-x: auto;
  scrollbar-width: none;
}
a {
  display: inline-flex;
  align-items: center;
  gap: 6px;
  color: var(--text-2);
  font-weight: var(--weight-medium);
  white-space: nowrap;
}
a:hover,
a[aria-current='page'] {
  color: var(--text-1);
  text-decoration: none;
}
a:focus-visible {
  outline-offset: -2px;
}
.tabs a {
  height: 34px;
  padding: 0 var(--space-2);
  border-bottom: 2px solid transparent;
}
.tabs a[aria-current='page'] {
  border-bottom-color: var(--accent);
}
.views a {
  height: 26px;
  padding: 0 10px;
  border: 1px solid transparent;
  border-radius: var(--radius-round);
}
.views a:hover {
  background: var(--surface-hover);
}
.views a[aria-current='page'] {
  border-color: var(--accent);
  background: var(--surface-selected);
}
.count {
  min-width: 17px;
  padding: 0 5px;
  border-radius: var(--radius-round);
  font-size: var(--text-s);
  font-weight: var(--weight-strong);
  text-align: center;
}
.lost {
  color: var(--state-lost);
  background: var(--state-lost-soft);
}
.risk {
  color: var(--state-risk);
  background: var(--state-risk-soft);
}
.plain {
  color: var(--text-1);
  background: var(--surface-pressed);
}
</style>
