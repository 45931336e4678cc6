/** A new cluster: where its members run, and the files that they need. */
import { randomUUID } from 'node:crypto'
import { fail, ok, type Result } from '../../../core/base'
import type { ProtocolName } from '../../../core/machine'
import type { ShardTable } from '../../../core/observation'
import { PROTOCOLS, type ProtocolOptions } from '../../../core/protocols'
import { firstTable } from '../../../core/shards'
import type { Place } from '../hosts'
import { homeOf, memberFolder, writeClusterFile, type ClusterFile } from './cluster-file'
import { makeCredentials, makeSigningKeys } from './credentials'
import { hearEachOther } from './hearing'
import type { LifeCode } from './node'
import { tickFor } from './node-start'
import type { SandboxOptions } from './owner'
import { choosePort } from './ports'
import { votersAmong } from './shards/voters'

export interface Placement {
  /** The members are dealt out to these hosts in turn; none: this machine. */
  readonly places?: readonly Place[]
  /** The port of the first member on each host; left out: any free ports. */
  readonly port?: number | undefined
  /** How many members that only vote follow those with data. */
  readonly witnesses?: number | undefined
  /** How many groups hold the data at first; left out: it is not sharded. */
  readonly shards?: number | undefined
  readonly commit?: ShardTable['commit'] | undefined
}

interface Wanted extends Placement {
  readonly name: string
  readonly count: number
  readonly protocol: ProtocolName
  readonly options: ProtocolOptions | undefined
}

/** Changes nothing. */
export async function planCluster(
  { name, count, protocol, options, places = [], port: first, witnesses = 0, shards, commit }: Wanted,
  { hostOf, zoneOf, nowMs }: SandboxOptions,
  clusters: readonly ClusterFile[],
): Promise<Result<ClusterFile, LifeCode>> {
  const founders: ClusterFile['founders'] = []
  const fixed = first === undefined ? {} : { port: first }
  for (let i = 1; i <= count + witnesses; i += 1) {
    const host = places[(i - 1) % places.length]
    const member = { nodeId: `n${i}`, ...(host && { host }) }
    const port = await choosePort(member, { ...fixed, nodes: founders }, clusters, hostOf)
    if (!port.ok) return port
    founders.push({ ...member, port: port.value, member: i <= count ? 'voter' : 'witness' })
  }
  const heard = places.length > 1 ? await hearEachOther(founders, hostOf) : ok(0)
  if (!heard.ok) return heard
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
    ...tickFor(heard.value),
  }
  if (shards === undefined) return ok(file)
  const nodes = founders.map((each) => ({ id: each.nodeId, zone: zoneOf(file.clusterId, each) }))
  const [table, voters] = [firstTable(shards, nodes, commit), votersAmong(nodes)]
  const members = founders.map((each) =>
    voters.includes(each.nodeId) ? each : { ...each, member: 'learner' as const },
  )
  return table.ok
    ? ok({ ...file, founders: members, nodes: members, shards: { firstTable: table.value } })
    : fail('start-failed', table.error.message, table.error.hint)
}

export async function makeFiles(
  file: ClusterFile,
  { directory, hostOf }: SandboxOptions,
): Promise<Result<ClusterFile, LifeCode>> {
  const home = homeOf(directory, file.clusterId)
  // Comes first: if the console ends in the middle, the next one lists the cluster, and what lies on the hosts can be
  // removed.
  const begun = await writeClusterFile(home, file)
  if (!begun.ok) return begun
  const folders = file.founders.map((each) => memberFolder(file, each, hostOf))
  const proven = await makeCredentials(home, file.clusterId, folders)
  if (!proven.ok) return proven
  const keys = PROTOCOLS[file.protocol].mayLie ? await makeSigningKeys(home, folders) : null
  if (keys !== null && !keys.ok) return keys
  const whole = keys === null ? file : { ...file, ...keys.value }
  const written = await writeClusterFile(home, whole)
  return written.ok ? ok(whole) : written
}
