<script setup lang="ts">
/** The simulator: a single run, or a comparison of all protocols. */
import { useI18n } from 'vue-i18n'
import { FlaskConical } from 'lucide-vue-next'
import { Tabs } from '../../ui'
import ProtocolComparison from './compare/ProtocolComparison.vue'
import SimulationRun from './SimulationRun.vue'
import { useSimulator } from './useSimulator'

const { t } = useI18n()
const simulator = useSimulator()
</script>

<template>
  <div class="page">
    <header>
      <h1><FlaskConical :size="18" aria-hidden="true" /> {{ t('simulator.title') }}</h1>
      <p class="intro">{{ t('simulator.intro') }}</p>
    </header>
    <Tabs
      v-model="simulator.tab"
      :label="t('simulator.title')"
      :tabs="[
        { id: 'run', text: t('compare.oneRun') },
        { id: 'compare', text: t('compare.title') },
      ]"
    >
      <template #run><SimulationRun /></template>
      <template #compare><ProtocolComparison /></template>
    </Tabs>
  </div>
</template>

<style scoped>
.page {
  position: relative;
  padding: var(--space-3) var(--space-4) var(--space-4);
  height: 100%;
  overflow: auto;
}
header {
  display: flex;
  align-items: center;
  gap: var(--space-4);
}
h1 {
  display: flex;
  flex: none;
  align-items: center;
  gap: var(--space-2);
}
.intro {
  color: var(--text-3);
  font-size: var(--text-s);
}
@media (min-height: 800px) and (min-width: 1181px) {
  .page {
    scroll-padding-top: 170px;
  }
}
</style>
