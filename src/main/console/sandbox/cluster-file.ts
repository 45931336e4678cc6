/** What is remembered of a local cluster: `<sandboxes>/<id>/cluster.json`, replaced as a whole. */
import { readFile, readdir, stat } from 'node:fs/promises'
import path from 'node:path'
import * as v from 'valibot'
import type { Result } from '../../../core/base'
import { fail, ok } from '../../../core/base'
import { MEMBER_KINDS } from '../../../core/machine'
import { PROTOCOL_NAMES, type ProtocolOptions } from '../../../core/protocols'
import { SHARDED_PROTOCOL } from '../../../core/wire'
import { clusterId, clusterName, memberPort, protocolOptions, sandboxNodeId } from '../../../contract/fields'
import { shardTableSchema } from '../../../contract/shard-schemas'
import { shardGroupId } from '../../../contract/shards'
import { localFolder, type Folder, type Host, type HostCode } from '../hosts'
import type { MemberFolder } from './credentials'
import { SANDBOX_LIMITS } from './limits'

const text = v.pipe(v.string(), v.minLength(1), v.maxLength(1_024))
/** `address` is the one that the hosts use among themselves. */
export const placeSchema = v.object({ name: text, address: text, directory: text, config: v.exactOptional(text) })
const node = v.object({
  nodeId: sandboxNodeId,
  port: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(65_535)),
  /** Absent where it runs on the console's machine. */
  host: v.exactOptional(placeSchema),
})
const member = v.object({ ...node.entries, member: v.picklist(MEMBER_KINDS) })
const NODES_MAX = 64
const members = v.pipe(v.array(member), v.minLength(1), v.maxLength(NODES_MAX))
const common = {
  clusterId,
  /** As it was created; the console's list holds its name of today. */
  name: clusterName,
  createdAtMs: v.number(),
  /** It ran when this was written: it is started again with the console. */
  running: v.boolean(),
}
const schema = v.object({
  ...common,
  version: v.literal(2),
  /** Counts the changes of a cluster on other hosts, where several consoles may have it. */
  revision: v.exactOptional(v.pipe(v.number(), v.integer(), v.minValue(0))),
  protocol: v.picklist(PROTOCOL_NAMES),
  /** Between two ticks, where its hosts are far apart; left out: the usual time. */
  tickMs: v.exactOptional(v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(10_000))),
  /** The port of the first member on each host, also for members that join later; left out: any free ports. */
  port: v.exactOptional(memberPort),
  /** Hosts that were out of reach when a member there was stopped or removed: it may still run. */
  unreached: v.exactOptional(v.pipe(v.array(placeSchema), v.maxLength(NODES_MAX))),
  /** What its nodes run with; absent where it was created with none. */
  options: v.exactOptional(protocolOptions),
  /** How many forced recoveries were begun. Each one ends the sessions of clients; left out: none. */
  recoveries: v.exactOptional(v.pipe(v.number(), v.safeInteger(), v.minValue(0))),
  /** Left out unless it is sharded. Its nodes are then the voters and learners of the configuration group. */
  shards: v.exactOptional(
    v.object({
      /** The members keep the table of today. */
      firstTable: shardTableSchema,
      /** How many forced recoveries were begun in each group that has had any. */
      recoveries: v.exactOptional(
        v.array(v.object({ group: shardGroupId, count: v.pipe(v.number(), v.safeInteger(), v.minValue(0)) })),
      ),
    }),
  ),
  /** The members that it was created with: what a log begins with. */
  founders: members,
  nodes: v.pipe(
    v.array(
      v.object({
        ...member.entries,
        /** It has run. Without this, a folder that was emptied would pass for that of a new node. */
        lived: v.exactOptional(v.literal(true)),
        /**
         * Where members are fixed: it lost its log and comes back under its own name; until it says that it votes
         * again.
         */
        refills: v.exactOptional(v.literal(true)),
        /** It was given up: the others go on without it, so it must not start again. */
        lost: v.exactOptional(v.literal(true)),
        /**
         * A later leader that lacked what it had committed. So its data is not that of the others, until it is
         * replaced.
         */
        lackedBy: v.exactOptional(node.entries.nodeId),
        /** The members there were when it joined, itself included; absent of a founder. */
        among: v.exactOptional(members),
      }),
    ),
    v.minLength(1),
    v.maxLength(NODES_MAX),
  ),
  /**
   * The number of the next node: a node that was removed does not come back under its name, for what the group has of
   * it (a witness has no data) would be untrue.
   */
  nextNode: v.pipe(v.number(), v.integer(), v.minValue(2)),
  /** PBFT: every member's public key. */
  publicKeys: v.exactOptional(
    v.pipe(
      v.array(v.object({ nodeId: node.entries.nodeId, key: v.pipe(v.string(), v.maxLength(256)) })),
      v.maxLength(NODES_MAX),
    ),
  ),
  /** PBFT: the public key of its clients; absent of a cluster that was created before they signed. */
  clientKey: v.exactOptional(v.pipe(v.string(), v.maxLength(256))),
  /** PBFT: what the members proved of each other, until an operator trusts them again. */
  proofs: v.exactOptional(
    v.pipe(
      v.array(
        v.object({
          nodeId: node.entries.nodeId,
          text: v.pipe(v.string(), v.maxLength(1024)),
          proof: v.pipe(v.string(), v.maxLength(1024)),
        }),
      ),
      v.maxLength(NODES_MAX),
    ),
  ),
})
export type ClusterFile = v.InferOutput<typeof schema>
export type ClusterFileMember = v.InferOutput<typeof member>

