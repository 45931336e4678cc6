<script setup lang="ts">
/** A busy indicator. Decorative: pair it with text or aria-busy. */
</script>

<template>
  <svg class="spinner" width="14" height="14" viewBox="0 0 16 16" aria-hidden="true">
    <circle cx="8" cy="8" r="6.25" fill="none" stroke="currentColor" stroke-opacity="0.25" stroke-width="1.75" />
    <path
      d="M8 1.75a6.25 6.25 0 0 1 6.25 6.25"
      fill="none"
      stroke="currentColor"
      stroke-width="1.75"
      stroke-linecap="round"
    />
  </svg>
</template>

<style scoped>
.spinner {
  animation: turn 900ms linear infinite;
}
@keyframes turn {
  to {
    transform: rotate(360deg);
  }
}
</style>
