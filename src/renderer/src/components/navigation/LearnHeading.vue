<script setup lang="ts">
/** The heading of the Learn pages, with the links between them. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute } from 'vue-router'
import PageLinks from './PageLinks.vue'

const { t } = useI18n()
const route = useRoute()
const links = computed(() =>
  Object.entries({ theory: 'shell.rail.theory', simulator: 'simulator.title' }).map(([name, key]) => ({
    name,
    text: t(key),
    to: `/${name}`,
    isCurrent: route.name === name,
  })),
)
</script>

<template>
  <div class="learn">
    <h1>{{ t('navigation.learn') }}</h1>
    <PageLinks variant="views" :label="t('navigation.learn')" :links="links" />
  </div>
</template>

<style scoped>
.learn {
  display: flex;
  flex: none;
  align-items: center;
  gap: var(--space-3);
  height: var(--control-m);
}
</style>
