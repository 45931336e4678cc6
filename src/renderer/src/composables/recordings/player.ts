import { defineStore } from 'pinia'
import { computed, shallowRef, watch } from 'vue'
import { useRouter } from 'vue-router'
import { RECORDING_LIMITS, type OpenRecording, type ShippedRecording } from '#contract/recordings'
import type { Result } from '#core/base'
import { chooseRecording, readRecording, type RecordingFile } from '../../bridge/recording-files'
import { tr } from '../../ui/i18n'
import { useConsole } from '../connection/console'
import { useTime } from '../time/time'
import { useToasts } from '../toasts/toasts'
import { useOpenRecordings } from './open-recordings'

const PATIENTLY = { timeoutMs: RECORDING_LIMITS.timeoutMs }

/** Opens, shows and closes recordings. The time bar follows the one whose page is open. Failures show as toasts. */
export const usePlayer = defineStore('player', () => {
  const [client, router, recordings, time, toasts] = [
    useConsole(),
    useRouter(),
    useOpenRecordings(),
    useTime(),
    useToasts(),
  ]
  const current = computed(() => recordings.of(String(router.currentRoute.value.params['clusterId'] ?? '')))
  /** The name of the file that is being opened. */
  const opening = shallowRef<string | null>(null)

  // Synchronous, so that no page of a recording is set up at the present time.
  watch(
    current,
    async (recording) => {
      time.enter(recording)
      const failure = recording && (await recordings.load(recording.id))
      if (failure) toasts.fail(tr`The recording could not be opened`, failure)
    },
    { immediate: true, flush: 'sync' },
  )

  function reported<Value>(result: Result<Value>): Value | null {
    if (!result.ok) toasts.fail(tr`The recording could not be opened`, result.error)
    return result.ok ? result.value : null
  }

  async function awaited(name: string, call: Promise<Result<OpenRecording>>): Promise<OpenRecording | null> {
    opening.value = name
    const recording = reported(await call)
    if (recording) await recordings.load(recording.id)
    opening.value = null
    return recording
  }

  async function show(recording: OpenRecording, page: 'topology' | 'incident', atMs = recording.toMs): Promise<void> {
    const { id, clusterId, incidentId } = recording
    await recordings.load(id)
    await router.push({ name: page, params: { clusterId, ...(page === 'incident' && { incidentId }) } })
    if (current.value?.id !== id) return
    time.playing = false
    time.goTo(atMs)
  }

  async function open(read: Promise<Result<RecordingFile | null>>): Promise<void> {
    const file = reported(await read)
    if (file === null) return
    const recording = await awaited(file.name, client.call('recordings.open', file, PATIENTLY))
    if (recording) await show(recording, 'incident')
  }

  async function close({ id, shipped }: OpenRecording): Promise<void> {
    if (current.value?.id === id) await router.push('/')
    const closed = await (shipped
      ? client.call('recordings.closeShipped', { name: shipped })
      : client.call('recordings.close', { recordingId: id }))
    if (!closed.ok) toasts.fail(tr`The recording could not be closed`, closed.error)
  }

  return {
    current,
    opening,
    show,
    close,
    pick: (): Promise<void> => open(chooseRecording()),
    openFile: (file: File): Promise<void> => open(readRecording(file)),
    openShipped: (name: ShippedRecording): Promise<OpenRecording | null> =>
      awaited(name, client.call('recordings.openShipped', { name }, PATIENTLY)),
  }
})
