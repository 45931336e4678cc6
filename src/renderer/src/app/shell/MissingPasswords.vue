<script setup lang="ts">
/** The banner for passwords that were not saved, or cannot be decrypted. */
import { computed, ref, watch } from 'vue'
import type { SystemNotice } from '#contract/system'
import PasswordsDialog from '../../components/secrets/PasswordsDialog.vue'
import { useMissingSecrets } from '../../components/secrets/useMissingSecrets'
import { useClusters, useMessageFormatter, useRanking } from '../../composables'
import { Button, Notice } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ cause: SystemNotice | undefined }>()
const clusters = useClusters()
const ranking = useRanking()
const formatMessage = useMessageFormatter()
const missing = useMissingSecrets()
const names = computed(() => missing.list.map(({ name }) => name).join(tr`, `))
// A password may also be entered elsewhere, which changes the state of its cluster.
watch(
  [
    () => props.cause?.id,
    () => clusters.own.length,
    () => missing.list.map(({ id }) => ranking.of(id)?.condition).join(),
  ],
  () => missing.load(),
  { immediate: true },
)
const isOpen = ref(false)
async function open(): Promise<void> {
  await missing.load()
  isOpen.value = missing.list.length > 0
}
</script>

<template>
  <Notice v-if="cause || missing.list.length > 0" band :severity="cause?.severity ?? 'warning'">
    {{ cause ? formatMessage(cause.sentence) : tr`Passwords for ${names} are unavailable.` }}
    <template #actions>
      <Button size="s" variant="primary" @press="open">{{ tr`Enter passwords` }}</Button>
    </template>
  </Notice>
  <PasswordsDialog v-if="isOpen" @close="isOpen = false" />
</template>
