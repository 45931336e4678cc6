/** Plays back a simulation: virtual time follows the wall clock at the selected speed. */
import { onScopeDispose, ref, type Ref } from 'vue'

/** Virtual milliseconds per wall clock millisecond. */
export const SPEEDS = [0.05, 0.2, 1, 5, 20, 100] as const
export type Speed = (typeof SPEEDS)[number]
/** Caps the time per frame, so that a page that was hidden does not jump ahead. */
const FRAME_MS_MAX = 200

export interface Player {
  readonly isPlaying: Ref<boolean>
  readonly speed: Ref<Speed>
  readonly play: (fromMs: number) => void
  readonly pause: () => void
}

export interface PlaybackTarget {
  readonly show: (atMs: number) => void
  /** No other time is requested while this returns true. */
  readonly isBusy: () => boolean
  readonly shownMs: () => number
}

/** If the simulation cannot sustain the selected speed, playback runs as fast as it can. */
export function usePlayer({ show, isBusy, shownMs }: PlaybackTarget): Player {
  const isPlaying = ref(false)
  const speed = ref<Speed>(1)
  let targetMs = 0
  let lastTickMs: number | null = null
  let request = 0
  function tick(atMs: number): void {
    if (!isPlaying.value) return
    const aheadMsMax = FRAME_MS_MAX * speed.value
    targetMs = Math.min(
      targetMs + Math.min(FRAME_MS_MAX, atMs - (lastTickMs ?? atMs)) * speed.value,
      shownMs() + aheadMsMax,
    )
    lastTickMs = atMs
    if (!isBusy()) show(targetMs)
    request = requestAnimationFrame(tick)
  }
  const pause = (): void => {
    isPlaying.value = false
    cancelAnimationFrame(request)
  }
  onScopeDispose(pause)
  return {
    isPlaying,
    speed,
    pause,
    play: (fromMs) => {
      if (isPlaying.value) return
      isPlaying.value = true
      targetMs = fromMs
      lastTickMs = null
      request = requestAnimationFrame(tick)
    },
  }
}
