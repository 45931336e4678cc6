<script setup lang="ts">
/** The simulator: a single run, or a comparison of all protocols. */
import { useI18n } from 'vue-i18n'
import LearnHeading from '../../components/navigation/LearnHeading.vue'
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
      <LearnHeading />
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
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-1) var(--space-4);
}
.intro {
  flex: 1 1 280px;
  color: var(--text-3);
  font-size: var(--text-s);
}
@media (min-height: 800px) and (min-width: 1181px) {
  .page {
    scroll-padding-top: 170px;
  }
}
</style>
