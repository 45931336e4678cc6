<script setup lang="ts">
/** Every component with its states. */
import { useI18n } from 'vue-i18n'
import GalleryControls from './GalleryControls.vue'
import GalleryFigures from './GalleryFigures.vue'
import GalleryStates from './GalleryStates.vue'

const { t } = useI18n()
</script>

<template>
  <div class="gallery">
    <h1>{{ t('gallery.title') }}</h1>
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
