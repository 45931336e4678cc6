<script setup lang="ts">
/** Sets a rule of the mesh. */
import { computed, reactive, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { isRuleEnd, type RuleChange } from '#contract/mesh'
import { ROUTE_LIMITS } from '#contract/routes'
import type { MeshRule } from '#core/mesh'
import { useConsole, useFailureFormatter, useRequest } from '#renderer/composables'
import { Button, Checkbox, FailureNotice, Field, Select, TextInput } from '#renderer/ui'

const ENDS = ['from', 'to'] as const

const emit = defineEmits<{ saved: [change: RuleChange]; cancel: [] }>()
const { t } = useI18n()
const [client, describe] = [useConsole(), useFailureFormatter()]
const draft = reactive<MeshRule>({ from: '', to: '', action: 'deny', audit: false })
const rule = computed(() => ({ ...draft, from: draft.from.trim(), to: draft.to.trim() }))
const actions = computed(() =>
  (['deny', 'allow'] as const).map((value) => ({ value, text: t(`mesh.actions.${value}`) })),
)
const wasSubmitted = ref(false)

const { run, busy, failure } = useRequest((signal) =>
  client.call('mesh.setRule', rule.value, { signal, timeoutMs: ROUTE_LIMITS.changeTimeoutMs }),
)
async function submit(): Promise<void> {
  wasSubmitted.value = true
  const result = !busy.value && ENDS.every((end) => isRuleEnd(rule.value[end])) ? await run() : null
  if (result?.ok) emit('saved', result.value)
}
</script>

<template>
  <form @submit.prevent="submit">
    <Field
      v-for="end of ENDS"
      :key="end"
      :label="t(`mesh.columns.${end}`)"
      :hint="t('mesh.anyHint')"
      :error="wasSubmitted && !isRuleEnd(rule[end]) ? t('mesh.nameRule') : null"
      ><TextInput v-model="draft[end]" mono
    /></Field>
    <Field :label="t('mesh.columns.action')"><Select v-model="draft.action" :options="actions" /></Field>
    <Checkbox v-model="draft.audit" :label="t('mesh.auditLabel')" />
    <FailureNotice v-if="failure" :words="describe(failure)" />
    <div class="buttons">
      <Button variant="quiet" @press="emit('cancel')">{{ t('mesh.cancel') }}</Button>
      <Button type="submit" variant="primary" :busy="busy">{{ t('mesh.save') }}</Button>
    </div>
  </form>
</template>

<style scoped>
form {
  display: flex;
  flex-direction: column;
  gap: var(--space-3);
}
.buttons {
  display: flex;
  justify-content: flex-end;
  gap: var(--space-2);
}
</style>
