<script setup lang="ts">
/** Opens the system's file picker. A browser has none for the console's machine, so it shows nothing. */
import { useI18n } from 'vue-i18n'
import { desktopApi } from '../../bridge'
import { useToasts } from '../../composables'
import { Button } from '../../ui'

const props = defineProps<{ saves?: boolean }>()
const emit = defineEmits<{ choose: [path: string] }>()
const [{ t }, toasts, desktop] = [useI18n(), useToasts(), desktopApi()]
async function browse(): Promise<void> {
  const chosen = await desktop?.choosePath(t('resources.chooseFile'), props.saves ? 'save' : 'open')
  if (chosen?.ok === false) toasts.fail(t('resources.chooseFile'), chosen.error)
  else if (chosen?.value) emit('choose', chosen.value)
}
</script>

<template>
  <Button v-if="desktop" class="browse" @press="browse"><slot>{{ t('resources.browse') }}</slot></Button>
</template>

<style scoped>
.browse {
  flex: none;
}
</style>
