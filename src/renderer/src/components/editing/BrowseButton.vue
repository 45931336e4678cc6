<script setup lang="ts">
/** Opens the system's file picker. A browser has none for the console's machine, so it shows nothing. */
import { desktopApi } from '../../bridge'
import { useToasts } from '../../composables'
import { Button } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ saves?: boolean }>()
const emit = defineEmits<{ choose: [path: string] }>()
const [toasts, desktop] = [useToasts(), desktopApi()]
async function browse(): Promise<void> {
  const chosen = await desktop?.choosePath(tr`Choose a file`, props.saves ? 'save' : 'open')
  if (chosen?.ok === false) toasts.fail(tr`Choose a file`, chosen.error)
  else if (chosen?.value) emit('choose', chosen.value)
}
</script>

<template>
  <Button v-if="desktop" class="browse" @press="browse"><slot>{{ tr`Browse…` }}</slot></Button>
</template>

<style scoped>
.browse {
  flex: none;
}
</style>
