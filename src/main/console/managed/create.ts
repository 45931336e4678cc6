/** Creates a cluster: places its members and writes the files they need. */
import { randomUUID } from 'node:crypto'
import { fail, ok, textOf, type Result } from '#core/base'
import type { ProtocolName } from '#managed/core/machine'
import type { ShardTable } from '#core/observation'
import { PROTOCOLS, type ProtocolOptions } from '#managed/core/protocols'
import { firstTable } from '#managed/core/shards'
import type { HostSpec } from '../hosts'
import { clusterFolder, memberFolder, writeClusterFile, type ClusterFile } from './cluster-file'
import { ensureCredentials, generateSigningKeys } from './credentials'
import { checkConnectivity } from './connectivity'
import type { LifecycleCode } from './node'
import { tickFor } from './node-config'
import type { ManagedClustersOptions } from './dependencies'
import { choosePort } from './ports'
import { selectVoters } from './shards/voters'

export interface Placement {
  /** Hosts that members are assigned to round-robin. Empty for the local machine. */
  readonly places?: readonly HostSpec[]
  /** Port of the first member on each host. Absent to use any free port. */
  readonly port?: number | undefined
  /** Number of witnesses (voters without data), numbered after the data members. */
  readonly witnesses?: number | undefined
  /** Initial number of data groups. Absent if it is not sharded. */
  readonly shards?: number | undefined
  readonly commit?: ShardTable['commit'] | undefined
}

interface ClusterRequest extends Placement {
  readonly name: string
  readonly count: number
  readonly protocol: ProtocolName
  readonly options: ProtocolOptions | undefined
}

/** Plans the cluster file without changing anything. */
export async function planCluster(
  { name, count, protocol, options, places = [], port: first, witnesses = 0, shards, commit }: ClusterRequest,
  { hostOf, zoneOf, nowMs }: ManagedClustersOptions,
  clusters: readonly ClusterFile[],
): Promise<Result<ClusterFile, LifecycleCode>> {
  const founders: ClusterFile['founders'] = []
  const fixed = first === undefined ? {} : { port: first }
  for (let i = 1; i <= count + witnesses; i += 1) {
    const host = places[(i - 1) % places.length]
    const member = { nodeId: `n${i}`, ...(host && { host }) }
    const port = await choosePort(member, { ...fixed, nodes: founders }, clusters, hostOf)
    if (!port.ok) return port
    founders.push({ ...member, port: port.value, member: i <= count ? 'voter' : 'witness' })
  }
  const connectivity = places.length > 1 ? await checkConnectivity(founders, hostOf) : ok(0)
  if (!connectivity.ok) return connectivity
  const file: ClusterFile = {
    version: 2,
    clusterId: `sandbox-${randomUUID().slice(0, 8)}`,
    name,
    createdAtMs: nowMs(),
    running: false,
    protocol,
    ...(options === undefined ? {} : { options }),
    founders,
    nodes: founders,
    nextNode: founders.length + 1,
    ...fixed,
    ...tickFor(connectivity.value),
  }
  if (shards === undefined) return ok(file)
  const nodes = founders.map((each) => ({ id: each.nodeId, zone: zoneOf(file.clusterId, each) }))
  const [table, voters] = [firstTable(shards, nodes, commit), selectVoters(nodes)]
  const members = founders.map((each) =>
    voters.includes(each.nodeId) ? each : { ...each, member: 'learner' as const },
  )
  return table.ok
    ? ok({ ...file, founders: members, nodes: members, shards: { firstTable: table.value } })
    : fail('start-failed', textOf(table.error, 'message'), textOf(table.error, 'hint'))
}

export async function provisionCluster(
  file: ClusterFile,
  { directory, hostOf }: ManagedClustersOptions,
): Promise<Result<ClusterFile, LifecycleCode>> {
  const home = clusterFolder(directory, file.clusterId)
  // Written first: if the console exits midway, the next one lists the cluster and its files on the hosts can be
  // removed.
  const recorded = await writeClusterFile(home, file)
  if (!recorded.ok) return recorded
  const folders = file.founders.map((each) => memberFolder(file, each, hostOf))
  const credentials = await ensureCredentials(home, file.clusterId, folders)
  if (!credentials.ok) return credentials
  const keys = PROTOCOLS[file.protocol].toleratesByzantine ? await generateSigningKeys(home, folders) : null
  if (keys !== null && !keys.ok) return keys
  const complete = keys === null ? file : { ...file, ...keys.value }
  const written = await writeClusterFile(home, complete)
  return written.ok ? ok(complete) : written
}
