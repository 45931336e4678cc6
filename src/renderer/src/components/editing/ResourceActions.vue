<script setup lang="ts">
/** Edit, Disable or Enable, and Remove. Each is refused if the entry has changed since the user saw it. */
import { computed, defineAsyncComponent, ref } from 'vue'
import { Trash2 } from 'lucide-vue-next'
import { CHANGE_TIMEOUT_MS } from '#contract/resources'
import { useConsole, useRequest, useToasts } from '../../composables'
import { Button, ConfirmDialog, IconButton } from '../../ui'
import { findLabel, labelIn, tr } from '../../ui/i18n'
import { RESOURCE_ACTION_LABELS, RESOURCE_DISABLE_TEXTS, resourceTitles } from './labels'
import { LAYOUTS } from './layout'
import { useRevision } from './useRevision'

type Action = 'enable' | 'disable' | 'remove'

const ResourceDialog = defineAsyncComponent(() => import('./ResourceDialog.vue'))
const props = defineProps<{
  kind: string
  entry: { readonly id?: string; readonly name: string; readonly enabled?: boolean }
  /** The list has an editor of its own. */
  hasEditor?: boolean
  /** What removing it does. Without it, the list has a button of its own. */
  removal?: string
  variant?: 'quiet'
}>()
const emit = defineEmits<{ changed: [] }>()
const [toasts, client] = [useToasts(), useConsole()]
const id = computed(() => props.entry.id ?? props.entry.name)
const { revision, refresh } = useRevision(
  props.kind,
  () => id.value,
  () => props.entry,
)
const [isEditing, asked] = [ref(false), ref<'remove' | 'disable' | null>(null)]
const toggle = computed(() => (props.entry.enabled === false ? 'enable' : 'disable'))
const labelOf = (action: Action | 'edit'): string => `${labelIn(RESOURCE_ACTION_LABELS, action)}: ${props.entry.name}`

/** As of the click, since the entry may change behind a confirmation. */
let seen: ReturnType<typeof revision>
const { run, busy } = useRequest(async (_signal, action: Action) => {
  const read = await seen
  if (!read.ok) return read
  const [target, options] = [
    { kind: props.kind, name: id.value, revision: read.value },
    { timeoutMs: CHANGE_TIMEOUT_MS },
  ]
  return action === 'remove'
    ? client.call('resources.remove', target, options)
    : client.call('resources.change', { ...target, spec: { enabled: action === 'enable' } }, options)
})
function onChanged(): void {
  refresh()
  emit('changed')
}
async function apply(action: Action): Promise<void> {
  asked.value = null
  const result = await run(action)
  if (result?.ok === false) toasts.fail(labelOf(action), result.error)
  onChanged()
}
function start(action: Action): void {
  seen = revision()
  if (action === 'remove' || (action === 'disable' && LAYOUTS[props.kind]?.confirmsDisable)) asked.value = action
  else void apply(action)
}
</script>

<template>
  <Button v-if="!hasEditor" size="s" :variant="variant" :aria-label="labelOf('edit')" @press="isEditing = true">{{
    tr`Edit`
  }}</Button>
  <Button
    v-if="!LAYOUTS[kind]?.isAlwaysEnabled"
    size="s"
    :variant="variant"
    :busy="busy"
    :aria-label="labelOf(toggle)"
    @press="start(toggle)"
    >{{ labelIn(RESOURCE_ACTION_LABELS, toggle) }}</Button
  >
  <IconButton v-if="removal" size="s" :label="labelOf('remove')" @press="start('remove')"
    ><Trash2 :size="14" aria-hidden="true"
  /></IconButton>
  <ResourceDialog
    v-if="isEditing"
    :id="id"
    :kind="kind"
    :name="entry.name"
    @changed="onChanged"
    @close="isEditing = false"
  />
  <ConfirmDialog
    v-if="asked"
    open
    :title="labelIn(resourceTitles(entry.name), asked)"
    :description="(asked === 'remove' && removal) || (findLabel(RESOURCE_DISABLE_TEXTS, kind) ?? '')"
    :confirm="labelIn(RESOURCE_ACTION_LABELS, asked)"
    @confirm="apply(asked)"
    @update:open="asked = null"
  />
</template>
