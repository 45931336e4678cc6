<script setup lang="ts">
/** The sides of a run, next to each other. */
import { computed } from 'vue'
import type { SimulatorFrame } from '../../composables/simulation/messages'
import type { PictureProps } from './pictures/props'
import SidePanel from './SidePanel.vue'
import type { Run } from './useRun'

const props = defineProps<{
  run: Pick<Run, 'scenario' | 'settings' | 'verdict' | 'recordings' | 'endMs'>
  frames: readonly SimulatorFrame[]
  nowMs: number
  isVeiled: boolean
}>()
const emit = defineEmits<{ seek: [atMs: number] }>()
const findings = computed(() => Map.groupBy(props.run.verdict.trial.findings, ({ side }) => side))
const sides = computed(() => {
  const { scenario, settings, verdict, recordings, endMs } = props.run
  return verdict.trial.sides.map((side, at): PictureProps => {
    const [recording, frame] = [recordings[at], props.frames[at]]
    return {
      scenario,
      settings,
      side,
      findings: findings.value.get(at) ?? [],
      nowMs: endMs > 0 || props.isVeiled ? props.nowMs : Infinity,
      replay: recording && frame ? { ...recording, frame } : null,
    }
  })
})
</script>

<template>
  <div class="sides">
    <SidePanel
      v-for="(shown, at) of sides"
      :key="`${run.scenario.id} ${at}`"
      :shown="shown"
      :is-veiled="isVeiled"
      :seed="run.verdict.trial.seed"
      :is-alone="sides.length === 1"
      @seek="emit('seek', $event)"
    />
  </div>
</template>

<style scoped>
.sides {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(280px, 1fr));
  gap: var(--space-3);
  min-height: 100%;
}
</style>
