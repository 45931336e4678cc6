/** Keeps a restart from starting a second primary. A server without standby.signal starts as one. */
import { bySurface, remedy, t } from '#core/base'
import { managerOf, type NodeObservation } from '#core/observation'
import type { RestartHook } from '#console/operations/restart/hook'
import { wholeConditions } from '#console/operations/repair/start-role'
import { OperationError, type ClusterSnapshot } from '#console/operations/verb'
import type { PostgresControl } from './control'
import { DESCRIBE_DIRECTORY, findDataDirectory } from './data-directory'
import { limitsCondition, loweredLimits } from './pending-limits'
import { CHECK_TIMEOUT_MS, type PgCondition } from './promotion-conditions'
import { named, observationOf } from './server'

/** True if another member is a primary, or is streamed from without being known as a standby. */
function hasOtherPrimary(observations: readonly NodeObservation[], memberId: string): boolean {
  const standbys = observations.filter(({ groups }) => groups[0]?.role === 'standby').map(({ nodeId }) => nodeId)
  return observations.some(({ groups }) =>
    groups.some(({ leaderId }) => ![null, memberId, ...standbys].some((id) => id === leaderId)),
  )
}

function roleConditions(cluster: ClusterSnapshot, memberId: string): PgCondition[] {
  const [member, service] = [named(cluster, memberId), cluster.services[memberId]]
  const role = observationOf(cluster, memberId)?.groups[0]?.role
  // The hand-over marks a primary as a standby.
  if (service === undefined || role === 'primary') return []
  const { name } = member
  const condition: PgCondition = {
    code: 'starts-as-standby',
    text: t`No second primary will be started`,
    command: DESCRIBE_DIRECTORY,
    canWaive: true,
    timeoutMs: CHECK_TIMEOUT_MS,
    async check(context) {
      const directory = await findDataDirectory(context, cluster, member, service)
      // A running standby has started as one.
      if (directory === null ? role === 'standby' : directory.startsAsStandby) return null
      const { observations } = (await context.observe()).moment
      // The gate judges whether a member that does not respond may have been promoted.
      if (role !== 'standby' && !hasOtherPrimary(observations, memberId)) return null
      if (directory === null)
        throw new OperationError({
          message: t`The data directory of ${name} cannot be read, so it may start as a primary.`,
          advice: bySurface(
            t`Set --pgdata and --run-as with quorate cluster service.`,
            t`Set the data directory and the system user ${remedy.with('cluster service')}`,
          ),
        })
      const message = t`${name} would start as a primary: ${directory.path} has no standby.signal.`
      const advice = t`Create standby.signal. If the member is a former primary, rejoin it with pg_rewind --write-recovery-conf.`
      // A manager's agent may create the file as it starts the server.
      if (managerOf(observations) === null) return { message, advice }
      throw new OperationError({ message, advice })
    },
  }
  return [condition]
}

export const restartHook: RestartHook<PostgresControl> = Object.assign(
  (cluster: ClusterSnapshot, memberId: string, isFollower: boolean, _facts?: unknown, isLeaderFirst = false) => ({
    conditions: [
      ...roleConditions(cluster, memberId),
      ...wholeConditions<PostgresControl>(cluster, memberId, async (context) => {
        const service = cluster.services[memberId]
        const found = service && (await findDataDirectory(context, cluster, named(cluster, memberId), service))
        return found?.path
      }),
      limitsCondition(cluster, named(cluster, memberId), isLeaderFirst, isFollower),
    ],
  }),
  { inPlace: loweredLimits },
)
