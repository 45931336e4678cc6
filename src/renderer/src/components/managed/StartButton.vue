<script setup lang="ts">
/** Starts a stopped managed cluster. Without `clusterId`, it creates the sandbox first. */
import { ref } from 'vue'
import { Play } from 'lucide-vue-next'
import { ok } from '#core/base'
import { useAccess, useConsole, useTime, useToasts } from '../../composables'
import { Button } from '../../ui'
import { tr } from '../../ui/i18n'

const props = withDefaults(defineProps<{ clusterId: string | null; size?: 's' | 'm' }>(), { size: 's' })
const [access, client, time, toasts] = [useAccess(), useConsole(), useTime(), useToasts()]
const isBusy = ref(false)

async function start(): Promise<void> {
  isBusy.value = true
  time.goLive()
  const found = props.clusterId ? ok({ id: props.clusterId }) : await client.call('sandbox.ensure', {})
  const result = found.ok ? await client.call('sandbox.start', { clusterId: found.value.id }) : found
  isBusy.value = false
  if (!result.ok) toasts.fail(tr`Could not start the cluster`, result.error)
}
</script>

<template>
  <Button
    v-if="clusterId ? access.can('operate', clusterId) : access.canAll('admin')"
    variant="primary"
    :size="size"
    :busy="isBusy"
    @press="start"
  >
    <template #icon><Play :size="13" aria-hidden="true" /></template>
    <slot>{{ tr`Start` }}</slot>
  </Button>
</template>
