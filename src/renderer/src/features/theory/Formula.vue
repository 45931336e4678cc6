<script setup lang="ts">
/** A formula, wrapped instead of truncated: at spaces, after `::`, and anywhere as a last resort. */
defineProps<{ text: string }>()
</script>

<template>
  <code
    ><template v-for="(part, at) of text.split(/(?<=::)/)" :key="at">{{ part }}<wbr /></template
  ></code>
</template>

<style scoped>
code {
  overflow-wrap: anywhere;
}
</style>
