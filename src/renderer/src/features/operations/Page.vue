<script setup lang="ts">
/** A cluster's runs, its audit log and its operation settings. `?view=` selects one of them. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import { useOperationSettings } from '../../composables/operations/useOperationSettings'
import { Badge, Segmented } from '../../ui'
import ApprovalList from './ApprovalList.vue'
import AuditLog from './AuditLog.vue'
import RunHistory from './RunHistory.vue'
import SettingsView from './SettingsView.vue'

const props = defineProps<{ clusterId: string }>()
const VIEWS = { runs: RunHistory, audit: AuditLog, settings: SettingsView } as const
const NAMES = ['runs', 'audit', 'settings'] as const
const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const { settings, reload } = useOperationSettings(props.clusterId)
void reload()
const view = computed({
  get: () => NAMES.find((name) => name === route.query['view']) ?? 'runs',
  set: (name) => void router.replace({ query: { view: name } }),
})
</script>

<template>
  <div class="operations">
    <div class="bar">
      <Segmented
        v-model="view"
        :label="t('operations.view')"
        :options="NAMES.map((value) => ({ value, text: t(`operations.views.${value}`) }))"
      />
      <Badge v-if="settings" outline :tone="settings.mode === 'operate' ? 'accent' : 'neutral'">{{
        t(`operations.modes.${settings.mode}`)
      }}</Badge>
    </div>
    <ApprovalList :cluster-id="clusterId" />
    <component :is="VIEWS[view]" :cluster-id="clusterId" />
  </div>
</template>

<style scoped>
.operations {
  position: relative;
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: var(--space-3);
  padding: var(--space-2) var(--space-4) var(--space-3);
}
.bar {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  justify-content: space-between;
  gap: var(--space-2);
}
</style>
