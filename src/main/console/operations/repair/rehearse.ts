/** Tells beforehand whether a rejoin would find a member's files. It only reads, as if the member had stopped. */
import type { Service } from '#contract/operation-settings'
import { asTranslations, joined, textOf, type Result, type Translations } from '#core/base'
import { besideServer } from '../deployment'
import { configFileOf } from '../member-facts'
import type { OperableCluster, OperationsPorts } from '../ports'
import { Session } from '../session'
import { snapshotOf, withDeployments } from '../snapshot'
import { OperationError, type ClusterSnapshot, type Context } from '../verb'
import { assertProven } from './host'
import { repairOf } from './request'
import { lastReports } from './start-role'

const TIMEOUT_MS = 15_000

export interface Obstacle {
  readonly memberId: string
  /** False: it could not be checked. */
  readonly isRefusal: boolean
  readonly reason: Translations
}

export interface Rehearsal {
  /** Why the cluster has no rejoin, whatever is set up. */
  readonly whyNotOffered?: Translations
  readonly obstacles: readonly Obstacle[]
}

export interface RehearsalHosts {
  /** Fails unless a script can run there without a temporary container. */
  readonly reach: (service: Service) => Promise<Result<unknown>>
  readonly inTurn: <Value>(host: string, work: () => Promise<Value>) => Promise<Value>
}

const asIfStopped = (snapshot: ClusterSnapshot, memberId: string): ClusterSnapshot => ({
  ...snapshot,
  moment: {
    ...snapshot.moment,
    observations: snapshot.moment.observations.filter(({ nodeId }) => nodeId !== memberId),
  },
  lastResponses: lastReports(snapshot),
})

async function locateFiles(
  context: Context<unknown>,
  { locate, syntax = {} }: OperableCluster,
  snapshot: ClusterSnapshot,
  memberId: string,
): Promise<void> {
  const repair = repairOf(asIfStopped(snapshot, memberId), { member: memberId, waive: [] })
  if ('code' in repair) throw new OperationError(repair)
  const inPlace: Context<unknown> = {
    ...context,
    shell: (id, script) => context.shell(id, besideServer(snapshot.services[id], script)),
  }
  configFileOf(repair, syntax)
  const target = await locate?.(inPlace, { ...repair, leader: repair.leader ?? repair.member })
  if (target) await assertProven(inPlace, target)
}

/** Of the members that have host commands. */
export async function rehearseRepairs(
  ports: OperationsPorts,
  clusterId: string,
  hosts: RehearsalHosts,
): Promise<Rehearsal> {
  const cluster = await ports.cluster(clusterId)
  if (!cluster?.locate) return { obstacles: [] }
  const saved = snapshotOf(cluster, ports)
  const lacking = cluster.repairHook?.rejoin?.whyNot?.(saved)
  if (lacking) return { whyNotOffered: lacking.message, obstacles: [] }
  const memberIds = saved.moment.expected.map(({ id }) => id).filter((id) => id in saved.services)
  const snapshot = await withDeployments(saved, cluster, ports)
  if ('code' in snapshot)
    return { obstacles: memberIds.map((memberId) => ({ memberId, isRefusal: false, reason: snapshot.message })) }
  const logins = await ports.logins(clusterId).catch(() => ({ operator: null, replication: null }))

  const check = async (memberId: string, service: Service): Promise<Obstacle[]> => {
    const reached = await hosts.reach(service)
    if (!reached.ok) {
      const reason = asTranslations(textOf(reached.error, 'message'))
      return [{ memberId, isRefusal: reached.error.code === 'unsupported', reason }]
    }
    const session = new Session(cluster, snapshot, logins, ports.shell)
    try {
      await session.attempt((context) => locateFiles(context, cluster, snapshot, memberId), TIMEOUT_MS)
      return []
    } catch (error) {
      const { message, advice } = session.explain(error)
      return [{ memberId, isRefusal: error instanceof OperationError, reason: joined(message, advice) }]
    } finally {
      session.close()
    }
  }
  const checks = Object.entries(snapshot.services)
    .filter(([id]) => memberIds.includes(id))
    .map(([id, service]) => hosts.inTurn(service.host, () => check(id, service)))
  return { obstacles: (await Promise.all(checks)).flat() }
}
