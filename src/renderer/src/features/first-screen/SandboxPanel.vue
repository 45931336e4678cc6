<script setup lang="ts">
/** The running sandbox. Its state comes from its summary, so that the launch waits for no drawing. */
import { computed, defineAsyncComponent } from 'vue'
import { useRouter } from 'vue-router'
import type { ClusterInfo } from '#contract/clusters'
import ConditionMark from '../../components/ranking/ConditionMark.vue'
import { useRanking } from '../../composables'
import { useClusterState } from '../../composables/state/useClusterState'
import { Button, Panel } from '../../ui'
import { useNow } from '../../ui/clock'
import { tr } from '../../ui/i18n'

const props = defineProps<{ cluster: ClusterInfo }>()
const SandboxControls = defineAsyncComponent(() => import('../../components/managed/SandboxControls.vue'))
const SandboxView = defineAsyncComponent(() => import('./SandboxView.vue'))
const [router, ranking] = [useRouter(), useRanking()]
const { state, membersCondition, fields } = useClusterState(() => props.cluster.id)
/** At launch the members elect a leader, and the charts and the traffic would slow them down. */
const LAUNCH_MS = 5_000
const nowMs = useNow()
const hasStarted = computed<boolean>((before) => {
  if (before === true || membersCondition.value === 'healthy') return true
  const isLaunching = nowMs.value < performance.timeOrigin + LAUNCH_MS
  return !isLaunching && (ranking.statusOf(props.cluster.id)?.state ?? 'starting') !== 'starting'
})
</script>

<template>
  <Panel :heading="cluster.name" :note="tr`Sandbox · real processes on this machine`" flush>
    <template #tools>
      <SandboxControls v-if="hasStarted && !cluster.critical" :cluster-id="cluster.id" />
      <Button size="s" @press="router.push({ name: 'lab', params: { clusterId: cluster.id } })">{{
        tr`Open the Lab`
      }}</Button>
    </template>
    <div class="q-row q-inset state" :data-members="membersCondition">
      <p class="q-row" role="status">
        <ConditionMark badge :condition="state.condition" /> <strong>{{ state.headline }}</strong>
      </p>
      <span class="q-grow q-muted tabular">{{ state.evidence }}</span>
      <dl class="q-row">
        <div v-for="{ id, label, value, trouble } of fields" :key="id" :data-field="id">
          <dt>{{ label }}</dt>
          <dd>
            {{ value }}{{ value && trouble ? tr.context('state')`, ` : ''
            }}<b v-if="trouble" class="q-risk">{{ trouble }}</b>
          </dd>
        </div>
      </dl>
    </div>
    <div class="view"><SandboxView v-if="hasStarted" :cluster-id="cluster.id" /></div>
  </Panel>
</template>

<style scoped>
strong {
  font-size: var(--text-l);
}
dl {
  column-gap: var(--space-4);
}
dl > div {
  display: flex;
  gap: 6px;
}
dt {
  color: var(--text-3);
}
.view {
  min-height: 440px;
}
</style>
