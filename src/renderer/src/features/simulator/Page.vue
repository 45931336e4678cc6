<script setup lang="ts">
/** The simulator: a single run, or a comparison of all protocols. */
import LearnHeading from '../../components/navigation/LearnHeading.vue'
import { Tabs } from '../../ui'
import { tr } from '../../ui/i18n'
import ProtocolComparison from './compare/ProtocolComparison.vue'
import SimulationRun from './SimulationRun.vue'
import { useSimulator } from './useSimulator'

const simulator = useSimulator()
</script>

<template>
  <div class="page">
    <header>
      <LearnHeading />
      <p class="intro">
        {{
          tr`Runs the real node code on simulated clocks, networks and disks. The same settings reproduce the same run, event for event; every invariant is checked after every step.`
        }}
      </p>
    </header>
    <Tabs
      v-model="simulator.tab"
      :label="tr`Simulator`"
      :tabs="[
        { id: 'run', text: tr`One run` },
        { id: 'compare', text: tr`Side by side` },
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
