import { defineStore } from 'pinia'
import { computed, shallowRef, watch } from 'vue'
import type { Judgement } from '#contract/judgement'
import type { OpenRecording, ShippedRecording } from '#contract/recordings'
import { useOpenRecordings } from '../recordings/open-recordings'
import { usePlayer } from '../recordings/player'
import { useTime } from '../time/time'
import { captionsOf, type Caption } from './captions'

export interface Tour {
  readonly name: ShippedRecording
  readonly recording: OpenRecording
  /** The final one. */
  readonly judgement: Judgement
  readonly captions: readonly Caption[]
}

/** Plays a shipped recording with captions, and ends on its incident's page. The time bar stays the user's. */
export const useTour = defineStore('tour', () => {
  const [player, recordings, time] = [usePlayer(), useOpenRecordings(), useTime()]
  const opening = computed(() => player.opening)
  const current = shallowRef<Tour | null>(null)
  const isDismissed = shallowRef(false)
  const caption = computed(() => current.value?.captions.findLast(({ atMs }, at) => at === 0 || atMs <= time.atMs))
  let hasEnded = false

  async function play(name: ShippedRecording): Promise<void> {
    const opened = await player.openShipped(name)
    const incident = opened && recordings.finalIncidents(opened.clusterId).find(({ id }) => id === opened.incidentId)
    if (!incident) return
    // The failure of a store is watched from the cluster that depends on it.
    const recording = {
      ...opened,
      clusterId: (incident.accounts?.[0] ?? incident.dependents?.[0] ?? incident).clusterId,
    }
    const captions = captionsOf(incident, recording)
    await player.show(recording, 'topology', captions[0]?.atMs)
    if (player.current?.id !== recording.id) return
    time.playing = true
    hasEnded = false
    isDismissed.value = false
    current.value = { name, recording, judgement: incident.judgement, captions }
  }

  watch([caption, () => player.current?.id], ([next, shownId], [before]) => {
    if (!current.value || !next) return
    if (shownId !== current.value.recording.id) return void (current.value = null)
    // A speed that the user chose stays.
    if (!before || time.speed === before.speed) time.speed = next.speed
    if (next.kind !== 'end') return
    if (!hasEnded) void player.show(current.value.recording, 'incident')
    hasEnded = true
    if (isDismissed.value) current.value = null
  })

  /** The recording plays on to its incident's page. */
  function dismiss(): void {
    isDismissed.value = true
    if (caption.value?.kind === 'end') current.value = null
  }
  return { opening, current, caption, isDismissed, play, dismiss }
})
