<script setup lang="ts">
/** A cluster's runs or its audit log, below the changes that await approval. */
import { useRoute } from 'vue-router'
import { recordingIdOf } from '#contract/recordings'
import { MODE_LABELS } from '../../composables/labels/operations'
import { useOperationSettings } from '../../composables/operations/useOperationSettings'
import { Badge } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import ApprovalList from './ApprovalList.vue'
import AuditLog from './AuditLog.vue'
import RunHistory from './RunHistory.vue'

const props = defineProps<{ clusterId: string }>()
const route = useRoute()
const { settings, reload } = useOperationSettings(props.clusterId)
const isLive = recordingIdOf(props.clusterId) === null
if (isLive) void reload()
</script>

<template>
  <div class="q-page">
    <div v-if="isLive" class="q-toolbar">
      <Badge v-if="settings" outline :tone="settings.mode === 'operate' ? 'accent' : 'neutral'">{{
        labelIn(MODE_LABELS, settings.mode)
      }}</Badge>
      <RouterLink :to="{ name: 'cluster-settings', query: { section: 'permissions' } }">{{
        tr`Permissions and logins`
      }}</RouterLink>
    </div>
    <ApprovalList v-if="isLive" :cluster-id="clusterId" />
    <component :is="route.name === 'audit' ? AuditLog : RunHistory" :cluster-id="clusterId" />
  </div>
</template>
