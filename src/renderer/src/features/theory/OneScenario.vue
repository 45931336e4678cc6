<script setup lang="ts">
/** One scenario: read on the left, watch in the middle, the verdict below. */
import { computed, nextTick, ref, useTemplateRef, watch } from 'vue'
import { Cpu, Dices, GitFork } from 'lucide-vue-next'
import type { Half, Scenario, Settings, Shared } from '../../../../theory'
import { canRunOnProcesses, needsProcesses } from '../../../../theory/processes/offer'
import { sensible, settingsOf } from '../../../../theory/settings'
import { useKeys } from '../../composables'
import Transport from '../../composables/simulation/Transport.vue'
import { Button, LoadingState, Notice } from '../../ui'
import Assumptions from './Assumptions.vue'
import Explanation from './Explanation.vue'
import ForkTools from './ForkTools.vue'
import Guess from './Guess.vue'
import { halfOf, isSearch, momentOf } from './model'
import OnProcesses from './OnProcesses.vue'
import SearchPanel from './SearchPanel.vue'
import Stage from './Stage.vue'
import { useFilm } from './useFilm'
import type { Slide } from './usePresentation'
import { useResults } from './useResults'
import { useRun, type Fork } from './useRun'
import VerdictPanel from './VerdictPanel.vue'
import { useWords } from './words'

const props = defineProps<{ scenario: Scenario; shared: Shared; isFresh: boolean; slide: Slide | null }>()
const emit = defineEmits<{ change: [shared: Shared] }>()
const { say } = useWords()
/** Seeds that a reader draws are short enough to be read out. */
const DRAWN_SEED_MAX = 99_999
const store = useResults()
const isVeiled = ref(false)
const guessed = ref<number | null>(null)
const isForking = ref(false)
/** A slide has room for the verdict or for the search. */
const showsSearch = ref(false)
const wantsProcesses = ref(false)
const isReal = computed(() => wantsProcesses.value || needsProcesses(props.scenario))
const canBeReal = computed(() => canRunOnProcesses(props.scenario, props.shared.settings))
const search = useTemplateRef<{ start: () => Promise<void> }>('search')
const made = useRun(() => isVeiled.value)
const { progress, failure, frames, nowMs } = made
const run = computed(() => (made.run.value?.scenario === props.scenario ? made.run.value : null))
const { track, speed, isPlaying, ...film } = useFilm(made)
const half = computed(() => halfOf(props.scenario, props.shared.settings))

function ask(): void {
  film.pause()
  if (!needsProcesses(props.scenario))
    made.ask(props.scenario, { half: half.value ?? 'holds', seed: props.shared.seed, settings: props.shared.settings })
}
function change(given: Settings, seed = props.shared.seed): void {
  const { settings } = sensible(props.scenario, given)
  emit('change', { id: props.scenario.id, half: halfOf(props.scenario, settings) ?? 'holds', seed, settings })
}
function show(wanted: Half): void {
  showsSearch.value = wanted === 'breaks' && isSearch(props.scenario)
  if (showsSearch.value) void nextTick(() => search.value?.start())
  else change(settingsOf(props.scenario, wanted))
}
const turn = (): void => show(half.value === 'holds' ? 'breaks' : 'holds')
const anotherSeed = (): void =>
  change(
    props.shared.settings,
    1 + ((props.shared.seed + Math.floor(Math.random() * (DRAWN_SEED_MAX - 1))) % DRAWN_SEED_MAX),
  )
function unveiled<Values extends unknown[]>(act: (...values: Values) => void): (...values: Values) => void {
  return (...values) => {
    isVeiled.value = false
    act(...values)
  }
}
const [play, step, seek] = [unveiled(() => film.play()), unveiled(film.step), unveiled(film.seek)]
const answer = unveiled((option: number | null) => {
  guessed.value = option
  if (isReal.value) return
  if (option !== null) film.play(0)
  else if (run.value) film.seek(momentOf(run.value.verdict) ?? run.value.endMs)
})
const fork = unveiled((fault: Fork) => {
  isForking.value = false
  film.pause()
  if (run.value) made.fork(run.value, fault)
})
const goReal = unveiled(() => {
  film.pause()
  wantsProcesses.value = canBeReal.value
})
const offeredKeys = computed(() =>
  [...(isReal.value ? [] : [say('filmKeys')]), ...(isReal.value || canBeReal.value ? [say('realKey')] : [])].join(
    ' · ',
  ),
)
const guessText = computed(() => {
  const { options, answer: right } = props.scenario.guess
  const [guess, truth] = [options[guessed.value ?? -1], options[right]]
  return guess && truth
    ? say(guess === truth ? 'guessedRight' : 'guessedWrong', { guess: say(guess), answer: say(truth) })
    : null
})

