<script setup lang="ts">
/** The two-person rule. Only a second admin can lift it, so it cannot be turned on without one. */
import { computed, ref } from 'vue'
import type { TokenInfo } from '#contract/access'
import { isSamePerson, needsApproval } from '#contract/approvals'
import type { ClusterInfo } from '#contract/clusters'
import { isSameName } from '#core/base'
import { useAccess, useConsole, useFailureFormatter, useRequest } from '../../composables'
import { ConfirmDialog, FailureNotice, Field, Switch } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ cluster: ClusterInfo; disabled: boolean }>()
const [client, access, formatFailure] = [useConsole(), useAccess(), useFailureFormatter()]
/** On a server, the user that runs it can always approve in a terminal. */
const isOnServer = props.cluster.site !== undefined || access.identity?.isSignedIn === true
const { run: load, value: tokens } = useRequest(() => client.call('tokens.list', {}))
if (!isOnServer) void load()
const canApprove = ({ name, role, enabled, expiresAtMs, clusters }: TokenInfo): boolean =>
  role === 'admin' &&
  enabled !== false &&
  (expiresAtMs ?? Infinity) > Date.now() &&
  (clusters?.some((each) => isSameName(each, props.cluster.name)) ?? true) &&
  !isSamePerson(name, access.identity?.name ?? '')
const isAlone = computed(() => !needsApproval(props.cluster) && !isOnServer && !tokens.value?.some(canApprove))

const isAsking = ref(false)
const { run: set, failure } = useRequest((_signal, approval: boolean) => {
  isAsking.value = false
  return client.call('clusters.mark', { clusterId: props.cluster.id, critical: true, approval })
})
</script>

<template>
  <Field
    inline
    :label="tr`Require approval by a second person`"
    :hint="
      isAlone
        ? tr`Nobody else would be able to approve requests. First give another person an admin token: search for “Access”.`
        : tr`This also marks the cluster as protected. Turning approval off needs approval too.`
    "
  >
    <Switch
      :model-value="needsApproval(cluster)"
      :disabled="disabled || isAlone"
      @update:model-value="$event ? (isAsking = true) : set(false)"
    />
  </Field>
  <FailureNotice v-if="failure" :words="formatFailure(failure)" />
  <ConfirmDialog
    v-model:open="isAsking"
    :title="tr`Require approval by a second person`"
    :description="
      tr`Operations, detaching, and turning this setting off will then need approval from another person signed in to a Quorate server.`
    "
    :confirm="tr`Require approval`"
    @confirm="set(true)"
  />
</template>
