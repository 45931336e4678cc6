/** Journal of the operation in progress on a cluster: `operation.json` in the cluster's folder. */
import * as v from 'valibot'
import type { Result } from '../../../../core/base'
import { operationSchema } from '../../../../contract/managed-change'
import type { Folder, HostCode } from '../../hosts'

const schema = v.object({
  version: v.literal(1),
  operation: operationSchema,
  /** False until the operation's `begin` has succeeded. */
  isBegun: v.boolean(),
  /** True if cancellation was requested. */
  isCancelled: v.exactOptional(v.boolean()),
  /** The request's parameters, validated by the operation itself. */
  data: v.unknown(),
})
export type JournalEntry = Omit<v.InferOutput<typeof schema>, 'version'>

const FILE = 'operation.json'

/** Writes the journal durably. `entry` is null if no operation is in progress. */
export const writeJournal = (folder: Folder, entry: JournalEntry | null): Promise<Result<null, HostCode>> =>
  folder.write(FILE, `${JSON.stringify(entry && { version: 1, ...entry }, null, 2)}\n`)

/** Reads the journal. Returns null if no operation is in progress, or `unreadable` if an unknown one may have been. */
export async function readJournal(folder: Folder): Promise<JournalEntry | 'unreadable' | null> {
  // A file restored from a backup may have lost its mode. It holds no secrets.
  const found = await folder.protect(FILE)
  if (found.ok && found.value === 'missing') return null
  try {
    const parsed = v.safeParse(v.nullable(schema), JSON.parse((await folder.readPrivate(FILE)) ?? ''))
    return parsed.success ? parsed.output : 'unreadable'
  } catch {
    return 'unreadable'
  }
}
