<script setup lang="ts">
/** Edits one entry of any kind. With `preset` it adds one, and `name` names that action. */
import { computed, nextTick, provide, useTemplateRef } from 'vue'
import { stemOf, type Spec } from '#contract/resources'
import { ok } from '#core/base'
import { failureText, useFailureFormatter } from '../../composables'
import { useSiteFailure } from '../../composables/sites/useSiteFailure'
import { Button, FailureNotice, LoadingState, Notice } from '../../ui'
import { findLabel, locale, tr } from '../../ui/i18n'
import { FIELD_HINTS, FIELD_LABELS } from './field-labels'
import FieldGroup from './FieldGroup.vue'
import FormDialog from './FormDialog.vue'
import type { FormField } from './form'
import { FORM } from './layout'
import { useResource, type Consent } from './useResource'

const props = defineProps<{
  kind: string
  id: string
  name: string
  preset?: Spec
  applies?: (key: string) => boolean
}>()
const emit = defineEmits<{ close: []; changed: [] }>()
const describe = props.kind === 'site' ? useSiteFailure() : useFailureFormatter()
const { item, form, failure, mistakes, overridden, maySet, load, save, askForSecrets } = useResource(
  props.kind,
  () => props.id,
  props.applies,
  props.preset,
)

function textOf(section: 'labels' | 'hints', parent: string, key: string): string | undefined {
  const tables = section === 'labels' ? FIELD_LABELS : FIELD_HINTS
  return [parent, props.kind, 'any'].map((scope) => findLabel(tables[scope], key)).find(Boolean)
}
function labelOf({ key }: FormField, parent = ''): string {
  const label = textOf('labels', parent, stemOf(key))
  if (label === undefined || key === stemOf(key)) return label ?? key
  return key.endsWith('File') ? tr`${label} (file)` : tr`${label} (variable)`
}
provide(FORM, { kind: props.kind, maySet, mistakes, textOf, labelOf })

/** The text for a code says too little about a form, so a failure without translations keeps its English too. */
const words = computed(() => {
  if (failure.value === null) return null
  const [described, { message, hint = '', localized }] = [describe(failure.value), failure.value]
  return locale.value === 'en' || localized?.message
    ? described
    : { ...described, detail: failureText({ text: message, hint }) }
})

const [fields, notices] = [useTemplateRef<HTMLElement>('fields'), useTemplateRef<HTMLElement>('notices')]
/** Moves the focus to what needs the user next: a mistake, a notice, or else the first field. */
async function guide(step: unknown): Promise<void> {
  await step
  await nextTick()
  const find = (selector: string) => fields.value?.querySelector<HTMLElement>(selector)
  const next =
    find('[aria-invalid="true"], [data-mistake]') ??
    notices.value ??
    find(':is(input, select, textarea, button):enabled')
  next?.focus()
  next?.scrollIntoView({ block: 'center' })
}
void guide(load())

async function send(consent?: Consent) {
  if (await save(consent)) return ok()
  void guide(null)
  return null
}
</script>

<template>
  <FormDialog
    :width-px="600"
    :title="preset ? name : tr`Edit ${name}`"
    :action="preset ? name : tr`Save`"
    :disabled="!form"
    :send="() => send()"
    @done="emit('changed')"
    @close="emit('close')"
  >
    <Notice
      v-if="item?.unsavedSecrets"
      severity="warning"
      :title="tr`The console has no secret store. After each restart, enter the secrets again.`"
    />
    <div v-if="form" ref="fields">
      <FieldGroup :key="form.id" :fields="form.children" parent="" />
    </div>
    <LoadingState v-else-if="!failure" />
    <template v-if="failure || overridden" #notices="{ run }">
      <div ref="notices" class="notices" tabindex="-1">
        <Notice
          v-if="failure?.code === 'stale'"
          severity="warning"
          :title="tr`This item has changed since you opened it.`"
        >
          {{ tr`Nothing was saved. Your input has been preserved.` }}
          <template #detail><Button size="s" @press="guide(load())">{{ tr`Load the newer version` }}</Button></template>
        </Notice>
        <Notice
          v-else-if="failure?.code === 'secrets-would-move'"
          severity="warning"
          :title="tr`Use the stored secrets for the changed connection?`"
        >
          {{ tr`The secrets will be sent over the new connection. Nothing is saved yet.` }}
          <template #detail>
            <Button size="s" @press="guide(askForSecrets())">{{ tr`Enter them again` }}</Button>
            <Button size="s" @press="run(() => send({ keepSecrets: true }))">{{ tr`Keep them and save` }}</Button>
          </template>
        </Notice>
        <Notice v-else-if="failure?.form?.needsConsent === 'sameCluster'" severity="warning" :title="words?.text">
          {{ tr`The cluster’s history and settings would carry over to the new address.` }}
          <template #detail
            ><Button size="s" @press="run(() => send({ sameCluster: true }))">{{
              tr`Save as the same cluster`
            }}</Button></template
          >
        </Notice>
        <FailureNotice v-else-if="failure" :words="words" />
        <Notice
          v-else-if="overridden"
          :severity="overridden.length > 0 ? 'warning' : 'info'"
          :title="tr`Loaded the latest version and reapplied your changes. Review them, then save.`"
        >
          <template v-if="overridden.length > 0">{{
            tr`Saving will overwrite newer values in these fields: ${overridden.map((each) => labelOf(each)).join(', ')}.`
          }}</template>
        </Notice>
      </div>
    </template>
  </FormDialog>
</template>

<style scoped>
.notices {
  outline: none;
}
.notices button {
  margin: var(--space-2) var(--space-2) 0 0;
}
</style>
