<script setup lang="ts">
/** The three facts of a cluster's backups. What is wrong with them is among the findings. */
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { BACKUPS_TIMEOUT_MS, TOOL_NAMES } from '#contract/backups'
import { useAccess, useClusters, useConsole, useFailureFormatter, useFormat, useRequest } from '../../composables'
import { Badge, Button, Dialog, FailureNotice, LoadingState, Panel } from '../../ui'
import DeclaredBadge from '../config/DeclaredBadge.vue'
import AddButton from '../editing/AddButton.vue'
import ResourceActions from '../editing/ResourceActions.vue'
import SourceForm from './SourceForm.vue'

/** It is loaded again whenever `shownWith` changes. */
const props = defineProps<{ clusterId: string; shownWith?: unknown }>()
const emit = defineEmits<{ changed: [] }>()
const [{ t }, client, access, clusters] = [useI18n(), useConsole(), useAccess(), useClusters()]
const [format, formatFailure] = [useFormat(), useFailureFormatter()]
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
  if (!source) return backups.value ? t('backups.noSource') : ''
  return source.tool === 'job' ? t('backups.job') : [TOOL_NAMES[source.tool], source.stanza, source.host].join(' · ')
})
const facts = computed(() => {
  const { newest, recoverableUntil: until, lastRestore: restore } = backups.value ?? {}
  return { newest, recoverable: until && { atMs: until.atMs, detail: until.position }, restore }
})

const isRecording = ref(false)
const { run: report, failure: reportFailure } = useRequest(() =>
  client.call('backups.report', { cluster: props.clusterId, report: 'restored' }),
)
async function recordRestore(): Promise<void> {
  isRecording.value = !(await report())?.ok
  await reload()
}
</script>

<template>
  <Panel :heading="t('backups.title')" :note="note">
    <FailureNotice v-if="failure" :words="formatFailure(failure)" />
    <LoadingState v-else-if="!backups" :rows="3" />
    <template v-else>
      <dl>
        <template v-for="(fact, name) in facts" :key="name">
          <dt>{{ t(`backups.${name}`) }}</dt>
          <dd>
            <Badge v-if="name === 'newest' && backups.isOverdue" tone="risk">{{ t('backups.overdue') }}</Badge>
            {{ fact ? format.dateTime(fact.atMs) : t('backups.none') }}
            <p v-if="fact?.detail" class="faint">{{ fact.detail }}</p>
          </dd>
        </template>
      </dl>
      <div v-if="cluster && cluster.site === undefined" class="actions">
        <Button v-if="backups.newest && access.can('operate', clusterId)" size="s" @press="isRecording = true">{{
          t('backups.recordRestore')
        }}</Button>
        <DeclaredBadge v-if="backups.source?.isDeclared" />
        <template v-else-if="access.can('admin', clusterId)">
          <ResourceActions
            v-if="backups.source"
            kind="backup-source"
            :entry="{ id: clusterId, name: note }"
            :removal="t('backups.removal')"
            @changed="reload"
          />
          <AddButton v-else v-slot="{ close }" :text="t('backups.setSource')">
            <SourceForm :cluster="cluster.name" :tools="backups.tools" @saved="(close(), reload())" />
          </AddButton>
        </template>
      </div>
    </template>
    <Dialog
      v-if="isRecording"
      open
      :title="t('backups.recordRestore')"
      :description="t('backups.recordRestoreText')"
      @update:open="isRecording = false"
    >
      <FailureNotice v-if="reportFailure" :words="formatFailure(reportFailure)" />
      <template #foot
        ><Button variant="primary" @press="recordRestore">{{ t('backups.recordRestore') }}</Button></template
      >
    </Dialog>
  </Panel>
</template>

<style scoped>
dl {
  display: grid;
  grid-template-columns: auto 1fr;
  gap: var(--space-2) var(--space-3);
}
dt {
  color: var(--text-2);
}
dd {
  text-align: right;
  overflow-wrap: anywhere;
}
.actions {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  justify-content: flex-end;
  gap: var(--space-2);
  margin-top: var(--space-3);
}
</style>
