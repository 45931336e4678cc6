<script setup lang="ts">
/** Every component with its states. */
import { tr } from '../../ui/i18n'
import GalleryControls from './GalleryControls.vue'
import GalleryFigures from './GalleryFigures.vue'
import GalleryStates from './GalleryStates.vue'
</script>

<template>
  <div class="gallery">
    <h1>{{ tr`Gallery` }}</h1>
    <GalleryFigures />
    <GalleryControls />
    <GalleryStates />
  </div>
</template>

<style scoped>
.gallery {
  display: grid;
  gap: var(--space-4);
  max-width: 1200px;
  margin: 0 auto;
  padding: var(--space-4);
}
</style>
