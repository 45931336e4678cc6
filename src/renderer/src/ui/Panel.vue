<script setup lang="ts">
/** A bordered section with a heading and a toolbar. `flush` removes the padding around the content. */
defineProps<{ heading?: string; note?: string; flush?: boolean }>()
</script>

<template>
  <section class="panel" :class="{ flush }" :aria-label="heading">
    <header v-if="heading || $slots['tools']" class="head">
      <h2 v-if="heading">{{ heading }}</h2>
      <p v-if="note" class="faint">{{ note }}</p>
      <div v-if="$slots['tools']" class="tools"><slot name="tools" /></div>
    </header>
    <div class="body"><slot /></div>
  </section>
</template>

<style scoped>
.panel {
  display: flex;
  flex-direction: column;
  min-width: 0;
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
  background: var(--surface-2);
  overflow: clip;
}
.head {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  column-gap: var(--space-3);
  row-gap: var(--space-1);
  min-height: 38px;
  padding: 4px var(--space-3);
  border-bottom: 1px solid var(--line);
}
.tools {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-1);
  margin-left: auto;
}
.body {
  flex: 1;
  min-height: 0;
  min-width: 0;
  padding: var(--space-3);
}
.flush .body {
  padding: 0;
}
</style>
