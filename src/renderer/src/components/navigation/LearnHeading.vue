<script setup lang="ts">
/** The heading of the Learn pages, with the links between them. */
import { computed } from 'vue'
import { useRoute } from 'vue-router'
import { tr } from '../../ui/i18n'
import PageLinks from './PageLinks.vue'

const route = useRoute()
const links = computed(() =>
  Object.entries({ theory: tr`Theory`, simulator: tr`Simulator` }).map(([name, text]) => ({
    name,
    text,
    to: `/${name}`,
    isCurrent: route.name === name,
  })),
)
</script>

<template>
  <div class="learn">
    <h1>{{ tr`Learn` }}</h1>
    <PageLinks variant="views" :label="tr`Learn`" :links="links" />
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
