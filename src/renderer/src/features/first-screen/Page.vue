<script setup lang="ts">
/** The overview until the user adds a cluster: the ways to begin, and the sandbox. The slot is in the header. */
import { computed } from 'vue'
import FirstSteps from '../../components/first-steps/FirstSteps.vue'
import StartButton from '../../components/managed/StartButton.vue'
import { useClusters } from '../../composables'
import { EmptyState, Panel } from '../../ui'
import { tr } from '../../ui/i18n'
import SandboxPanel from './SandboxPanel.vue'

const clusters = useClusters()
const sandbox = computed(() => clusters.list?.find(({ isSandbox }) => isSandbox))
</script>

<template>
  <div class="first-screen">
    <header class="q-row">
      <h1 class="q-grow">{{ tr`Overview` }}</h1>
      <RouterLink to="/guide/first-ten-minutes">{{ tr`Guide: the first ten minutes` }}</RouterLink>
      <slot v-if="sandbox" />
    </header>
    <div class="q-page">
      <FirstSteps />
      <SandboxPanel v-if="sandbox && !sandbox.paused" :key="sandbox.id" :cluster="sandbox" />
      <Panel v-else>
        <EmptyState
          :title="tr`The sandbox is not running`"
          :text="tr`Start real Raft members on this machine, kill their leader, and watch the others elect a new one.`"
        >
          <StartButton :cluster-id="sandbox?.id ?? null" size="m">{{ tr`Start the sandbox` }}</StartButton>
        </EmptyState>
      </Panel>
    </div>
  </div>
</template>

<style scoped>
header {
  padding: var(--space-3) var(--space-4);
  border-bottom: 1px solid var(--line);
  background: var(--surface-2);
}
h1 {
  font-size: var(--figure-m);
}
</style>
