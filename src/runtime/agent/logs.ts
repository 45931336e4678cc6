/** The logs of a node, one for each of its groups. If one is damaged or lost, the member is damaged. */
import path from 'node:path'
import { ok, type Result } from '../../core/base'
import { hasConfigurationGroup, PROTOCOLS } from '../../core/protocols'
import { AGENT_LIMITS, markFolderOf, type NodeStart } from '../../contract/agent'
import { openWal } from '../disk'
import type { RecoveredRecord } from '../ports'
import type { OpenedWal, OpenFailureCode } from '../wal'
import { GROUP } from './groups'

/** By the number of the group. */
export type Logs = ReadonlyMap<number, OpenedWal>

/** The log of the data lies in the node's folder itself. Another identity keeps one log from passing for the other. */
function placesOf({ protocol, directory, clusterId, nodeId, members }: NodeStart) {
  const outside = PROTOCOLS[protocol].refusesOldCopies && { outsideMark: path.join(markFolderOf(path.resolve(directory)), 'mark') }
  const data = { group: GROUP.data, directory, identity: { clusterId, nodeId }, ...outside }
  if (!hasConfigurationGroup(protocol)) return [data]
  const configuration = { group: GROUP.configuration, directory: path.join(directory, 'configuration'), identity: { clusterId: `${clusterId}/configuration`, nodeId } }
  return members.some((each) => each.nodeId === nodeId && each.member === 'witness') ? [configuration] : [data, configuration]
}

/** Opens all logs or none. `tellProgress` is called now and then while they are read: the console waits as long as it hears this. */
export async function openLogs(start: NodeStart, nowMs: () => number, tellProgress: () => void): Promise<Result<Logs, OpenFailureCode>> {
  let toldAtMs = nowMs()
  const onProgress = (): void => {
    if (nowMs() - toldAtMs < AGENT_LIMITS.progressEveryMs) return
    toldAtMs = nowMs()
    tellProgress()
  }
  const logs = new Map<number, OpenedWal>()
  for (const { group, ...place } of placesOf(start)) {
    // Nothing is written before all logs exist.
    const hasLived = start.hasLived || [...logs.values()].some(({ recoveredRecords }) => recoveredRecords > 0)
    const opened = await openWal({ ...place, hasLived, nowMs, onProgress })
    if (!opened.ok) return closeLogs(logs.values()).then(() => opened)
    logs.set(group, { ...opened.value, recovered: telling(opened.value.recovered, onProgress) })
  }
  return ok(logs)
}

export async function closeLogs(logs: Iterable<Pick<OpenedWal, 'wal'>>): Promise<void> {
  await Promise.all([...logs].map(({ wal }) => new Promise<void>((resolve) => { wal.close(resolve) })))
}

function* telling(records: Iterable<RecoveredRecord>, onProgress: () => void): Generator<RecoveredRecord> {
  for (const record of records) {
    onProgress()
    yield record
  }
}
