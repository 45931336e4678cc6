<script setup lang="ts">
/** The latest figures of a host that its row has no room for. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { HostFigures } from '#core/host'
import { isUnknown } from '#core/observation'
import { useFormat } from '../../composables'

const props = defineProps<{ figures: HostFigures }>()
const { t } = useI18n()
const format = useFormat()
const facts = computed(() => {
  const [{ uptimeMs, load, cores, clock, volumes = [] }, show] = [props.figures, format.value]
  return [
    ...volumes.map(({ mount, usedBytes, totalBytes, inodes, latencyMs }) =>
      [
        `${mount}: ${t('hosts.page.space', { used: show.bytes(usedBytes), total: show.bytes(totalBytes) })}`,
        inodes && `${t('hosts.page.charts.host-inode-share')} ${show.percent(inodes.used / inodes.total)}`,
        latencyMs !== null && `${t('hosts.page.charts.host-io-ms')} ${show.milliseconds(latencyMs)}`,
      ]
        .filter(Boolean)
        .join(' · '),
    ),
    !isUnknown(uptimeMs) && t('hosts.page.uptime', { span: show.duration(uptimeMs) }),
    !isUnknown(load) && !isUnknown(cores) && t('hosts.page.load', { load: show.number(load, 1), cores }),
    // An offset that the network's latency can explain counts as zero.
    !isUnknown(clock) &&
      t(
        `hosts.page.clock.${Math.abs(clock.aheadMs) <= clock.uncertaintyMs ? 'same' : clock.aheadMs > 0 ? 'ahead' : 'behind'}`,
        {
          span: show.milliseconds(Math.abs(clock.aheadMs)),
          unsure: show.milliseconds(Math.max(1, clock.uncertaintyMs)),
        },
      ),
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
