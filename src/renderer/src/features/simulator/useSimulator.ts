/** The state of the simulator page. It is a Pinia store, so that a run survives navigation. */
import { defineStore } from 'pinia'
import { computed, onScopeDispose, ref, shallowRef } from 'vue'
import type { FaultEvent, SimulationPlan } from '#managed/sim'
import { DEFAULT_CHOICES, planOf, type Choices } from '../../composables/simulation/choices'
import { SimulatorClient } from '../../composables/simulation/simulator-client'
import {
  ORIGIN_MS as originMs,
  type Branch,
  type FromSimulator,
  type ShortestRun,
  type SimulatorFrame,
  type ToSimulator,
} from '../../composables/simulation/messages'
import { usePlayer } from '../../composables/simulation/player'

/** How the run was produced: from its settings alone, or with modifications. */
export interface Origin {
  /** An assumption of the protocol is violated on purpose. */
  readonly isBeyond: boolean
  readonly isShortened: boolean
}
const DEFAULT_ORIGIN: Origin = { isBeyond: false, isShortened: false }

export const useSimulator = defineStore('simulator', () => {
  const choices = ref<Choices>(DEFAULT_CHOICES)
  const tab = ref('run')
  const isBegun = ref(false)
  const frame = shallowRef<SimulatorFrame | null>(null)
  const branches = shallowRef<readonly Branch[]>([])
  const failure = shallowRef<string | null>(null)
  const shortest = shallowRef<ShortestRun | null>(null)
  const isExplaining = ref(false)
  const origin = ref<Origin>(DEFAULT_ORIGIN)
  const atEnd = computed(
    () => frame.value !== null && frame.value.isDone && frame.value.nowMs >= frame.value.simulatedToMs,
  )
  const link = new SimulatorClient(receive)
  const player = usePlayer({
    show: (atMs) => {
      link.goTo(atMs)
    },
    isBusy: () => !link.isIdle,
    shownMs: () => frame.value?.nowMs ?? 0,
  })
  onScopeDispose(() => {
    link.stop()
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
    if (player.isPlaying.value) link.cancelSeek()
    player.pause()
  }
  function begin(request: ToSimulator): void {
    player.pause()
    failure.value = null
    isExplaining.value = false
    link.start()
    link.send(request)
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
    /** Starts a run from the current settings. */
    start: (): void => {
      open(planOf(choices.value), { ...DEFAULT_ORIGIN, isBeyond: choices.value.beyond })
    },
    /** Opens a run of the comparison at the given time. */
    openAt: (plan: SimulationPlan, atMs: number): void => {
      frame.value = null
      tab.value = 'run'
      choices.value = { ...DEFAULT_CHOICES, protocol: plan.protocol, nodes: plan.nodes, seed: plan.seed }
      open(plan, DEFAULT_ORIGIN)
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
      link.send({ kind: 'step' })
    },
    goTo: (atMs: number): void => {
      link.goTo(atMs)
    },
    inject: (fault: FaultEvent): void => {
      shortest.value = null
      link.send({ kind: 'inject', fault })
    },
    show: (number: number): void => {
      shortest.value = null
      link.send({ kind: 'switch', number })
    },
    explain: (): void => {
      isExplaining.value = true
      link.send({ kind: 'explain' })
    },
    /** Aborts the search for the shortest run. */
    stopExplaining: (): void => {
      const now = frame.value
      if (!now) return
      begin({
        kind: 'reopen',
        branches: branches.value.map(({ name, plan, isShown }) => ({ name, plan, isShown })),
        originMs,
      })
      link.send({ kind: 'go-to', atMs: now.nowMs })
    },
  }
})
