/** Plays and steps through a run. All its sides show the same moment. */
import { computed, watch } from 'vue'
import type { PlaybackState } from '../../composables/simulation/messages'
import { usePlayer } from '../../composables/simulation/player'
import { messageFlowOf } from './pictures/message-flow'
import type { useRun } from './useRun'

export function usePlayback({ run, nowMs, frames, goTo, isBusy }: ReturnType<typeof useRun>) {
  const player = usePlayer({ show: goTo, isBusy, shownMs: () => nowMs.value })
  const endMs = computed(() => run.value?.endMs ?? 0)
  const stopsMs = computed(() => {
    const { recordings = [], verdict, scenario } = run.value ?? {}
    const arrivals =
      scenario?.picture === 'messages'
        ? recordings.flatMap((recording) =>
            recording.operations.flatMap((operation) => messageFlowOf(recording, operation).stopsMs),
          )
        : []
    return [
      ...recordings.flatMap((recording) => recording.stopsMs),
      ...(verdict?.trial.sides.flatMap(({ timeline }) => timeline?.stopsMs ?? []) ?? []),
      ...arrivals,
    ].sort((one, other) => one - other)
  })
  const track = computed((): PlaybackState => {
    const [first] = frames.value
    const faults = first?.plan.faults ?? run.value?.verdict.trial.sides[0]?.timeline?.faults ?? []
    return {
      nowMs: nowMs.value,
      endMs: endMs.value,
      simulatedToMs: endMs.value,
      isDone: true,
      isSettled: true,
      violation: first?.violation ?? null,
      faults: first?.faults ?? [],
      plan: { durationMs: endMs.value, faults },
    }
  })
  const seek = (atMs: number): void => {
    player.pause()
    goTo(atMs)
  }
  watch(nowMs, (atMs) => {
    if (atMs >= endMs.value) player.pause()
  })
  return {
    track,
    seek,
    speed: player.speed,
    isPlaying: player.isPlaying,
    pause: player.pause,
    play: (fromMs = nowMs.value): void => {
      if (endMs.value > 0) player.play(fromMs >= endMs.value ? 0 : fromMs)
    },
    step: (): void => seek(stopsMs.value.find((atMs) => atMs > nowMs.value) ?? endMs.value),
    stepBack: (): void => seek(stopsMs.value.findLast((atMs) => atMs < nowMs.value) ?? 0),
  }
}
