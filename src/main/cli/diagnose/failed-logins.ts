/** Failed logins alone open no incident, so their log lines are quoted beside the cluster's state. */
import type { CountedLine } from '#contract/diagnosis'
import { templateOf } from '#core/evidence'
import type { NodeObservation } from '#core/observation'
import { isFailedLogin } from '#console/diagnosis/client-errors/log-reading'
import type { Calls } from '../context'

const LOOK_BACK_MS = 60_000
const QUOTED_MAX = 3

/** Returns the latest line of each message, the most frequent first. Empty if the caller may not read the logs. */
export async function failedLogins(calls: Calls, observations: readonly NodeObservation[]): Promise<CountedLine[]> {
  const rejecting = observations.filter(({ clientWrites }) => clientWrites?.failingLogins).slice(0, QUOTED_MAX)
  const reads = rejecting.map(async ({ clusterId, nodeId, name, atMs }) => {
    const page = await calls.attempt('logs.read', { clusterId, member: nodeId, sinceMs: atMs - LOOK_BACK_MS })
    const entries = page.ok ? page.value.entries.filter(isFailedLogin) : []
    return [...Map.groupBy(entries, templateOf).values()].flatMap((group) =>
      group.slice(-1).map((entry) => ({ ...entry, member: name, count: group.length, isLowerBound: true })),
    )
  })
  const lines = (await Promise.all(reads)).flat()
  return lines.sort((one, other) => other.count - one.count).slice(0, QUOTED_MAX)
}
