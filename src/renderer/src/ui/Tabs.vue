<script setup lang="ts">
/** Tabs inside a page: one slot per tab, named by its id. */
import { TabsContent, TabsList, TabsRoot, TabsTrigger } from 'reka-ui'

const model = defineModel<string>({ required: true })
defineProps<{
  label: string
  tabs: readonly { readonly id: string; readonly text: string; readonly count?: number }[]
}>()
</script>

<template>
  <TabsRoot v-model="model" class="tabs" activation-mode="automatic">
    <TabsList class="list" :aria-label="label">
      <TabsTrigger v-for="tab in tabs" :key="tab.id" :value="tab.id" class="tab">
        {{ tab.text }}<span v-if="tab.count" class="count">{{ tab.count }}</span>
      </TabsTrigger>
    </TabsList>
    <TabsContent v-for="tab in tabs" :key="tab.id" :value="tab.id" class="content"><slot :name="tab.id" /></TabsContent>
  </TabsRoot>
</template>

<style scoped>
.tabs {
  display: flex;
  flex-direction: column;
  min-height: 0;
}
.list {
  display: flex;
  gap: var(--space-1);
  border-bottom: 1px solid var(--line);
  overflow-x: auto;
}
.tab {
  display: inline-flex;
  align-items: center;
  gap: 6px;
  height: var(--control-l);
  padding: 0 var(--space-2);
  border: 0;
  border-bottom: 2px solid transparent;
  background: transparent;
  color: var(--text-2);
  font-weight: var(--weight-medium);
  white-space: nowrap;
}
.tab:hover {
  color: var(--text-1);
}
.tab[data-state='active'] {
  color: var(--text-1);
  border-bottom-color: var(--accent);
}
.tab:focus-visible {
  outline-offset: -3px;
}
.count {
  padding: 0 5px;
  border-radius: var(--radius-round);
  background: var(--surface-pressed);
  color: var(--text-1);
  font-size: var(--text-s);
}
.content {
  flex: 1;
  min-height: 0;
  padding-top: var(--space-3);
}
</style>
