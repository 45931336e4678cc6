<script setup lang="ts">
/** Injects a fault into every side at the current time, and lists the injected faults. */
import { computed } from 'vue'
import FaultTools from '../../components/simulation/FaultTools.vue'
import type { SimulatorFrame } from '../../composables/simulation/messages'
import { formatVirtualTime, faultText } from '../../composables/simulation/event-messages'
import { Button, Notice, Panel } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { formatFigure } from './figure'
import GroupFaultTools from './GroupFaultTools.vue'
import { THEORY_FAULT_LABELS } from './labels'
import { isShardFork, type Fork, type Run } from './useRun'

const props = defineProps<{ run: Run; frames: readonly SimulatorFrame[]; nowMs: number; isOpen: boolean }>()
const emit = defineEmits<{ fork: [fault: Fork]; undo: [] }>()
/** The members that all sides have. */
const ids = computed(() =>
  (props.frames[0]?.nodes ?? [])
    .map(({ id }) => id)
    .filter((id) => props.frames.every(({ nodes }) => nodes.some((node) => node.id === id))),
)
const shards = computed(() => props.run.verdict.trial.sides[0]?.shards)
const describeFault = (fault: Fork): string =>
  isShardFork(fault)
    ? tr`${labelIn(THEORY_FAULT_LABELS, fault.whom.who)} (group ${formatFigure(fault.whom.group)})`
    : faultText(fault)
const faults = computed(() =>
  props.run.forks.map((fault) => `${formatVirtualTime(fault.atMs)} ${describeFault(fault)}`).join(' · '),
)
</script>

<template>
  <Panel v-if="isOpen">
    <GroupFaultTools v-if="shards" :film="shards" :now-ms="nowMs" @inject="emit('fork', $event)" />
    <FaultTools
      v-else
      :ids="ids"
      :now-ms="nowMs"
      :disabled="nowMs >= run.endMs"
      :selected="null"
      :hint="tr`The forked run is identical up to this moment. The checkers then evaluate the new run.`"
      @inject="emit('fork', $event)"
    />
  </Panel>
  <Notice v-if="faults"
    >{{ tr`Forked: ${faults}. A copied link or a saved file contains the run without the fork.`
    }}<template #actions><Button size="s" @press="emit('undo')">{{ tr`Undo the fork` }}</Button></template></Notice
  >
</template>
