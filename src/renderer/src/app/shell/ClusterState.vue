<script setup lang="ts">
/**
 * The state of a cluster, its headline with the evidence, then its fields. The headline's tooltip has the whole
 * summary.
 */
import { computed, watch } from 'vue'
import type { ClusterInfo } from '#contract/clusters'
import { offeredAddressOf } from '#core/observation'
import { soleLeaderOf } from '#core/observe'
import {
  useAccess,
  useAlerts,
  useClusterMoment,
  useClusters,
  useConsole,
  useDerivation,
  useRanking,
  useRequest,
  useToasts,
} from '../../composables'
import { useOwnMessageFormatter } from '../../composables/state/useTerms'
import { useClusterRoutes } from '../../composables/state/useClusterRoutes'
import { useClusterState } from '../../composables/state/useClusterState'
import ConditionMark from '../../components/ranking/ConditionMark.vue'
import { Button, CopyButton, Spinner, Tooltip } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ cluster: ClusterInfo }>()
const [access, client, clusters, toasts, ranking] = [
  useAccess(),
  useConsole(),
  useClusters(),
  useToasts(),
  useRanking(),
]
const formatMessage = useOwnMessageFormatter(() => props.cluster.id)
const { moment } = useClusterMoment(() => props.cluster.id)
const derivation = useDerivation(() => props.cluster.id)
const { state, fields } = useClusterState(() => props.cluster.id)
const summary = computed(() => {
  const sentence = ranking.shownSentenceOf(props.cluster.id)
  return sentence ? formatMessage(sentence) : state.value.headline
})
const isLoading = computed(() => ranking.isLoading(props.cluster.id))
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
    if (!props.cluster.isManaged && !props.cluster.isDeclared && !props.cluster.recording) void search()
  },
  { immediate: true },
)
const suggested = computed(() => clusters.byId(found.value?.suggested ?? ''))

async function accept(on: string): Promise<void> {
  const saved = await client.call('dependencies.set', { clusterId: props.cluster.id, on })
  if (saved.ok) found.value = null
  else toasts.fail(tr`Could not save the dependency`, saved.error)
}

const routes = useClusterRoutes(() => props.cluster.id)
const address = computed(() => {
  if (props.cluster.recording) return { text: undefined, note: '' }
  const entry = derivation.value?.entryPoints?.find(({ to, isRoute }) => to === 'primary' && !isRoute)
  if (entry) return { text: entry.address, note: '' }
  const route = routes.value.find(({ to, group, serveAs }) => to === 'primary' && !group && !serveAs)
  if (route) return { text: route.listen, note: route.host ?? '' }
  const [service] = moment.value?.observations.flatMap(({ extras }) => extras['primaryService'] ?? []) ?? []
  if (service) return { text: String(service), note: '' }
  const leaderId = derivation.value && !props.cluster.isManaged && !isDisputed.value && soleLeaderOf(derivation.value)
  return { text: offeredAddressOf(moment.value?.observations.find(({ nodeId }) => nodeId === leaderId)), note: '' }
})
const [connect, host] = [computed(() => address.value.text), computed(() => address.value.note)]
</script>

<template>
  <div class="cluster-state">
    <div class="verdict">
      <p class="state" role="status" aria-live="polite" aria-atomic="true">
        <Spinner v-if="isLoading" />
        <ConditionMark v-else badge :condition="state.condition" />
        <span class="visually-hidden">{{ summary }}</span>
      </p>
      <div class="words">
        <p class="headline">
          <Tooltip :text="summary" side="bottom"><strong tabindex="0">{{ state.headline }}</strong></Tooltip>
          <span class="tabular">{{ state.evidence }}</span>
        </p>
        <p class="remarks line" :title="state.line">{{ state.line }}</p>
      </div>
    </div>
    <dl>
      <div v-for="{ id, label, value, note, trouble } of fields" :key="id" :data-field="id">
        <dt>{{ label }}</dt>
        <dd>
          {{ value }}{{ value && trouble ? tr.context('state')`, ` : '' }}<b v-if="trouble">{{ trouble }}</b> <small
            v-if="note"
            >{{ note }}</small
          >
          <CopyButton v-if="value === connect" bare :text="value" :label="tr`Copy: ${tr`Client endpoint`}`" />
        </dd>
      </div>
      <div v-if="connect && !fields.some(({ value }) => value === connect)" data-field="connect">
        <dt>{{ tr`Connect` }}{{ host && ` · ${host}` }}</dt>
        <dd>
          <span class="mono">{{ connect }}</span
          ><CopyButton bare :text="connect" :label="tr`Copy: ${tr`Client endpoint`}`" />
        </dd>
      </div>
    </dl>
    <p v-if="!dependency && suggested && access.can('admin', cluster.id)" class="remarks suggestion">
      {{ tr`This cluster’s leader lock is stored in ${suggested.name}.` }}
      <Button size="s" @press="accept(suggested.id)">{{ tr`Include in fault tolerance` }}</Button>
    </p>
  </div>
</template>

<style scoped>
.cluster-state {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 6px var(--space-6);
  margin-top: 2px;
}
/* As high as two lines, so that a failure does not shift the page. */
.verdict {
  position: relative;
  display: flex;
  flex: 1 1 420px;
  align-items: center;
  gap: 10px;
  min-width: 0;
  min-height: 42px;
}
.state {
  flex: none;
}
.headline {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 0 var(--space-2);
  color: var(--text-3);
}
strong {
  color: var(--text-1);
  font-size: var(--text-l);
  font-weight: var(--weight-strong);
}
.remarks {
  color: var(--text-2);
  font-size: var(--text-s);
}
.words {
  min-width: 0;
}
.line {
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
}
.suggestion {
  flex-basis: 100%;
}
dl {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-1) var(--space-4);
}
dl > :not(:last-child) {
  padding-right: var(--space-4);
  border-right: 1px solid var(--line);
}
dt {
  color: var(--text-3);
  font-size: var(--text-s);
}
dd {
  display: flex;
  align-items: center;
  gap: var(--space-1);
  height: 22px;
  white-space: nowrap;
}
b,
[data-field='leader'] dd {
  font-weight: var(--weight-strong);
}
b {
  color: var(--state-risk);
}
@media (max-width: 1100px) {
  .verdict {
    flex-basis: 100%;
  }
}
</style>
