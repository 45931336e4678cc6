<script setup lang="ts">
/** The facts of a cluster's backups. What is wrong with them is among the findings. */
import { computed, defineAsyncComponent, ref, watch } from 'vue'
import { BACKUPS_TIMEOUT_MS, TOOL_NAMES } from '#contract/backups'
import { useAccess, useClusters, useConsole, useFailureFormatter, useFormat, useRequest } from '../../composables'
import { Badge, Button, FailureNotice, LoadingState, Panel } from '../../ui'
import { tr } from '../../ui/i18n'
import DeclaredBadge from '../config/DeclaredBadge.vue'
import AddButton from '../editing/AddButton.vue'
import FormDialog from '../editing/FormDialog.vue'
import ResourceActions from '../editing/ResourceActions.vue'

const ResourceDialog = defineAsyncComponent(() => import('../editing/ResourceDialog.vue'))
/** It is loaded again whenever `shownWith` changes. */
const props = defineProps<{ clusterId: string; shownWith?: unknown }>()
const emit = defineEmits<{ changed: [] }>()
const client = useConsole()
const access = useAccess()
const clusters = useClusters()
const format = useFormat()
const formatFailure = useFailureFormatter()
const cluster = computed(() => clusters.byId(props.clusterId))
const {
  run: load,
  value: backups,
  failure,
  busy,
} = useRequest((signal) =>
  client.call('backups.get', { clusterId: props.clusterId, isFresh: false }, { signal, timeoutMs: BACKUPS_TIMEOUT_MS }),
)
watch(
  () => props.clusterId,
  () => load(),
  { immediate: true },
)
watch(
  () => props.shownWith,
  () => busy.value || load(),
)
const reload = (): Promise<void> => load().then(() => emit('changed'))

const note = computed(() => {
  const source = backups.value?.source
  if (!source) return backups.value ? tr`No source is set, so backup alerts will not fire` : ''
  return source.tool === 'job'
    ? tr`A job that reports its backups`
    : [TOOL_NAMES[source.tool], source.stanza, source.host].join(' · ')
})
const facts = computed(() => {
  const { newest, isOverdue, repositories = [], recoverableUntil: until, lastRestore } = backups.value ?? {}
  return [
    { label: tr`Newest backup`, fact: newest, isOverdue },
    ...repositories.map((each) => ({
      label: tr`Newest in ${each.name}`,
      fact: each.newest,
      isOverdue: each.isOverdue,
    })),
    { label: tr`Recoverable until`, fact: until && { atMs: until.atMs, detail: until.position }, isOverdue: false },
    { label: tr`Last tested restore`, fact: lastRestore, isOverdue: false },
  ]
})

const isRecording = ref(false)
const recordRestore = () => client.call('backups.report', { cluster: props.clusterId, report: 'restored' })
/** A job that reports in needs only its time limit. */
const applies = (key: string): boolean =>
  key === 'maxAge' || (backups.value?.tools ?? []).some((tool) => tool !== 'job')
</script>

<template>
  <Panel :heading="tr`Backups`" :note="note">
    <FailureNotice v-if="failure" :words="formatFailure(failure)" />
    <LoadingState v-else-if="!backups" :rows="3" />
    <template v-else>
      <dl class="q-facts">
        <template v-for="{ label, fact, isOverdue } of facts" :key="label">
          <dt>{{ label }}</dt>
          <dd>
            <Badge v-if="isOverdue" tone="risk">{{ tr`Overdue` }}</Badge>
            {{ fact ? format.dateTime(fact.atMs) : tr.context('backups')`None known` }}
            <p v-if="fact?.detail" class="faint">{{ fact.detail }}</p>
          </dd>
        </template>
      </dl>
      <div v-if="cluster && cluster.site === undefined" class="q-row end actions">
        <Button v-if="backups.newest && access.can('operate', clusterId)" size="s" @press="isRecording = true">{{
          tr`Record a restore test`
        }}</Button>
        <DeclaredBadge v-if="backups.source?.isDeclared" />
        <template v-else-if="access.can('admin', clusterId)">
          <ResourceActions
            v-if="backups.source"
            kind="backup-source"
            :entry="{ id: clusterId, name: note }"
            :removal="
              tr`Quorate will stop monitoring these backups, and no alert will fire when one is overdue. The backups are not deleted.`
            "
            @changed="reload"
          />
          <AddButton v-else v-slot="{ close }" :text="tr`Set source`">
            <ResourceDialog
              :id="clusterId"
              kind="backup-source"
              :name="tr`Set source`"
              :preset="{ cluster: cluster.name, tool: backups.tools[0] ?? 'job' }"
              :applies="applies"
              @changed="reload"
              @close="close"
            />
          </AddButton>
        </template>
      </div>
    </template>
    <FormDialog
      v-if="isRecording"
      :title="tr`Record a restore test`"
      :description="tr`Confirm that you have just restored a backup of this cluster, and checked its data.`"
      :action="tr`Record a restore test`"
      :send="recordRestore"
      @done="reload"
      @close="isRecording = false"
    />
  </Panel>
</template>

<style scoped>
dd {
  text-align: right;
}
.actions {
  margin-top: var(--space-3);
}
</style>
