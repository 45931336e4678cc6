<script setup lang="ts">
/** Injects a fault into every side at the current time, and lists the injected faults. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import FaultTools from '../../components/simulation/FaultTools.vue'
import type { SimulatorFrame } from '../../composables/simulation/messages'
import { formatVirtualTime, faultPhrase, translatePhrase } from '../../composables/simulation/event-messages'
import { Button, Notice, Panel } from '../../ui'
import GroupFaultTools from './GroupFaultTools.vue'
import { isShardFork, type Fork, type Run } from './useRun'
import { useTheoryMessages } from './useTheoryMessages'

const props = defineProps<{ run: Run; frames: readonly SimulatorFrame[]; nowMs: number; isOpen: boolean }>()
const emit = defineEmits<{ fork: [fault: Fork]; undo: [] }>()
const { t } = useI18n()
const { localize } = useTheoryMessages()
/** The members that all sides have. */
const ids = computed(() =>
  (props.frames[0]?.nodes ?? [])
    .map(({ id }) => id)
    .filter((id) => props.frames.every(({ nodes }) => nodes.some((node) => node.id === id))),
)
const shards = computed(() => props.run.verdict.trial.sides[0]?.shards)
const describeFault = (fault: Fork): string =>
  isShardFork(fault)
    ? localize('inGroup', { fault: localize(`${fault.whom.who}Fault`), n: fault.whom.group })
    : translatePhrase(faultPhrase(fault), t)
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
      :hint="localize('forkHint')"
      @inject="emit('fork', $event)"
    />
  </Panel>
  <Notice v-if="faults"
    >{{ localize('forked', { faults })
    }}<template #actions><Button size="s" @press="emit('undo')">{{ localize('unfork') }}</Button></template></Notice
  >
</template>
