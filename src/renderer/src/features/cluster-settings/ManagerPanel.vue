<script setup lang="ts">
/** Shows and sets the program that decides which member of a cluster is the primary. */
import { computed, ref, shallowRef } from 'vue'
import { MANAGER_CHARACTERS_MAX, type ManagerStatus } from '#contract/operation-settings'
import { useConsole, useFailureFormatter, useRequest } from '../../composables'
import { Button, FailureNotice, Field, Panel, Select, TextInput } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { OPERATION_MANAGER_LABELS, managerSourceLabels } from './labels'

const props = defineProps<{ clusterId: string; disabled: boolean }>()
const CHOICES = ['auto', 'none', 'named'] as const
const formatFailure = useFailureFormatter()
const client = useConsole()
const status = shallowRef<ManagerStatus | null>(null)
const choice = ref<(typeof CHOICES)[number]>('auto')
const name = ref('')
const options = computed(() => CHOICES.map((value) => ({ value, text: labelIn(OPERATION_MANAGER_LABELS, value) })))
const setting = computed(() => (choice.value === 'named' ? name.value.trim() : choice.value))
const { run, busy, failure } = useRequest(async (_signal, manager: string | null) => {
  const { clusterId } = props
  const result = await (manager === null
    ? client.call('operations.manager', { clusterId })
    : client.call('operations.setManager', { clusterId, manager }))
  if (!result.ok) return result
  const saved = (status.value = result.value).setting
  choice.value = saved === 'auto' || saved === 'none' ? saved : 'named'
  name.value = result.value.manager?.name ?? ''
  return result
})
void run(null)
const save = (): void => void (setting.value !== '' && run(setting.value))
</script>

<template>
  <Panel :heading="tr`Manager`">
    <div class="q-stack">
      <p v-if="!status?.isOwn" class="faint">
        {{
          tr`An operator, failover manager or hosted service that decides which member is the primary. If there is a manager, Quorate does not recommend promotions, and promotes a member only if you waive that check.`
        }}
      </p>
      <template v-if="status">
        <p role="status">
          {{
            status.manager
              ? status.isOwn
                ? tr`${status.manager.name} manages its own roles.`
                : labelIn(managerSourceLabels(status.manager.name), status.manager.source)
              : status.setting === 'none'
                ? tr`Any signs of a manager are ignored.`
                : tr`No manager was detected.`
          }}
        </p>
        <div class="form">
          <Field :label="tr`Managed by`">
            <Select v-model="choice" :options="options" :disabled="disabled" />
          </Field>
          <Field v-if="choice === 'named'" required :label="tr`Name of the manager`">
            <TextInput v-model="name" :maxlength="MANAGER_CHARACTERS_MAX" :disabled="disabled" @enter="save" />
          </Field>
          <Button :disabled="disabled || setting === ''" :busy="busy" @press="save">{{ tr`Set manager` }}</Button>
        </div>
      </template>
      <FailureNotice v-if="failure" :words="formatFailure(failure)" />
    </div>
  </Panel>
</template>

<style scoped>
.form {
  display: flex;
  flex-wrap: wrap;
  align-items: end;
  gap: var(--space-3);
}
</style>
