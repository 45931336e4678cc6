<script setup lang="ts">
/** Injects a fault at the current time, which forks the run. */
import { computed, ref, watch } from 'vue'
import type { FaultEvent } from '#managed/sim'
import { Field, Select } from '../../ui'
import ForkForm from './ForkForm.vue'
import { faultOf, NEEDS_NODE, FAULT_TOOLS, type FaultTool } from '../../composables/simulation/faults'
import { labelIn, tr } from '../../ui/i18n'
import { SIMULATOR_TOOL_LABELS } from './labels'

const props = defineProps<{
  ids: readonly string[]
  nowMs: number
  disabled: boolean
  selected: string | null
  hint?: string
}>()
const emit = defineEmits<{ inject: [fault: FaultEvent] }>()
const tool = ref<FaultTool>('crash')
const node = ref('n1')
const durationSeconds = ref(5)
const needsNode = computed(() => NEEDS_NODE.has(tool.value))
watch(
  () => props.selected,
  (selected) => {
    if (selected !== null) node.value = selected
  },
)
watch(
  () => props.ids,
  (ids) => {
    if (!ids.includes(node.value)) node.value = ids[0] ?? 'n1'
  },
)
function inject(): void {
  emit(
    'inject',
    faultOf(
      tool.value,
      node.value,
      props.ids.filter((id) => id !== node.value),
      Math.ceil(props.nowMs),
      durationSeconds.value * 1000,
    ),
  )
}
</script>

<template>
  <ForkForm
    v-model="durationSeconds"
    :seconds-max="tool === 'transfer-leadership' ? null : 120"
    :disabled="disabled"
    :hint="
      disabled
        ? tr`The run has ended. Go back to an earlier time to add a fault.`
        : (hint ??
          tr`A new branch starts here, and the old one continues above it. At most four are kept. Draw a line through the diagram to partition it for five seconds.`)
    "
    @inject="inject"
  >
    <Field :label="tr`Fault`"
      ><Select
        v-model="tool"
        :options="FAULT_TOOLS.map((value) => ({ value, text: labelIn(SIMULATOR_TOOL_LABELS, value) }))"
        :disabled="disabled"
    /></Field>
    <Field v-if="needsNode" :label="tr.context('simulator')`Member`"
      ><Select v-model="node" :options="ids.map((value) => ({ value, text: value }))" :disabled="disabled"
    /></Field>
  </ForkForm>
</template>
