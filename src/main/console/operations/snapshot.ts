/** Takes the snapshot of a cluster from which plans are derived, and in which the gate judges. */
import { isDeepStrictEqual } from 'node:util'
import { controlledServices, readableServices } from '#contract/operation-settings'
import type { Refusal } from '#contract/operations'
import type { VerbInput } from '#contract/plans'
import { asTranslations, t, textOf } from '#core/base'
import { withFewerGroups } from '../clusters/leadership/stored'
import type { OperableCluster, OperationsPorts } from './ports'
import { replacedBy } from './set/restoring'
import type { ClusterSnapshot } from './verb'

type Services = ClusterSnapshot['services']

/** A snapshot is stored with its plan, and a member may report thousands. */
const LAST_GROUPS_MAX = 100

/** Adds to each service what its server has said about its files. */
const withReports = (services: Services, { info }: OperableCluster, ports: OperationsPorts): Services =>
  Object.fromEntries(
    Object.entries(services).map(([id, service]) => {
      const reported = ports.reportedOf?.(info.id, id)
      return [id, reported ? { ...service, reported } : service]
    }),
  )

const otherClustersIn = ({ observations }: ClusterSnapshot['moment']) =>
  observations.filter(({ isOtherCluster }) => isOtherCluster)

/** The server of another cluster is only compared. No verb may name it, and a snapshot has no commands for it. */
export function whyNotItsMember({ moment }: ClusterSnapshot, { member, to }: VerbInput): Refusal | null {
  const named = otherClustersIn(moment).find(({ nodeId }) => nodeId === member || nodeId === to)
  if (named === undefined) return null
  return {
    code: 'not-offered',
    message: t`The server at ${named.source.endpoint} belongs to another cluster, so Quorate does not act on it.`,
    advice: t`Check which cluster that server should belong to, and correct it on its host.`,
  }
}

/** For reading files, which needs no host commands. */
export const readableSnapshotOf = (cluster: OperableCluster, ports: OperationsPorts): ClusterSnapshot => ({
  ...snapshotOf(cluster, ports),
  services: withReports(readableServices(ports.settings(cluster.info.id).services), cluster, ports),
})

export function snapshotOf(cluster: OperableCluster, ports: OperationsPorts, view = cluster.view()): ClusterSnapshot {
  const { services, operatorUser, replicationUser } = ports.settings(cluster.info.id)
  const { moment, derivation } = view
  const others = new Set(otherClustersIn(moment).map(({ nodeId }) => nodeId))
  const own = Object.fromEntries(Object.entries(services).filter(([id]) => !others.has(id)))
  const replaced = replacedBy(cluster.runs?.() ?? [])
  const succession = ports.fleet.successionOf(cluster.info.id)
  return {
    info: cluster.info,
    moment,
    derivation,
    services: withReports(controlledServices(own), cluster, ports),
    readableIds: Object.keys(own),
    operatorUser: operatorUser ?? cluster.monitoringUser,
    lacksOperator: operatorUser === null,
    replicationUser,
    ...(succession && { succession }),
    ...(!cluster.info.isManaged && { leadership: withFewerGroups(ports.fleet.leadershipOf(cluster.info.id)) }),
    ...(replaced.length > 0 && { replaced }),
    promotedAtMs: cluster.promotedAtMs?.() ?? {},
    lastResponses: (cluster.lastResponses?.() ?? [])
      .filter(
        (last) =>
          !moment.observations.some(({ nodeId, reachability }) => nodeId === last.nodeId && reachability === 'ok'),
      )
      .map((last) => ({ ...last, groups: last.groups.slice(0, LAST_GROUPS_MAX) })),
  }
}

/** Adds to each service how its container is defined now. */
export async function withDeployments(
  snapshot: ClusterSnapshot,
  { readLaunch }: OperableCluster,
  ports: OperationsPorts,
): Promise<ClusterSnapshot | Refusal> {
  const services = { ...snapshot.services }
  const readings = Object.entries(services).map(async ([id, service]) => ({
    id,
    service,
    read: await ports.definitionOf?.(service),
  }))
  for (const { id, service, read } of await Promise.all(readings)) {
    if (read?.ok === false) return { code: 'unreachable', message: asTranslations(textOf(read.error, 'message')) }
    if (!read?.value) continue
    const { startup, ...defined } = read.value
    const launch = readLaunch?.(startup, defined.mounts) ?? { options: '' }
    services[id] = { ...service, deployment: { ...defined, launch } }
  }
  return { ...snapshot, services }
}

type Access = Pick<ClusterSnapshot, 'services' | 'operatorUser' | 'replicationUser'>

/** A server's first report of its files, or a rotated log, is no change. Another data directory or configuration is. */
export function hasSameAccess(planned: Access, now: Access): boolean {
  const accessOf = ({ services, operatorUser, replicationUser }: Access): unknown => [
    operatorUser,
    replicationUser,
    Object.fromEntries(
      Object.entries(services).map(([id, { reported, ...service }]) => {
        const known = (['dataDir', 'configFile'] as const).filter((name) => planned.services[id]?.reported?.[name])
        return [id, [service, known.map((name) => reported?.[name])]]
      }),
    ),
  ]
  return isDeepStrictEqual(accessOf(planned), accessOf(now))
}

/** The services as the cluster's settings have them. */
export const configuredServices = ({
  services,
}: {
  readonly services: Record<string, Record<string, unknown>>
}): object =>
  Object.fromEntries(
    Object.entries(services).map(([id, { deployment: _deployment, reported: _reported, ...service }]) => [id, service]),
  )
