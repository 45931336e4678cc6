/** What verbs read from the members' latest observations. */
import { derive, leaderOf } from '#core/observe'
import { retry } from '../../platform/time/wait'
import type { Cluster } from '../cluster'
import { MANAGED_LIMITS } from '../limits'
import { timingOf } from '../node-config'
import { restartStatusOf } from '../restart-status'
import type { RestartStatus } from '../rollout-rules'

/** A member that lags by more than this at a preflight is not caught up. */
const CATCH_UP = { timeoutMs: 2_000, intervalMs: MANAGED_LIMITS.changedObserveEveryMs }
/** Allows for several polls, each of which may wait for a member that hangs. */
export const CONDITION_TIMEOUT_MS = 12_000

export function currentLeader(cluster: Cluster): string | null {
  const moment = cluster.moment()
  return leaderOf(derive(moment, moment.atMs))
}

export const isResponding = (cluster: Cluster, nodeId: string): boolean =>
  cluster.observation(nodeId)?.reachability === 'ok'

export function electionTimeoutMs({ file }: Cluster): number {
  const { tickMs, electionTicks } = timingOf(file)
  return tickMs * electionTicks
}

/** Returns a function that gives the member's status from the latest observations. */
export function statusOf(cluster: Cluster, nodeId: string): () => RestartStatus {
  const statusAt = restartStatusOf(cluster, nodeId)
  return () => {
    const moment = cluster.moment()
    return statusAt(moment.observations, derive(moment, moment.atMs))
  }
}

/** Polls for a short while, until `holds`. */
export const holdsSoon = (
  cluster: Cluster,
  holds: () => boolean,
  timeoutMs: number = CATCH_UP.timeoutMs,
): Promise<boolean> =>
  retry(
    () => cluster.refresh().then(holds),
    (doesHold) => !doesHold && cluster.phase === 'running',
    { ...CATCH_UP, timeoutMs },
  )