/** Before there was a choice of protocols, every cluster was one of Raft, and its members were for good. */
const firstVersion = v.pipe(
  v.object({ ...common, version: v.literal(1), nodes: v.pipe(v.array(node), v.minLength(1), v.maxLength(NODES_MAX)) }),
  v.transform(({ nodes, ...rest }): ClusterFile => {
    const voters = nodes.map((each) => ({ ...each, member: 'voter' as const }))
    return { ...rest, version: 2, protocol: 'raft', founders: voters, nodes: voters, nextNode: nodes.length + 1 }
  }),
)
/**
 * A sharded cluster is stored as a kind of its own. So an older console names it and leaves it alone, and does not
 * start it as one Raft group.
 */
const sharded = v.pipe(
  v.object({ ...schema.entries, protocol: v.literal(SHARDED_PROTOCOL), shards: v.unwrap(schema.entries.shards) }),
  v.transform((file): ClusterFile => ({ ...file, protocol: 'raft' })),
)
export const asStored = (file: ClusterFile): object =>
  file.shards === undefined ? file : { ...file, protocol: SHARDED_PROTOCOL }

const anyVersion = v.union([schema, sharded, firstVersion])

/** Returns null if this is no cluster file of any version. */
export function parseClusterFile(content: unknown): ClusterFile | null {
  const parsed = v.safeParse(anyVersion, content)
  return parsed.success ? parsed.output : null
}

const ofAnyKind = v.object({ name: clusterName, protocol: v.pipe(v.string(), v.regex(/^[\w .+-]{1,64}$/)) })

/** Names a cluster whose kind this console does not know; null if the content is anything else. */
export function unknownKind(content: unknown): string | null {
  const parsed = v.safeParse(ofAnyKind, content)
  if (!parsed.success || [...PROTOCOL_NAMES, SHARDED_PROTOCOL].includes(parsed.output.protocol)) return null
  return `${JSON.stringify(parsed.output.name)} is a cluster of the kind "${parsed.output.protocol}", which this console does not know. A newer Quorate made it.`
}

/** Marks exactly these members as given up. Giving up any begins a forced recovery. */
export const withLost = (file: ClusterFile, nodeIds: readonly string[]): ClusterFile => ({
  ...file,
  ...(nodeIds.length > 0 && { recoveries: (file.recoveries ?? 0) + 1 }),
  nodes: file.nodes.map(({ lost: _, ...each }) => (nodeIds.includes(each.nodeId) ? { ...each, lost: true } : each)),
})

export const withOptions = ({ options: _, ...file }: ClusterFile, options: ProtocolOptions): ClusterFile =>
  Object.keys(options).length === 0 ? file : { ...file, options }

const FILE = 'cluster.json'

/** Where a member runs, as far as that is remembered. */
export type Placed = Pick<ClusterFileMember, 'nodeId' | 'host'>

/** Returns the machine on which a member runs. */
export type HostOf = (member: Placed) => Host

/** Returns each machine of a cluster once. */
export const hostsOf = ({ nodes }: ClusterFile, hostOf: HostOf): readonly Host[] => [
  ...new Set(nodes.map((each) => hostOf(each))),
]

/** Returns the cluster's own folder, on the console's machine. `sandboxes` holds the folders of all clusters. */
export const homeOf = (sandboxes: string, clusterId: string): Folder => localFolder(path.join(sandboxes, clusterId))

export const memberFolder = (
  { clusterId }: Pick<ClusterFile, 'clusterId'>,
  member: Placed,
  hostOf: HostOf,
): MemberFolder => ({ nodeId: member.nodeId, folder: hostOf(member).folder(`${clusterId}/${member.nodeId}`) })

export const writeClusterFile = (home: Folder, file: ClusterFile): Promise<Result<null, HostCode>> =>
  home.write(FILE, `${JSON.stringify(asStored(file), null, 2)}\n`)

export interface FoundClusters {
  readonly files: readonly ClusterFile[]
  /** Folders whose cluster.json cannot be used, and why; or the folder of them all. They are left as they are. */
  readonly unreadable: readonly { readonly directory: string; readonly reason: string }[]
}

export async function readClusterFiles(sandboxes: string): Promise<FoundClusters> {
  const files: ClusterFile[] = []
  const unreadable: { directory: string; reason: string }[] = []
  const entries = await readdir(sandboxes, { withFileTypes: true }).catch((error: NodeJS.ErrnoException) => {
    // A folder that is out of reach is not an empty one.
    if (error.code !== 'ENOENT')
      unreadable.push({ directory: sandboxes, reason: `The folder could not be read: ${error.code ?? error.message}.` })
    return []
  })
  for (const entry of entries.filter((each) => each.isDirectory())) {
    const directory = path.join(sandboxes, entry.name)
    const read = await readClusterFile(directory)
    if (!read.ok) unreadable.push({ directory, reason: read.error.message })
    else if (read.value.clusterId !== entry.name)
      unreadable.push({ directory, reason: `It says that it is cluster ${read.value.clusterId}.` })
    else files.push(read.value)
  }
  return { files: files.sort((a, b) => a.createdAtMs - b.createdAtMs), unreadable }
}

async function readClusterFile(directory: string): Promise<Result<ClusterFile, 'unreadable'>> {
  try {
    const file = path.join(directory, FILE)
    if ((await stat(file)).size > SANDBOX_LIMITS.clusterFileBytesMax) return fail('unreadable', `${FILE} is too large.`)
    const content: unknown = JSON.parse(await readFile(file, 'utf8'))
    const parsed = parseClusterFile(content)
    return parsed === null
      ? fail('unreadable', unknownKind(content) ?? `${FILE} does not hold what is expected.`)
      : ok(parsed)
  } catch (error) {
    return fail(
      'unreadable',
      `${FILE} could not be read: ${error instanceof SyntaxError ? 'it is not JSON' : String((error as NodeJS.ErrnoException).code)}.`,
    )
  }
}
