<script setup lang="ts">
/** What a step runs. The engine's and the user's commands always show. */
import { computed } from 'vue'
import { commandsOf, type PlanStep } from '#contract/plans'
import { tr } from '../../ui/i18n'
import CommandText from './CommandText.vue'
import ScriptText from './ScriptText.vue'

const props = defineProps<{
  step: Pick<PlanStep, 'command' | 'userCommands' | 'host'>
  member?: string
  canCopy?: boolean
}>()
const commands = computed(() => commandsOf(props.step))
</script>

<template>
  <CommandText v-if="commands.shown" :command="commands.shown" :host="step.host" :member="member" :can-copy="canCopy" />
  <ScriptText
    v-if="commands.script"
    :label="step.host ? tr`Quorate’s script on ${step.host}` : tr`Quorate’s script`"
    :script="commands.script"
  />
</template>
