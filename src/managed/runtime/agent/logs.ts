/** The logs of a node, one for each of its groups. If one is damaged or lost, the member is damaged. */
import path from 'node:path'
import { ok, type Result } from '#core/base'
import { hasConfigurationGroup } from '../../core/protocols'
import { AGENT_LIMITS, hasLogMarkFolder, logMarkFolderOf, type NodeStart } from '#contract/agent'
import { openWal } from '../disk'
import type { RecoveredRecord } from '../ports'
import type { OpenedWal, OpenFailureCode } from '../wal'
import { GROUP } from './groups'
import { foreignAsDamage, inGroup } from './log-failures'
import { ShardLogs } from './shard-logs'

export interface Logs {
  /** The logs that every start has, by the number of their group. */
  readonly fixed: ReadonlyMap<number, OpenedWal>
  /** Null unless the cluster is sharded. */
  readonly shards: ShardLogs | null
}

/** The log of the data lies in the node's folder itself. Another identity keeps one log from passing for the other. */
function placesOf({ protocol, directory, clusterId, nodeId, members, shards }: NodeStart) {
  const outside = (name: string) =>
    hasLogMarkFolder({ protocol, shards }) && { outsideMark: path.join(logMarkFolderOf(path.resolve(directory)), name) }
  const data = { group: GROUP.data, directory, identity: { clusterId, nodeId }, ...outside('mark') }
  if (!hasConfigurationGroup(protocol)) return [data]
  const configuration = {
    group: GROUP.configuration,
    directory: path.join(directory, 'configuration'),
    identity: { clusterId: `${clusterId}/configuration`, nodeId },
    ...outside('configuration'),
  }
  return members.some((each) => each.nodeId === nodeId && each.member === 'witness')
    ? [configuration]
    : [data, configuration]
}

/**
 * Opens all logs or none. `tellProgress` is called now and then while they are read: the console waits as long as it
 * hears this.
 */
export async function openLogs(
  start: NodeStart,
  nowMs: () => number,
  tellProgress: () => void,
): Promise<Result<Logs, OpenFailureCode>> {
  let toldAtMs = nowMs()
  const onProgress = (): void => {
    if (nowMs() - toldAtMs < AGENT_LIMITS.progressEveryMs) return
    toldAtMs = nowMs()
    tellProgress()
  }
  const fixed = new Map<number, OpenedWal>()
  const open = async (
    options: Omit<Parameters<typeof openWal>[0], 'nowMs'>,
  ): Promise<Result<OpenedWal, OpenFailureCode>> => {
    const opened = await openWal({ ...options, nowMs, onProgress })
    return opened.ok ? ok({ ...opened.value, recovered: telling(opened.value.recovered, onProgress) }) : opened
  }
  // Nothing is written before all logs exist.
  const hasLived = (): boolean =>
    start.hasLived || [...fixed.values()].some(({ recoveredRecords }) => recoveredRecords > 0)
  for (const { group, ...place } of placesOf(start)) {
    const opened = await open({ ...place, hasLived: hasLived() })
    if (!opened.ok) {
      const error = fixed.size > 0 ? foreignAsDamage(opened.error) : opened.error
      await closeLogs({ fixed, shards: null })
      return {
        ok: false,
        error: start.shards || group === GROUP.configuration ? inGroup('the configuration group', error) : error,
      }
    }
    fixed.set(group, opened.value)
  }
  const logs = { fixed, shards: start.shards ? new ShardLogs(start, open) : null }
  const found = (await logs.shards?.openFound(hasLived())) ?? ok()
  return found.ok ? ok(logs) : closeLogs(logs).then(() => found)
}

export async function closeLogs({ fixed, shards }: Logs): Promise<void> {
  // First, because the log of group 0 holds their lock.
  await shards?.closeAll()
  await Promise.all(
    [...fixed.values()].map(
      ({ wal }) =>
        new Promise<void>((resolve) => {
          wal.close(resolve)
        }),
    ),
  )
}

function* telling(records: Iterable<RecoveredRecord>, onProgress: () => void): Generator<RecoveredRecord> {
  for (const record of records) {
    onProgress()
    yield record
  }
}
