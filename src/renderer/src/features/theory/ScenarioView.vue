<script setup lang="ts">
/** One scenario: the explanation on the left, the run in the middle, and the verdict below. */
import { computed, nextTick, ref, useTemplateRef, watch } from 'vue'
import { Cpu, Dices, GitFork } from 'lucide-vue-next'
import type { Half, Scenario, Settings, SharedScenario } from '#managed/theory'
import { canRunOnProcesses, needsProcesses } from '#managed/theory/processes/procedure'
import { normaliseSettings, settingsOf } from '#managed/theory/settings'
import { useKeys } from '../../composables'
import PlaybackControls from '../../components/simulation/PlaybackControls.vue'
import { Button, LoadingState, Notice } from '../../ui'
import { tr, translate } from '../../ui/i18n'
import Assumptions from './Assumptions.vue'
import Explanation from './Explanation.vue'
import ForkTools from './ForkTools.vue'
import Guess from './Guess.vue'
import { variantOf, isSearch, verdictTimeOf } from './model'
import ProcessRun from './ProcessRun.vue'
import SearchPanel from './SearchPanel.vue'
import RunSides from './RunSides.vue'
import { usePlayback } from './usePlayback'
import type { Slide } from './usePresentation'
import { useResults } from './useResults'
import { useRun, type Fork } from './useRun'
import VerdictPanel from './VerdictPanel.vue'

const props = defineProps<{ scenario: Scenario; shared: SharedScenario; isFresh: boolean; slide: Slide | null }>()
const emit = defineEmits<{ change: [shared: SharedScenario] }>()
/** Random seeds are short enough to be read aloud. */
const RANDOM_SEED_MAX = 99_999
const store = useResults()
const isResultHidden = ref(false)
const guessed = ref<number | null>(null)
const isForking = ref(false)
/** A slide has room for either the verdict or the search. */
const showsSearch = ref(false)
const wantsProcesses = ref(false)
const isReal = computed(() => wantsProcesses.value || needsProcesses(props.scenario))
const canBeReal = computed(() => canRunOnProcesses(props.scenario, props.shared.settings))
const search = useTemplateRef<{ start: () => Promise<void> }>('search')
const runner = useRun(() => isResultHidden.value)
const { progress, failure, frames, nowMs } = runner
const run = computed(() => (runner.run.value?.scenario === props.scenario ? runner.run.value : null))
const { track, speed, isPlaying, ...playback } = usePlayback(runner)
const half = computed(() => variantOf(props.scenario, props.shared.settings))

function requestRun(): void {
  playback.pause()
  if (!needsProcesses(props.scenario))
    runner.ask(props.scenario, {
      half: half.value ?? 'holds',
      seed: props.shared.seed,
      settings: props.shared.settings,
    })
}
function change(given: Settings, seed = props.shared.seed): void {
  const { settings } = normaliseSettings(props.scenario, given)
  emit('change', { id: props.scenario.id, half: variantOf(props.scenario, settings) ?? 'holds', seed, settings })
}
function show(wanted: Half): void {
  showsSearch.value = wanted === 'breaks' && isSearch(props.scenario)
  if (showsSearch.value) void nextTick(() => search.value?.start())
  else change(settingsOf(props.scenario, wanted))
}
const toggleVariant = (): void => show(half.value === 'holds' ? 'breaks' : 'holds')
const anotherSeed = (): void =>
  change(
    props.shared.settings,
    1 + ((props.shared.seed + Math.floor(Math.random() * (RANDOM_SEED_MAX - 1))) % RANDOM_SEED_MAX),
  )
