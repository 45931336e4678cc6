<script setup lang="ts">
/** Lists the keyboard shortcuts of the window and of the current page. */
import { computed } from 'vue'
import { useKeyboard } from '../../composables'
import { Dialog, KeyHint } from '../../ui'
import { tr } from '../../ui/i18n'

const open = defineModel<boolean>('open', { required: true })
const keyboard = useKeyboard()
/** Groups with the same name are merged; the page's own come first. */
const groups = computed(() => {
  const byName = new Map<string, { keys: string; text: string; shown?: string }[]>()
  for (const group of keyboard.groups.toReversed()) {
    const shown = group.bindings.filter((binding) => binding.text !== '')
    if (shown.length > 0) byName.set(group.name, [...(byName.get(group.name) ?? []), ...shown])
  }
  return [...byName]
})
</script>

<template>
  <Dialog v-model:open="open" :title="tr`Keyboard shortcuts`" :width-px="640">
    <div class="groups">
      <section v-for="[name, bindings] in groups" :key="name">
        <h3>{{ name }}</h3>
        <dl>
          <div v-for="binding in bindings" :key="binding.keys" class="row">
            <dt>{{ binding.text }}</dt>
            <dd><KeyHint :keys="binding.shown ?? binding.keys" /></dd>
          </div>
        </dl>
      </section>
    </div>
  </Dialog>
</template>

<style scoped>
.groups {
  columns: 2 260px;
  column-gap: var(--space-6);
}
section {
  break-inside: avoid;
  padding-bottom: var(--space-4);
}
h3 {
  padding-bottom: var(--space-1);
  border-bottom: 1px solid var(--line);
}
.row {
  display: flex;
  align-items: center;
  justify-content: space-between;
  gap: var(--space-3);
  min-height: 28px;
}
</style>
