<script setup lang="ts">
/** Sets a rule of the mesh. */
import { computed, reactive, ref } from 'vue'
import { isRuleEnd, type RuleChange } from '#contract/mesh'
import { ROUTE_LIMITS } from '#contract/routes'
import type { MeshRule } from '#core/mesh'
import FormDialog from '#renderer/components/editing/FormDialog.vue'
import { useConsole } from '#renderer/composables'
import { Checkbox, Field, Select, TextInput } from '#renderer/ui'
import { labelIn, tr } from '#renderer/ui/i18n'
import { MESH_ACTION_LABELS, MESH_COLUMN_LABELS } from './labels'

const ENDS = ['from', 'to'] as const

const emit = defineEmits<{ saved: [change: RuleChange]; close: [] }>()
const client = useConsole()
const draft = reactive<MeshRule>({ from: '', to: '', action: 'deny', audit: false })
const rule = computed(() => ({ ...draft, from: draft.from.trim(), to: draft.to.trim() }))
const actions = computed(() =>
  (['deny', 'allow'] as const).map((value) => ({ value, text: labelIn(MESH_ACTION_LABELS, value) })),
)
const wasSubmitted = ref(false)

async function send(signal: AbortSignal) {
  wasSubmitted.value = true
  if (!ENDS.every((end) => isRuleEnd(rule.value[end]))) return null
  const result = await client.call('mesh.setRule', rule.value, { signal, timeoutMs: ROUTE_LIMITS.changeTimeoutMs })
  if (result.ok) emit('saved', result.value)
  return result
}
</script>

<template>
  <FormDialog :title="tr`Add a rule`" :action="tr`Save`" :send="send" @close="emit('close')">
    <Field
      v-for="end of ENDS"
      :key="end"
      :label="labelIn(MESH_COLUMN_LABELS, end)"
      :hint="tr`* stands for every identity.`"
      :error="
        wasSubmitted && !isRuleEnd(rule[end])
          ? tr`Use up to 63 letters, digits or dashes, with no dash at the start or end.`
          : null
      "
      ><TextInput v-model="draft[end]" mono
    /></Field>
    <Field :label="tr`Rule`"><Select v-model="draft.action" :options="actions" /></Field>
    <Checkbox v-model="draft.audit" :label="tr`Audit only: record what the rule would deny, without enforcing it`" />
  </FormDialog>
</template>