watch(
  () => props.shared,
  ({ id, half: linked }) => {
    isVeiled.value = props.isFresh && (props.slide !== null || !store.seen.has(id))
    guessed.value = null
    wantsProcesses.value = false
    isForking.value = false
    showsSearch.value = false
    ask()
    if (linked === 'breaks' && isSearch(props.scenario)) show('breaks')
  },
  { immediate: true },
)
watch(
  () => props.slide,
  (slide) => {
    if (slide?.kind === 'holds' || slide?.kind === 'breaks') unveiled(show)(slide.kind)
  },
)
watch([run, isVeiled], () => {
  if (!run.value || isVeiled.value) return
  const { scenario, settings, verdict, forks } = run.value
  const ran = halfOf(scenario, settings)
  store.seen.add(scenario.id)
  if (ran && forks.length === 0) store.note(scenario.id, ran, verdict)
})
useKeys(
  () => say('title'),
  () => [{ keys: 'B', text: say('otherHalf'), run: unveiled(turn) }],
)
useKeys(
  () => say('title'),
  () =>
    isReal.value
      ? []
      : [
          { keys: 'Space', text: say('play'), run: () => (isPlaying.value ? film.pause() : play()) },
          ...(props.slide ? [] : [{ keys: 'ArrowRight', shown: 'ArrowLeft ArrowRight', text: say('step'), run: step }]),
          { keys: 'S', text: say('anotherSeed'), run: anotherSeed },
          ...(canBeReal.value ? [{ keys: 'R', text: say('runOnReal'), run: goReal }] : []),
        ],
)
useKeys('', () =>
  isReal.value
    ? []
    : [
        ...(props.slide ? [] : [{ keys: 'ArrowLeft', text: '', run: film.stepBack }]),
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
      <Assumptions :scenario="scenario" :settings="shared.settings" @change="change" @turn="turn" />
      <small v-if="slide">{{ say('slideKeys', { keys: offeredKeys }) }}</small>
    </div>
    <div v-if="isReal" class="right">
      <OnProcesses
        :key="scenario.id"
        class="real"
        :scenario="scenario"
        :shared="shared"
        :was-asked="wantsProcesses"
        @begin="isVeiled = false"
        @leave="wantsProcesses = false"
      >
        <p v-if="guessText" class="guessed">{{ guessText }}</p>
      </OnProcesses>
      <Guess v-if="isVeiled && slide?.kind !== 'text'" :guess="scenario.guess" :has-verdict="false" @answer="answer" />
    </div>
    <div v-else class="right">
      <div class="tools">
        <Transport
          v-if="run && run.endMs > 0"
          v-model:speed="speed"
          class="transport"
          :frame="track"
          :is-playing="isPlaying"
          :speeds="[0.05, 0.2, 1]"
          @play="play"
          @pause="film.pause"
          @step="step"
          @seek="seek"
        />
        <div class="more">
          <Button size="s" @press="anotherSeed"
            ><template #icon><Dices :size="14" aria-hidden="true" /></template>{{ say('anotherSeed') }}</Button
          >
          <Button
            v-if="run?.endMs"
            size="s"
            :aria-expanded="isForking"
            @press="
              film.pause();
              isForking = !isForking
            "
            ><template #icon><GitFork :size="14" aria-hidden="true" /></template>{{ say('fork') }}</Button
          >
          <Button
            v-if="scenario.real"
            size="s"
            :disabled="!canBeReal"
            :title="say(canBeReal ? 'realHint' : 'notOnReal')"
            @press="goReal"
            ><template #icon><Cpu :size="14" aria-hidden="true" /></template>{{ say('onReal') }}</Button
          >
        </div>
      </div>
      <ForkTools v-if="run" :run="run" :frames="frames" :now-ms="nowMs" :is-open="isForking" @fork="fork" @undo="ask" />
      <div class="stage">
        <Stage v-if="run" :run="run" :frames="frames" :now-ms="nowMs" :is-veiled="isVeiled" @seek="seek" />
        <LoadingState v-else-if="failure === null" :rows="5" :text="say('working')" />
      </div>
      <Notice v-if="failure !== null" severity="critical">{{ say('broke', { message: failure }) }}</Notice>
      <Guess v-else-if="isVeiled && slide?.kind !== 'text'" :guess="scenario.guess" has-verdict @answer="answer" />
      <div v-else-if="!isVeiled" class="below">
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
/* On a small projector, the sentence on the cluster's state gives its room to the requests. */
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
