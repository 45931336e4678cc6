/**
 * A command may be the first to meet a damaged file, and nobody may read what it prints. It leaves the notice for the
 * next console.
 */
import * as v from 'valibot'
import { openDocument, type DataDirectory } from './data-directory'
import type { Notices } from './system'

const schema = v.array(
  v.object({ key: v.string(), parameters: v.record(v.string(), v.union([v.string(), v.number()])) }),
)

/** Raises the notices that commands have left. Returns the function to call when this console ends. */
export function takeUpNotices(
  directory: DataDirectory,
  notices: Notices,
  isCommand: boolean,
  nowMs: () => number,
): () => void {
  const left = openDocument(directory.file('notices.json'), schema, [], nowMs)
  for (const { key, parameters } of left.get()) notices.raise(key, 'warning', key, parameters)
  if (!isCommand && left.get().length > 0) left.set([])
  return () => {
    const sentences = notices
      .list()
      .map(({ sentence }) => sentence)
      .filter(({ key }) => key.includes('set-aside'))
    if (isCommand && sentences.length > 0) left.set(sentences)
  }
}
