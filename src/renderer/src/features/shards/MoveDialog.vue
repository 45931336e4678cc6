<script setup lang="ts">
/** Prompts for the slots to move and their target group. */
import { computed, ref } from 'vue'
import type { ShardChange } from '#contract/shards'
import { parseSlots, rangesOf } from '#core/observation/slots'
import FormDialog from '../../components/editing/FormDialog.vue'
import { Field, Select, TextInput } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ groups: readonly number[]; firstSlots: string; firstTarget: number }>()
const emit = defineEmits<{ plan: [change: ShardChange]; close: [] }>()
const [slots, to, wasSubmitted] = [ref(props.firstSlots), ref(props.firstTarget), ref(false)]
const parsed = computed(() => parseSlots(slots.value.trim()))
const chosen = computed(() => (parsed.value.ok ? parsed.value.value : []))

/** The page makes the plan, and closes the dialog. */
function submit(): null {
  wasSubmitted.value = true
  if (chosen.value.length > 0) emit('plan', { kind: 'move', slots: rangesOf(chosen.value), to: to.value })
  return null
}
</script>

<template>
  <FormDialog :title="tr`Move slots`" :action="tr`Show the plan`" :send="submit" @close="emit('close')">
    <Field
      :label="tr`Slots`"
      :hint="tr`Slots range from 0 to 1023. Example: 0-41,300.`"
      :error="wasSubmitted && chosen.length === 0 ? tr`Invalid slot range.` : null"
      ><TextInput v-model="slots" mono :maxlength="4096"
    /></Field>
    <Field :label="tr.context('shards')`To`"
      ><Select v-model="to" :options="groups.map((group) => ({ value: group, text: tr`Group ${group}` }))"
    /></Field>
  </FormDialog>
</template>
