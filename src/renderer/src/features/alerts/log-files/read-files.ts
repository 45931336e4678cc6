/** Streams the chosen files into a digest, which is all that the console gets of them. */
import type { Result } from '#core/base'
import { memberNamesOf } from '#core/log-files'
import {
  bytesOf,
  inflateInBrowser,
  readLogs,
  Unreadable,
  type Bytes,
  type LogSource,
  type ReadLogs,
  type ReadOptions,
} from '#log-reader'
import type { ChosenFile } from '#renderer/composables/incidents/log-files'

/** How long the window may be kept from drawing. */
const SLICE_MS = 40

async function* contentOf(file: File | null): Bytes {
  try {
    if (file) return yield* bytesOf(file.stream())
  } catch {
    // It was changed or removed after it had been chosen.
  }
  throw new Unreadable('unreadable')
}

function sourcesOf(files: readonly ChosenFile[]): LogSource[] {
  const byPath = Map.groupBy(files, ({ path }) => path)
  return files.map((chosen) => {
    const { path, isFound, file } = chosen
    // A page is not told the folder of a single file, so files of one name are numbered.
    const namesakes = byPath.get(path) ?? []
    const name =
      namesakes.length > 1 ? `${memberNamesOf([path]).join()}-${namesakes.indexOf(chosen) + 1}/${path}` : path
    const slices = file && {
      size: file.size,
      read: async (offset: number, length: number) =>
        new Uint8Array(await file.slice(offset, offset + length).arrayBuffer()),
    }
    return { name, isFound, bytes: contentOf(file), slices: slices ?? undefined }
  })
}

export function readFiles(
  files: readonly ChosenFile[],
  signal: AbortSignal,
  onRead: (readBytes: number) => void,
  hasLog: ReadOptions['hasLog'],
): Promise<Result<ReadLogs>> {
  let pausedAtMs = performance.now()
  async function onProgress(_name: string, readBytes: number): Promise<boolean> {
    if (performance.now() - pausedAtMs >= SLICE_MS) {
      onRead(readBytes)
      await new Promise((resolve) => setTimeout(resolve))
      pausedAtMs = performance.now()
    }
    return !signal.aborted
  }
  return readLogs(sourcesOf(files), { inflate: inflateInBrowser, onProgress, hasLog })
}
