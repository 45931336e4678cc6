<script setup lang="ts">
/** Edit, and Disable or Enable, for an entry that the user may change. */
import { computed, defineAsyncComponent, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useToasts } from '../../composables'
import { Button, ConfirmDialog } from '../../ui'
import { LAYOUTS } from './layout'
import { useResource } from './useResource'

const ResourceDialog = defineAsyncComponent(() => import('./ResourceDialog.vue'))
const props = defineProps<{
  kind: string
  entry: { readonly id?: string; readonly name: string; readonly enabled?: boolean }
  /** The list has an editor of its own. */
  hasEditor?: boolean
  variant?: 'quiet'
}>()
const emit = defineEmits<{ changed: [] }>()
const [{ t }, toasts] = [useI18n(), useToasts()]
const id = computed(() => props.entry.id ?? props.entry.name)
const { busy, setEnabled } = useResource(props.kind, () => id.value)
const [isEditing, isAsking] = [ref(false), ref(false)]
const isEnabled = computed(() => props.entry.enabled !== false)
const verb = computed(() => t(isEnabled.value ? 'resources.disable' : 'resources.enable'))

async function apply(enabled: boolean): Promise<void> {
  isAsking.value = false
  const result = await setEnabled(enabled)
  if (result?.ok === false) toasts.fail(`${verb.value}: ${props.entry.name}`, result.error)
  emit('changed')
}
function toggle(): void {
  if (isEnabled.value && LAYOUTS[props.kind]?.confirmsDisable) isAsking.value = true
  else void apply(!isEnabled.value)
}
</script>

<template>
  <Button
    v-if="!hasEditor"
    size="s"
    :variant="variant"
    :aria-label="`${t('resources.edit')}: ${entry.name}`"
    @press="isEditing = true"
    >{{ t('resources.edit') }}</Button
  >
  <Button size="s" :variant="variant" :busy="busy" :aria-label="`${verb}: ${entry.name}`" @press="toggle">{{
    verb
  }}</Button>
  <ResourceDialog
    v-if="isEditing"
    :id="id"
    :kind="kind"
    :name="entry.name"
    @changed="emit('changed')"
    @close="isEditing = false"
  />
  <ConfirmDialog
    v-if="isAsking"
    v-model:open="isAsking"
    :title="t('resources.disableTitle', { name: entry.name })"
    :description="t(`resources.disableText.${kind}`)"
    :confirm="t('resources.disable')"
    @confirm="apply(false)"
  />
</template>
