/** The simulation on the page. A store, so that a run is still there when one comes back to it. */
import { defineStore } from 'pinia'
import { computed, onScopeDispose, ref, shallowRef } from 'vue'
import type { FaultEvent, SimulationPlan } from '../../../../sim'
import { FIRST_CHOICES, planOf, type Choices } from '../../composables/simulation/choices'
import { SimulatorLink } from '../../composables/simulation/link'
import {
  ORIGIN_MS as originMs,
  type Branch,
  type FromSimulator,
  type ShortestRun,
  type SimulatorFrame,
  type ToSimulator,
} from '../../composables/simulation/messages'
import { usePlayer } from '../../composables/simulation/player'

/** Where the run came from: its choices alone, or more. */
export interface Origin {
  /** An assumption is broken on purpose. */
  readonly isBeyond: boolean
  readonly isShortened: boolean
}
const DRAWN: Origin = { isBeyond: false, isShortened: false }

export const useSimulator = defineStore('simulator', () => {
  const choices = ref<Choices>(FIRST_CHOICES)
  const tab = ref('run')
  const isBegun = ref(false)
  const frame = shallowRef<SimulatorFrame | null>(null)
  const branches = shallowRef<readonly Branch[]>([])
  const failure = shallowRef<string | null>(null)
  const shortest = shallowRef<ShortestRun | null>(null)
  const isExplaining = ref(false)
  const origin = ref<Origin>(DRAWN)
  const atEnd = computed(() => frame.value !== null && frame.value.isDone && frame.value.nowMs >= frame.value.seenToMs)
  const link = new SimulatorLink(receive)
  const player = usePlayer({
    show: (atMs) => {
      link.goTo(atMs)
    },
    isBusy: () => !link.isIdle,
    shownMs: () => frame.value?.nowMs ?? 0,
  })
  onScopeDispose(() => {
    link.end()
  })

  function receive(message: FromSimulator): void {
    if (message.kind === 'explained') {
      shortest.value = message.shortest
      isExplaining.value = false
    } else if (message.kind === 'failed') {
      failure.value = message.message
      isExplaining.value = false
      player.pause()
    } else if (message.kind === 'frame') {
      frame.value = message.frame
      branches.value = message.branches
      if (atEnd.value) player.pause()
    }
  }
  function pause(): void {
    if (player.isPlaying.value) link.stay()
    player.pause()
  }
  function begin(request: ToSimulator): void {
    player.pause()
    failure.value = null
    isExplaining.value = false
    link.begin()
    link.ask(request)
  }
  function open(plan: SimulationPlan, from: Origin): void {
    shortest.value = null
    origin.value = from
    isBegun.value = true
    begin({ kind: 'open', plan, originMs })
  }
  return {
    tab,
    isBegun,
    choices,
    frame,
    branches,
    failure,
    shortest,
    isExplaining,
    origin,
    originMs,
    isPlaying: player.isPlaying,
    speed: player.speed,
    pause,
    /** What the choices make. */
    start: (): void => {
      open(planOf(choices.value), { ...DRAWN, isBeyond: choices.value.beyond })
    },
    /** A run of the comparison. */
    openAt: (plan: SimulationPlan, atMs: number): void => {
      frame.value = null
      tab.value = 'run'
      choices.value = { ...FIRST_CHOICES, protocol: plan.protocol, nodes: plan.nodes, seed: plan.seed }
      open(plan, DRAWN)
      link.goTo(atMs)
    },
    openShortest: (): void => {
      if (shortest.value) open(shortest.value.plan, { ...origin.value, isShortened: true })
    },
    play: (): void => {
      if (frame.value) player.play(atEnd.value ? 0 : frame.value.nowMs)
    },
    step: (): void => {
      player.pause()
      link.ask({ kind: 'step' })
    },
    goTo: (atMs: number): void => {
      link.goTo(atMs)
    },
    inject: (fault: FaultEvent): void => {
      shortest.value = null
      link.ask({ kind: 'inject', fault })
    },
    show: (number: number): void => {
      shortest.value = null
      link.ask({ kind: 'switch', number })
    },
    explain: (): void => {
      isExplaining.value = true
      link.ask({ kind: 'explain' })
    },
    /** Gives up the search for the shortest run. */
    stopExplaining: (): void => {
      const now = frame.value
      if (!now) return
      begin({
        kind: 'reopen',
        branches: branches.value.map(({ name, plan, isShown }) => ({ name, plan, isShown })),
        originMs,
      })
      link.ask({ kind: 'go-to', atMs: now.nowMs })
    },
  }
})
