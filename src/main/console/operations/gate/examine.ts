/** Reads how members would start, and what their files hold. Plans and incidents share it, and so their verdicts. */
import type { Files } from '#core/leadership'
import type { EffectOf } from '../effects'
import type { OperableCluster, OperationsPorts } from '../ports'
import type { StartReading } from '../restart/hook'
import { Session } from '../session'
import { readableSnapshotOf } from '../snapshot'
import type { ClusterSnapshot } from '../verb'
import type { Situation } from './situation'

const READ_TIMEOUT_MS = 15_000

export interface Examination {
  readonly starts: readonly EffectOf<'starts'>[]
  /** The members whose files are read into the leadership history. */
  readonly fileIds: readonly string[]
  /** Those of a run, in place of the settings'. */
  readonly services: ClusterSnapshot['services']
}

/** It has its own read-only connections, so that those of a run stay open. A reading that fails says why. */
export async function examine(
  cluster: OperableCluster,
  ports: OperationsPorts,
  { starts, fileIds, services }: Examination,
): Promise<Situation['starts']> {
  const { readStart, readFiles, info } = cluster
  if (starts.length + fileIds.length === 0 || !(readStart ?? readFiles)) return new Map()
  const readable = readableSnapshotOf(cluster, ports)
  const snapshot = { ...readable, services: { ...readable.services, ...services } }
  const reader = new Session(cluster, snapshot, await ports.logins(info.id), ports.shell)
  const unread = (error: unknown): Files & StartReading => ({ failure: reader.explain(error).message })

  async function recordFiles(): Promise<void> {
    if (readFiles === undefined || fileIds.length === 0) return
    const found = await reader
      .attempt((context) => readFiles(context, snapshot, fileIds), READ_TIMEOUT_MS)
      .catch((error: unknown) => Object.fromEntries(fileIds.map((id) => [id, unread(error)])))
    for (const [memberId, files] of Object.entries(found))
      ports.fleet.addEvidence(info.id, { kind: 'files', memberId, files })
  }

  const readings = starts.map(async (start) => {
    const reading = reader.attempt((context) => readStart?.(context, snapshot, start) ?? {}, READ_TIMEOUT_MS)
    return [start.memberId, await reading.catch(unread)] as const
  })
  const [read] = await Promise.all([Promise.all(readings), recordFiles()]).finally(() => reader.close())
  return new Map(read)
}
