<script setup lang="ts">
/**
 * Shows the CLI equivalent of a page's action, ready to copy. `words` are the arguments of `quorate`, shell-quoted
 * where needed.
 */
import { computed } from 'vue'
import { CopyButton } from '../../ui'

const props = defineProps<{ words: readonly string[] }>()
const text = computed(() =>
  [
    'quorate',
    ...props.words.map((word) => (/^[\w,./-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`)),
  ].join(' '),
)
</script>

<template>
  <div class="command"><code>{{ text }}</code><CopyButton bare :text="text" /></div>
</template>

<style scoped>
.command {
  display: flex;
  align-items: center;
  justify-content: space-between;
  gap: var(--space-2);
  min-width: 0;
  padding: 1px 2px 1px var(--space-2);
  border: 1px solid var(--line);
  border-radius: var(--radius-m);
  background: var(--surface-1);
}
code {
  min-width: 0;
  overflow-wrap: anywhere;
}
</style>
