<script setup lang="ts">
/** The contexts of the kubeconfig. Choosing one lists the clusters in its pods; until then no server is contacted. */
import { ref, watch } from 'vue'
import type { DiscoveredWorkload } from '#contract/attaching'
import { KUBERNETES_SCHEME } from '#core/base'
import EngineDiscovery from '../../components/engines/EngineDiscovery.vue'
import { useConsole, useRequest } from '../../composables'
import { Button, Panel } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ kubeconfig: string }>()
const emit = defineEmits<{ attach: [address: string, workload: DiscoveredWorkload | undefined] }>()
const client = useConsole()
const chosen = ref<string | null>(null)
const { value: contexts, run } = useRequest((signal: AbortSignal, kubeconfig: string) =>
  client.call('engines.contexts', kubeconfig === '' ? {} : { kubeconfig }, { signal }),
)
watch(
  () => props.kubeconfig,
  (kubeconfig) => {
    chosen.value = null
    void run(kubeconfig)
  },
  { immediate: true },
)
</script>

<template>
  <Panel v-if="contexts?.length" :heading="tr`Or pick a cluster in Kubernetes`">
    <div class="q-stack">
      <p class="contexts">
        <Button
          v-for="name of contexts"
          :key="name"
          class="mono"
          size="s"
          :aria-pressed="name === chosen"
          @press="chosen = name"
          >{{ name }}</Button
        >
      </p>
      <EngineDiscovery
        v-if="chosen !== null"
        :key="chosen"
        :via="KUBERNETES_SCHEME + chosen"
        :kubeconfig="kubeconfig"
        starts-at-once
        @attach="(address, workload) => emit('attach', address, workload)"
      />
    </div>
  </Panel>
</template>

<style scoped>
.contexts {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-2);
  max-height: 120px;
  padding: var(--space-1);
  overflow: auto;
}
</style>