function revealing<Values extends unknown[]>(act: (...values: Values) => void): (...values: Values) => void {
  return (...values) => {
    isResultHidden.value = false
    act(...values)
  }
}
const [play, step, seek] = [revealing(() => playback.play()), revealing(playback.step), revealing(playback.seek)]
const answer = revealing((option: number | null) => {
  guessed.value = option
  if (isReal.value) return
  if (option !== null) playback.play(0)
  else if (run.value) playback.seek(verdictTimeOf(run.value.verdict) ?? run.value.endMs)
})
const fork = revealing((fault: Fork) => {
  isForking.value = false
  playback.pause()
  if (run.value) runner.fork(run.value, fault)
})
const switchToProcesses = revealing(() => {
  playback.pause()
  wantsProcesses.value = canBeReal.value
})
const offeredKeys = computed(() =>
  [
    ...(isReal.value ? [] : [tr`Space plays · N steps · S another seed`]),
    ...(isReal.value || canBeReal.value ? [tr`R real processes`] : []),
  ].join(' · '),
)
const guessText = computed(() => {
  const { options, answer: right } = props.scenario.guess
  const [guess, truth] = [options[guessed.value ?? -1], options[right]]
  return guess && truth
    ? guess === truth
      ? tr`You guessed right: ${translate(truth)}`
      : tr`You guessed “${translate(guess)}”. The answer: ${translate(truth)}`
    : null
})

watch(
  () => props.shared,
  ({ id, half: linked }) => {
    isResultHidden.value = props.isFresh && (props.slide !== null || !store.seen.has(id))
    guessed.value = null
    wantsProcesses.value = false
    isForking.value = false
    showsSearch.value = false
    requestRun()
    if (linked === 'breaks' && isSearch(props.scenario)) show('breaks')
  },
  { immediate: true },
)
watch(
  () => props.slide,
  (slide) => {
    if (slide?.kind === 'holds' || slide?.kind === 'breaks') revealing(show)(slide.kind)
  },
)
watch([run, isResultHidden], () => {
  if (!run.value || isResultHidden.value) return
  const { scenario, settings, verdict, forks } = run.value
  const ran = variantOf(scenario, settings)
  store.seen.add(scenario.id)
  if (ran && forks.length === 0) store.note(scenario.id, ran, verdict)
})
useKeys(
  () => tr`Theory`,
  () => [{ keys: 'B', text: tr`Break it, or restore the assumptions`, run: revealing(toggleVariant) }],
)
useKeys(
  () => tr`Theory`,
  () =>
    isReal.value
      ? []
      : [
          { keys: 'Space', text: tr`Play or pause`, run: () => (isPlaying.value ? playback.pause() : play()) },
          ...(props.slide
            ? []
            : [{ keys: 'ArrowRight', shown: 'ArrowLeft ArrowRight', text: tr`Step back or forward`, run: step }]),
          { keys: 'S', text: tr`Another seed`, run: anotherSeed },
          ...(canBeReal.value ? [{ keys: 'R', text: tr`Run it on real processes`, run: switchToProcesses }] : []),
        ],
)
useKeys('', () =>
  isReal.value
    ? []
    : [
        ...(props.slide ? [] : [{ keys: 'ArrowLeft', text: '', run: playback.stepBack }]),
        { keys: 'N', text: '', run: step },
        { keys: 'Home', text: '', run: () => seek(0) },
        { keys: 'End', text: '', run: () => seek(Infinity) },
      ],
)
</script>

