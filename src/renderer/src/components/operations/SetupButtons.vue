<script setup lang="ts">
/**
 * Asks in place for the login or the host access that an advice names, if the user may set it. The slot gets the advice
 * in words that fit.
 */
import { computed, ref } from 'vue'
import { hasRemedy, inPlace, type Translations } from '#core/base'
import { useAccess, useClusters } from '../../composables'
import { useOperationSettings } from '../../composables/operations/useOperationSettings'
import { Button } from '../../ui'
import { labelIn } from '../../ui/i18n'
import HostAccessButton from '../hosts/HostAccessButton.vue'
import { useCanSetUp } from '../hosts/useCanSetUp'
import PasswordsDialog from '../secrets/PasswordsDialog.vue'
import { useMissingSecrets } from '../secrets/useMissingSecrets'
import { OPERATE_ENTER_LOGIN_LABELS } from './labels'
import LoginDialog from './LoginDialog.vue'

const props = defineProps<{ clusterId: string; advice: Translations | undefined }>()
const emit = defineEmits<{ changed: [] }>()
const access = useAccess()
const clusters = useClusters()
const { settings, reload } = useOperationSettings(props.clusterId)
const asksLogin = computed(
  () =>
    hasRemedy(props.advice, 'cluster operator') &&
    access.can('admin', props.clusterId) &&
    !clusters.isDeclared(props.clusterId),
)
const canSetUpHosts = useCanSetUp(() => props.clusterId)
const asksHost = computed(() => hasRemedy(props.advice, 'cluster service') && canSetUpHosts.value)
const login = computed(() => (hasRemedy(props.advice, '--replication-user') ? 'replication' : 'operator'))
const isOpen = ref(false)
const missing = useMissingSecrets()
/** The login is known, and only its password was lost in a restart. */
const asksPasswords = ref(false)
async function open(): Promise<void> {
  await reload()
  asksPasswords.value = settings.value?.lacksSecret === true && access.canAll('admin')
  if (asksPasswords.value) await missing.load()
  asksPasswords.value &&= missing.list.some(({ id }) => id === props.clusterId)
  isOpen.value = true
}
</script>

<template>
  <slot :advice="advice && (asksLogin || asksHost) ? inPlace(advice) : advice" />
  <div v-if="asksLogin || asksHost" class="q-row">
    <Button v-if="asksLogin" size="s" @press="open">{{ labelIn(OPERATE_ENTER_LOGIN_LABELS, login) }}</Button>
    <HostAccessButton v-if="asksHost" :cluster-id="clusterId" size="s" @saved="emit('changed')" />
    <PasswordsDialog v-if="isOpen && asksPasswords" @done="emit('changed')" @close="isOpen = false" />
    <LoginDialog
      v-else-if="isOpen"
      :cluster-id="clusterId"
      :login="login"
      :user="settings?.[`${login}User`] ?? null"
      @saved="emit('changed')"
      @close="isOpen = false"
    />
  </div>
</template>
