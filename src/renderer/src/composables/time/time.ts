/**
 * Timing of the moment that all views show: live, or any moment of recorded history. Playback advances it at 1x to 60x
 * until it reaches the present.
 */
import { defineStore } from 'pinia'
import { computed, shallowRef, watch } from 'vue'
import type { HistoryExtent } from '#contract/history'
import { useConsole } from '../connection/console'
import { useInterval, useNow } from '../../ui/clock'

export const TIME_LIMITS = {
  tickMs: 1_000,
  frameMs: 100,
  extentEveryMs: 15_000,
  firstExtentEveryMs: 2_000,
  liveWithinMs: 750,
  stepMs: 1_000,
  longStepMs: 30_000,
} as const
export const SPEEDS = [1, 2, 5, 10, 30, 60] as const
export type Speed = (typeof SPEEDS)[number]

export const useTime = defineStore('time', () => {
  const client = useConsole()
  const nowMs = useNow()
  const mode = shallowRef<'live' | 'at'>('live')
  const selectedAtMs = shallowRef(Date.now())
  const playing = shallowRef(false)
  const speed = shallowRef<Speed>(1)
  /** The length of the time bar, and of every chart. */
  const rangeMs = shallowRef(30 * 60_000)
  const extentFromMs = shallowRef<number | null>(null)
  const downsampled = shallowRef<HistoryExtent['downsampled']>()

  const isLive = computed(() => mode.value === 'live')
  /** The moment shown. While live, the current time, updated every second. */
  const atMs = computed(() => (isLive.value ? nowMs.value : selectedAtMs.value))
  /** The selected past moment, for components that show ages; null while live. */
  const viewMs = computed(() => (isLive.value ? null : selectedAtMs.value))
  /** The oldest moment that can be shown. */
  const fromMs = computed(() => Math.min(extentFromMs.value ?? nowMs.value, nowMs.value))
  const isDownsampled = computed(() => {
    const span = downsampled.value
    return span !== undefined && atMs.value >= span.fromMs && atMs.value < span.toMs
  })

  function goLive(): void {
    mode.value = 'live'
    playing.value = false
  }
  function goTo(moment: number): void {
    const now = Date.now()
    if (moment >= now) return goLive()
    selectedAtMs.value = Math.max(Math.round(moment), extentFromMs.value ?? 0)
    mode.value = 'at'
  }
  const step = (byMs: number): void => goTo((isLive.value ? Date.now() : selectedAtMs.value) + byMs)
  /** Pauses at the current moment if live; otherwise starts or stops playback. */
  function togglePause(): void {
    if (isLive.value) goTo(Date.now() - 1)
    else playing.value = !playing.value
  }
  async function readExtent(): Promise<void> {
    const result = await client.call('history.extent', { clusterId: null })
    if (!result.ok) return
    extentFromMs.value = result.value.fromMs
    downsampled.value = result.value.downsampled
  }
  let lastFrameMs = 0
  function advancePlayback(): void {
    const now = Date.now()
    const elapsedMs = now - lastFrameMs
    lastFrameMs = now
    const next = selectedAtMs.value + elapsedMs * speed.value
    if (next >= now - TIME_LIMITS.liveWithinMs && speed.value > 1) goLive()
    else selectedAtMs.value = Math.min(next, now)
  }
  watch(
    () => playing.value && !isLive.value,
    (plays, _before, onEnd) => {
      if (!plays) return
      lastFrameMs = Date.now()
      const timer = setInterval(() => document.hidden || advancePlayback(), TIME_LIMITS.frameMs)
      onEnd(() => clearInterval(timer))
    },
  )
  useInterval(TIME_LIMITS.extentEveryMs, () => void readExtent())
  // A new console has no history yet, so poll more often until its first moment is recorded.
  useInterval(TIME_LIMITS.firstExtentEveryMs, () => extentFromMs.value === null && void readExtent())
  void readExtent()
  return {
    nowMs,
    mode,
    isLive,
    isDownsampled,
    atMs,
    viewMs,
    fromMs,
    recordedFromMs: extentFromMs,
    playing,
    speed,
    rangeMs,
    goLive,
    goTo,
    step,
    togglePause,
    readExtent,
  }
})