<template>
  <div class="scenario" :class="{ slide }">
    <div class="left">
      <Explanation class="text" :scenario="scenario" :slide="slide" />
      <Assumptions :scenario="scenario" :settings="shared.settings" @change="change" @turn="toggleVariant" />
      <small v-if="slide">{{ tr`← → slides · ${offeredKeys} · Tab assumptions · Esc ends` }}</small>
    </div>
    <div v-if="isReal" class="right">
      <ProcessRun
        :key="scenario.id"
        class="real"
        :scenario="scenario"
        :shared="shared"
        :was-asked="wantsProcesses"
        @begin="isResultHidden = false"
        @leave="wantsProcesses = false"
      >
        <p v-if="guessText" class="guessed">{{ guessText }}</p>
      </ProcessRun>
      <Guess
        v-if="isResultHidden && slide?.kind !== 'text'"
        :guess="scenario.guess"
        :has-verdict="false"
        @answer="answer"
      />
    </div>
    <div v-else class="right">
      <div class="tools">
        <PlaybackControls
          v-if="run && run.endMs > 0"
          v-model:speed="speed"
          class="transport"
          :frame="track"
          :is-playing="isPlaying"
          :speeds="[0.05, 0.2, 1]"
          @play="play"
          @pause="playback.pause"
          @step="step"
          @seek="seek"
        />
        <div class="more">
          <Button size="s" @press="anotherSeed"
            ><template #icon><Dices :size="14" aria-hidden="true" /></template>{{ tr`Another seed` }}</Button
          >
          <Button
            v-if="run?.endMs"
            size="s"
            :aria-expanded="isForking"
            @press="
              playback.pause();
              isForking = !isForking
            "
            ><template #icon><GitFork :size="14" aria-hidden="true" /></template>{{ tr`Fork` }}</Button
          >
          <Button
            v-if="scenario.real"
            size="s"
            :disabled="!canBeReal"
            :title="
              canBeReal
                ? tr`A cluster will be started in a temporary directory on this machine, and removed afterwards.`
                : tr`With these assumptions, the scenario can only run in the simulator.`
            "
            @press="switchToProcesses"
            ><template #icon><Cpu :size="14" aria-hidden="true" /></template>{{ tr`On real processes` }}</Button
          >
        </div>
      </div>
      <ForkTools
        v-if="run"
        :run="run"
        :frames="frames"
        :now-ms="nowMs"
        :is-open="isForking"
        @fork="fork"
        @undo="requestRun"
      />
      <div class="stage">
        <RunSides v-if="run" :run="run" :frames="frames" :now-ms="nowMs" :is-veiled="isResultHidden" @seek="seek" />
        <LoadingState v-else-if="failure === null" :rows="5" :text="tr`Running…`" />
      </div>
      <Notice v-if="failure !== null" severity="critical">{{ tr`The run failed: ${failure}` }}</Notice>
      <Guess
        v-else-if="isResultHidden && slide?.kind !== 'text'"
        :guess="scenario.guess"
        has-verdict
        @answer="answer"
      />
      <div v-else-if="!isResultHidden" class="below">
        <VerdictPanel
          v-show="!slide || !showsSearch"
          :verdict="run?.verdict ?? null"
          :progress="progress"
          :can-seek="Boolean(run?.endMs)"
          @seek="seek"
          ><p v-if="guessText" class="guessed">{{ guessText }}</p></VerdictPanel
        >
        <SearchPanel
          v-if="isSearch(scenario)"
          v-show="!slide || showsSearch"
          ref="search"
          :key="scenario.id"
          class="search"
          :scenario="scenario"
          :seed="shared.seed"
        />
      </div>
    </div>
  </div>
</template>

<style scoped>
.scenario {
  display: grid;
  flex: 1;
  grid-template: minmax(0, 1fr) / clamp(264px, 24vw, 440px) minmax(0, 1fr);
  gap: var(--space-4);
  min-height: 0;
  padding: var(--space-3) var(--space-4);
}
.scenario.slide {
  grid-template-columns: 30vw minmax(0, 1fr);
}
.left,
.right {
  display: flex;
  flex-direction: column;
  gap: var(--space-2);
  min-height: 0;
  overflow-y: auto;
}
.right > * {
  flex: none;
}
.text {
  flex: 1;
  min-height: 160px;
}
.tools {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-1) var(--space-3);
  min-height: 34px;
  padding: 2px;
}
.transport {
  flex: 1 1 600px;
}
.transport :deep(.track) {
  flex-basis: 90px;
  min-width: 90px;
}
.more {
  display: flex;
  align-items: center;
  gap: var(--space-2);
  margin-left: auto;
}
.right > .stage {
  position: relative;
  flex: 1;
  min-height: 200px;
  overflow-y: auto;
}
.right > .real {
  flex: 1;
  min-height: 0;
}
.below {
  display: flex;
  gap: var(--space-3);
  max-height: 38%;
}
.below > :first-child {
  flex: 1;
}
.search {
  flex: 0 0 28%;
}
.slide .search {
  flex-grow: 1;
}
/* On a small projector, the cluster summary yields its space to the requests. */
@media (max-height: 800px) {
  .slide :deep(.run-drawing) {
    min-height: 200px;
  }
  .slide :deep(.run-drawing > .state) {
    display: none;
  }
}
.guessed {
  margin-left: 26px;
  color: var(--text-2);
}
</style>
