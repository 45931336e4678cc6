<script setup lang="ts">
/** The latest figures of a host that its row has no room for. */
import { computed } from 'vue'
import type { HostFigures } from '#core/host'
import { isUnknown } from '#core/observation'
import { useFormat } from '../../composables'
import { tr } from '../../ui/i18n'

const props = defineProps<{ figures: HostFigures }>()
const format = useFormat()
const facts = computed(() => {
  const [{ uptimeMs, load, cores, clock, volumes = [] }, show] = [props.figures, format.value]
  return [
    ...volumes.map(({ mount, usedBytes, totalBytes, inodes, latencyMs }) =>
      [
        `${mount}: ${tr.context('hosts')`${show.bytes(usedBytes)} of ${show.bytes(totalBytes)}`}`,
        inodes && `${tr`Inodes`} ${show.percent(inodes.used / inodes.total)}`,
        latencyMs !== null && `${tr`I/O latency`} ${show.milliseconds(latencyMs)}`,
      ]
        .filter(Boolean)
        .join(' · '),
    ),
    !isUnknown(uptimeMs) && tr`Booted ${show.duration(uptimeMs)} ago`,
    !isUnknown(load) && !isUnknown(cores) && tr`1-minute load average ${show.number(load, 1)} on ${cores} cores`,
    // An offset that the network's latency can explain counts as zero.
    !isUnknown(clock) &&
      (Math.abs(clock.aheadMs) <= clock.uncertaintyMs
        ? tr`The host’s clock is in sync with this computer (± ${show.milliseconds(Math.max(1, clock.uncertaintyMs))}).`
        : clock.aheadMs > 0
          ? tr`The host’s clock is ${show.milliseconds(Math.abs(clock.aheadMs))} ahead of this computer (± ${show.milliseconds(Math.max(1, clock.uncertaintyMs))}).`
          : tr`The host’s clock is ${show.milliseconds(Math.abs(clock.aheadMs))} behind this computer (± ${show.milliseconds(Math.max(1, clock.uncertaintyMs))}).`),
  ].filter(Boolean)
})
</script>

<template>
  <div class="facts"><p v-for="(fact, at) of facts" :key="at">{{ fact }}</p></div>
</template>

<style scoped>
.facts {
  margin-bottom: var(--space-3);
  overflow-wrap: anywhere;
}
</style>
