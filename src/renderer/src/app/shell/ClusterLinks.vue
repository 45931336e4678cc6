<script setup lang="ts">
/**
 * Line below the summary: an attached cluster's client address and dependency, and the evidence that writes go on.
 * The evidence comes last, so that its changes move nothing.
 */
import { computed, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink } from 'vue-router'
import type { ClusterInfo } from '../../../../contract/clusters'
import { soleLeaderOf } from '../../../../core/observe'
import {
  useAccess,
  useAlerts,
  useClusterMoment,
  useClusters,
  useConsole,
  useDerivation,
  useMessageFormatter,
  useRequest,
  useToasts,
} from '../../composables'
import { Button, CopyButton } from '../../ui'

const props = defineProps<{ cluster: ClusterInfo }>()
const access = useAccess()
const { t } = useI18n()
const client = useConsole()
const clusters = useClusters()
const toasts = useToasts()
const { moment } = useClusterMoment(() => props.cluster.id)
const derivation = useDerivation(() => props.cluster.id)
const leader = computed(() =>
  moment.value?.observations.find(({ nodeId }) => derivation.value && nodeId === soleLeaderOf(derivation.value)),
)
const formatMessage = useMessageFormatter()
const evidence = computed(() =>
  derivation.value?.state === 'behind' ? undefined : derivation.value?.evidence?.sentence,
)
const alerts = useAlerts()
const isDisputed = computed(() =>
  alerts.active?.some(({ clusterId, code }) => clusterId === props.cluster.id && code === 'primary-unconfirmed'),
)
const dependency = computed(() =>
  clusters.byId(moment.value?.observations.find((each) => each.dependency)?.dependency?.clusterId ?? ''),
)

const { run: search, value: found } = useRequest((signal) =>
  client.call('dependencies.get', { clusterId: props.cluster.id }, { signal }),
)
watch(
  [() => props.cluster.id, () => clusters.list?.length],
  () => {
    found.value = null
    if (!props.cluster.isManaged && !props.cluster.isDeclared) void search()
  },
  { immediate: true },
)
const suggested = computed(() => clusters.byId(found.value?.suggested ?? ''))

async function accept(on: string): Promise<void> {
  const saved = await client.call('dependencies.set', { clusterId: props.cluster.id, on })
  if (saved.ok) found.value = null
  else toasts.fail(t('depends.failed'), saved.error)
}
</script>

<template>
  <p class="links">
    <span v-if="!cluster.isManaged && leader?.clientAddress && !isDisputed">
      {{ t('clientAddress.leader', { name: leader.name }) }} <span class="mono">{{ leader.clientAddress }}</span>
      <CopyButton bare :text="leader.clientAddress" :label="t('member.copy', { what: t('clientAddress.title') })" />
    </span>
    <span v-if="dependency"
      >{{ t('depends.on') }}
      <RouterLink :to="{ name: 'topology', params: { clusterId: dependency.id } }">{{
        dependency.name
      }}</RouterLink></span
    >
    <span v-else-if="suggested && access.can('admin', cluster.id)"
      >{{ t('depends.suggested', { name: suggested.name }) }}
      <Button size="s" @press="accept(suggested.id)">{{ t('depends.accept') }}</Button></span
    >
    <span v-if="evidence" class="tabular">{{ formatMessage(evidence) }}</span>
  </p>
</template>

<style scoped>
/* Fixed height even without a leader, so that the page does not shift during a failover. */
.links {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 0 var(--space-4);
  min-height: var(--control-s);
  font-size: var(--text-s);
  color: var(--text-2);
}
.links > span {
  display: inline-flex;
  align-items: center;
  gap: var(--space-1);
}
</style>
