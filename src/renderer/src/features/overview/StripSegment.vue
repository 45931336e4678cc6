<script setup lang="ts">
/** A segment of a status strip or of its legend. Severity is shown by height as well as by colour. */
import type { AttentionLevel } from '../../../../core/observe'
import type { Segment } from '../../../../contract/availability'

withDefaults(defineProps<{ kind: AttentionLevel | Segment['kind']; as?: string }>(), { as: 'span' })
</script>

<template>
  <component :is="as" class="piece" :data-kind="kind" />
</template>

<style scoped>
.piece {
  display: inline-block;
  min-width: 4px;
  padding: 0;
  border: 0;
  border-radius: 1px;
  print-color-adjust: exact;
  forced-color-adjust: none;
}
[data-kind='well'] {
  height: 3px;
  background: color-mix(in srgb, var(--state-ok) 45%, var(--surface-2));
}
[data-kind='watch'] {
  height: 8px;
  background: var(--state-risk);
}
[data-kind='needs-you'] {
  height: 14px;
  background: var(--state-lost);
}
[data-kind='maintenance'] {
  height: 7px;
  border: 1px solid var(--accent);
  background: var(--surface-2);
}
[data-kind='stopped'] {
  height: 1px;
  background: var(--line-control);
}
[data-kind='no-word'] {
  border-bottom: 2px dotted var(--text-3);
}
</style>
