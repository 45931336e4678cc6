<script setup lang="ts">
/** The tabs of the member panel. The slot is its overview. A tab is mounted only while it is selected. */
import { computed, type Component } from 'vue'
import { useI18n } from 'vue-i18n'
import MemberLogs from '../../components/logs/MemberLogs.vue'
import MemberSessions from '../../components/sessions/MemberSessions.vue'
import { useAccess, useClusters, useTime } from '../../composables'
import { useVerbs } from '../../composables/operations/useVerbs'
import { Tabs } from '../../ui'
import MemberParameters from './MemberParameters.vue'

const selected = defineModel<string>({ required: true })
/** The filter of the Parameters tab. */
const parameter = defineModel<string>('parameter', { default: '' })
const props = defineProps<{ clusterId: string; nodeId: string }>()
const [access, time] = [useAccess(), useTime()]
const hasSavedSessions = computed(
  () =>
    access.canQuote(props.clusterId) &&
    time.recording?.savedSessions.some(
      ({ clusterId, nodeId }) => clusterId === props.clusterId && nodeId === props.nodeId,
    ) === true,
)
const { t } = useI18n()
const clusters = useClusters()
const verbs = useVerbs(props.clusterId)

/** Each takes `clusterId` and `nodeId`. False where the cluster has no such tab. */
const panels = computed<Readonly<Record<string, Component | false>>>(() => ({
  sessions: (hasSavedSessions.value || verbs.value.some(({ inputs }) => inputs.session)) && MemberSessions,
  logs: clusters.byId(props.clusterId)?.isManaged === false && MemberLogs,
  parameters: clusters.byId(props.clusterId)?.isManaged === false && !time.recording && MemberParameters,
}))
const ids = computed(() => Object.keys(panels.value).filter((id) => panels.value[id]))
const tabs = computed(() => ['overview', ...ids.value].map((id) => ({ id, text: t(`topology.tabs.${id}`) })))
const shown = computed(() => (ids.value.includes(selected.value) ? selected.value : 'overview'))
</script>

<template>
  <Tabs
    v-if="ids.length > 0"
    data-wide
    :model-value="shown"
    :label="t('topology.tabs.label')"
    :tabs="tabs"
    @update:model-value="selected = $event"
  >
    <template #overview><slot /></template>
    <template v-for="id of ids" :key="id" #[id]>
      <MemberParameters
        v-if="id === 'parameters'"
        :key="nodeId"
        v-model:filter="parameter"
        :cluster-id="clusterId"
        :node-id="nodeId"
      />
      <component :is="panels[id]" v-else :key="nodeId" :cluster-id="clusterId" :node-id="nodeId" />
    </template>
  </Tabs>
  <slot v-else />
</template>
