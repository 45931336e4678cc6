/** Opens what is dropped on the window: a recording, or else log files and their folders. */
import { onScopeDispose } from 'vue'
import { useRouter } from 'vue-router'
import { RECORDING_EXTENSION } from '#contract/recordings'
import { useLogFiles } from '../../composables/incidents/log-files'
import { usePlayer } from '../../composables/recordings/player'

export function useDroppedFiles(): void {
  const player = usePlayer()
  const logs = useLogFiles()
  const router = useRouter()

  function onDrag(event: DragEvent): void {
    if (!event.dataTransfer?.types.includes('Files')) return
    // Otherwise the browser would leave the page for the file.
    event.preventDefault()
    const files = Array.from(event.dataTransfer.files)
    if (event.type !== 'drop' || files.length === 0) return
    const recording = files.find(({ name }) => name.toLowerCase().includes(RECORDING_EXTENSION))
    if (recording) return void player.openFile(recording)
    const entries = Array.from(event.dataTransfer.items ?? [], (item) => item.webkitGetAsEntry())
    const folders = entries.filter((entry) => entry?.isDirectory === true) as FileSystemEntry[]
    void logs.choose([...files.filter(({ name }) => !folders.some((each) => each.name === name)), ...folders])
    void router.push({ name: 'log-files' })
  }
  for (const type of ['dragover', 'drop'] as const) {
    window.addEventListener(type, onDrag)
    onScopeDispose(() => window.removeEventListener(type, onDrag))
  }
}
