import { defineStore } from 'pinia'
import { ref, shallowRef } from 'vue'
import { LOG_FILE_LIMITS, type LogCorrection } from '#contract/log-files'

export interface ChosenFile {
  readonly path: string
  /** It lies in a folder that was chosen. */
  readonly isFound: boolean
  /** Null if it could not be opened. */
  readonly file: File | null
}

/** Stops just beyond the limit, which the reader then reports. */
async function collect(entry: FileSystemEntry, found: ChosenFile[], isFound: boolean): Promise<void> {
  const path = entry.fullPath.slice(1)
  if (found.length > LOG_FILE_LIMITS.filesMax) return
  try {
    if (entry.isFile) {
      const file = await new Promise<File>((resolve, reject) => (entry as FileSystemFileEntry).file(resolve, reject))
      found.push({ path, isFound, file })
      return
    }
    const reader = (entry as FileSystemDirectoryEntry).createReader()
    const next = () => new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject))
    for (let batch = await next(); batch.length > 0; batch = await next())
      for (const each of batch) await collect(each, found, true)
  } catch {
    found.push({ path, isFound, file: null })
  }
}

/** The log files that were last dropped on the window, or chosen, and how they are read. */
export const useLogFiles = defineStore('logFiles', () => {
  const files = shallowRef<readonly ChosenFile[]>([])
  /** Empty: detected. */
  const engine = ref('')
  const timeZone = ref(new Intl.DateTimeFormat().resolvedOptions().timeZone)
  const corrections = shallowRef<LogCorrection[]>([])

  /** A folder is an entry, since a browser lists its files only on request. */
  async function choose(items: readonly (File | FileSystemEntry)[]): Promise<void> {
    const found: ChosenFile[] = []
    for (const item of items)
      if ('fullPath' in item) await collect(item, found, false)
      else found.push({ path: item.webkitRelativePath || item.name, isFound: !!item.webkitRelativePath, file: item })
    corrections.value = []
    files.value = found
  }
  return { files, engine, timeZone, corrections, choose }
})
