<script setup lang="ts">
/** What operations may do on a cluster. A managed cluster needs neither logins nor host commands. */
import { computed, ref } from 'vue'
import { useAccess, useClusters, useFailureFormatter } from '../../composables'
import { useOperationSettings } from '../../composables/operations/useOperationSettings'
import { Button, FailureNotice, Field, LoadingState, Notice, Panel, Switch } from '../../ui'
import ApprovalSwitch from './ApprovalSwitch.vue'
import HostCommands from './HostCommands.vue'
import LoginDialog from '../../components/operations/LoginDialog.vue'
import { OPERATION_LOGIN_HINTS, OPERATION_LOGIN_TITLES } from '../../composables/labels/operations'
import { labelIn, tr } from '../../ui/i18n'
import ManagerPanel from './ManagerPanel.vue'

const props = defineProps<{ clusterId: string }>()
const LOGINS = ['operator', 'replication'] as const
const access = useAccess()
const formatFailure = useFailureFormatter()
const clusters = useClusters()
const { settings, failure, reload, setMode } = useOperationSettings(props.clusterId)
void reload()
const isAttached = computed(() => clusters.byId(props.clusterId)?.isManaged === false)
const isDeclared = computed(() => clusters.isDeclared(props.clusterId))
const edited = ref<(typeof LOGINS)[number] | null>(null)
const isLocked = computed(() => isDeclared.value || !access.can('admin', props.clusterId))
const cluster = computed(() => clusters.byId(props.clusterId))
</script>

<template>
  <div class="q-stack permissions" tabindex="-1">
    <FailureNotice v-if="failure" :words="formatFailure(failure)" />
    <LoadingState v-else-if="!settings" />
    <Panel v-if="settings" :heading="tr`Permissions and logins`">
      <div class="q-fields">
        <Field
          inline
          :label="tr`Allow operations`"
          :hint="
            tr`While this is off, the cluster is read-only: you can make plans, but not apply them. Quorate never starts an operation by itself.`
          "
        >
          <Switch
            :model-value="settings.mode === 'operate'"
            :disabled="isLocked"
            @update:model-value="setMode($event ? 'operate' : 'read-only')"
          />
        </Field>
        <ApprovalSwitch v-if="cluster" :cluster="cluster" :disabled="isLocked" /></div
    ></Panel>
    <template v-if="settings && isAttached">
      <Panel :heading="tr`Logins`">
        <div class="q-fields">
          <Notice v-if="settings.lacksSecret" severity="warning">{{
            tr`A password was not stored. Enter it again before the next operation.`
          }}</Notice>
          <Notice v-else-if="settings.isInMemory">{{
            tr`A password is held only in memory, until Quorate exits.`
          }}</Notice>
          <div v-for="login of LOGINS" :key="login" class="login">
            <div>
              <b>{{ labelIn(OPERATION_LOGIN_TITLES, login) }}</b>
              <p class="faint">{{ labelIn(OPERATION_LOGIN_HINTS, login) }}</p>
            </div>
            <code v-if="settings[`${login}User`] !== null">{{ settings[`${login}User`] }}</code>
            <span v-else class="faint">{{ tr`Not set` }}</span>
            <Button
              size="s"
              :aria-label="tr`Edit: ${labelIn(OPERATION_LOGIN_TITLES, login)}`"
              :disabled="isLocked"
              @press="edited = login"
              >{{ tr`Edit` }}</Button
            >
          </div>
        </div>
      </Panel>
      <HostCommands :cluster-id="clusterId" :services="settings.services" :disabled="isLocked" />
      <ManagerPanel :cluster-id="clusterId" :disabled="isLocked" />
      <LoginDialog
        v-if="edited"
        :cluster-id="clusterId"
        :login="edited"
        :user="settings[`${edited}User`]"
        @close="edited = null"
      />
    </template>
  </div>
</template>

<style scoped>
.permissions {
  scroll-margin-top: var(--space-3);
  outline: none;
}
.login {
  display: grid;
  grid-template-columns: minmax(0, 1fr) auto max-content;
  align-items: center;
  gap: var(--space-4);
  overflow-wrap: anywhere;
}
b {
  font-weight: var(--weight-medium);
}
</style>
