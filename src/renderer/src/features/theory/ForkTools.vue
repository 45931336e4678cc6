<script setup lang="ts">
/** Adds a fault to every side at the shown moment, and says which ones were added. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import FaultTools from '../../composables/simulation/FaultTools.vue'
import type { SimulatorFrame } from '../../composables/simulation/messages'
import { clockOf, faultPhrase, inWords } from '../../composables/simulation/phrases'
import { Button, Notice, Panel } from '../../ui'
import GroupFaultTools from './GroupFaultTools.vue'
import { isOfShards, type Fork, type Run } from './useRun'
import { useWords } from './words'

const props = defineProps<{ run: Run; frames: readonly SimulatorFrame[]; nowMs: number; isOpen: boolean }>()
const emit = defineEmits<{ fork: [fault: Fork]; undo: [] }>()
const { t } = useI18n()
const { say } = useWords()
/** The members that all sides have. */
const ids = computed(() =>
  (props.frames[0]?.nodes ?? [])
    .map(({ id }) => id)
    .filter((id) => props.frames.every(({ nodes }) => nodes.some((node) => node.id === id))),
)
const shards = computed(() => props.run.verdict.trial.sides[0]?.shards)
const wordsOf = (fault: Fork): string =>
  isOfShards(fault)
    ? say('inGroup', { fault: say(`${fault.whom.who}Fault`), n: fault.whom.group })
    : inWords(faultPhrase(fault), t)
const faults = computed(() => props.run.forks.map((fault) => `${clockOf(fault.atMs)} ${wordsOf(fault)}`).join(' · '))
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
      :hint="say('forkHint')"
      @inject="emit('fork', $event)"
    />
  </Panel>
  <Notice v-if="faults"
    >{{ say('forked', { faults })
    }}<template #actions><Button size="s" @press="emit('undo')">{{ say('unfork') }}</Button></template></Notice
  >
</template>
