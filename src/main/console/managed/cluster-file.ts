/** Stored state of a managed cluster: `sandboxes/<id>/cluster.json`, always replaced as a whole. */
import { readFileSync } from 'node:fs'
import { readFile, readdir, stat } from 'node:fs/promises'
import path from 'node:path'
import * as v from 'valibot'
import { t, textOf, type Result, type Text, type Translations } from '#core/base'
import { decodeText, fail, ok } from '#core/base'
import { MEMBER_KINDS } from '#managed/core/machine'
import { PROTOCOL_NAMES, type ProtocolOptions } from '#managed/core/protocols'
import { SHARDED_PROTOCOL } from '#managed/core/wire'
import { clusterId, clusterName, memberPort, protocolOptions, managedNodeId } from '#contract/fields'
import { shardTableSchema } from '#contract/shard-schemas'
import { shardGroupId } from '#contract/shards'
import { localFolder, type Folder, type Host, type HostCode } from '../hosts'
import type { MemberFolder } from './credentials'
import { MANAGED_LIMITS } from './limits'

/** An object that keeps unknown fields, so that a save does not drop them. They are not part of its type. */
const retaining = v.looseObject as unknown as typeof v.object

const text = v.pipe(v.string(), v.minLength(1), v.maxLength(1_024))
/** `address` is used for traffic between hosts. */
export const hostSpecSchema = retaining({ name: text, address: text, directory: text, config: v.exactOptional(text) })
const node = retaining({
  nodeId: managedNodeId,
  port: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(65_535)),
  /** Absent if it runs on the local machine. */
  host: v.exactOptional(hostSpecSchema),
})
const member = retaining({ ...node.entries, member: v.picklist(MEMBER_KINDS) })
const NODES_MAX = 64
const members = v.pipe(v.array(member), v.minLength(1), v.maxLength(NODES_MAX))
const common = {
  clusterId,
  /** The name at creation. The console's cluster list holds the current name. */
  name: clusterName,
  createdAtMs: v.number(),
  /** True if it was running when the file was written, so it starts with the console. */
  running: v.boolean(),
}
const schema = retaining({
  ...common,
  version: v.literal(2),
  /** Change counter of a cluster on remote hosts, which several consoles may manage. */
  revision: v.exactOptional(v.pipe(v.number(), v.integer(), v.minValue(0))),
  protocol: v.picklist(PROTOCOL_NAMES),
  /** Tick interval for hosts with high latency. Absent for the default. */
  tickMs: v.exactOptional(v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(10_000))),
  /** Port of the first member on each host, including members added later. Absent to use any free port. */
  port: v.exactOptional(memberPort),
  /** Hosts that were unreachable when a member on them was stopped or removed. That member may still be running. */
  unreached: v.exactOptional(v.pipe(v.array(hostSpecSchema), v.maxLength(NODES_MAX))),
  /** Protocol options of its nodes. Absent if it was created with none. */
  options: v.exactOptional(protocolOptions),
  /** Number of forced recoveries started; absent if none. Each one invalidates client sessions. */
  recoveries: v.exactOptional(v.pipe(v.number(), v.safeInteger(), v.minValue(0))),
  /** Present only if it is sharded. Its nodes are then the voters and learners of the configuration group. */
  shards: v.exactOptional(
    retaining({
      /** The initial shard table. The members hold the current one. */
      firstTable: shardTableSchema,
      /** Number of forced recoveries started, for each group that has had any. */
      recoveries: v.exactOptional(
        v.array(retaining({ group: shardGroupId, count: v.pipe(v.number(), v.safeInteger(), v.minValue(0)) })),
      ),
    }),
  ),
  /** The initial members: the configuration that the log starts with. */
  founders: members,
  nodes: v.pipe(
    v.array(
      retaining({
        ...member.entries,
        /** Set once the node has run. Without it, a wiped folder would be mistaken for a new node's. */
        lived: v.exactOptional(v.literal(true)),
        /**
         * Rebuilding, with static membership: the node lost its log and rejoins under the same name. Set until it
         * reports that it votes again.
         */
        refills: v.exactOptional(v.literal(true)),
        /** Declared lost: the others continue without it, so it must not start again. */
        lost: v.exactOptional(v.literal(true)),
        /**
         * A later leader that lacked entries this node had committed. Its data diverges from the others' until it is
         * replaced.
         */
        lackedBy: v.exactOptional(node.entries.nodeId),
        /** The members at the time it joined, itself included. Absent for an initial member. */
        among: v.exactOptional(members),
      }),
    ),
    v.minLength(1),
    v.maxLength(NODES_MAX),
  ),
  /**
   * Number of the next node. Names of removed nodes are never reused, because the group's record of them (a witness has
   * no data) would be wrong.
   */
  nextNode: v.pipe(v.number(), v.integer(), v.minValue(2)),
  /** PBFT: every member's public key. */
  publicKeys: v.exactOptional(
    v.pipe(
      v.array(retaining({ nodeId: node.entries.nodeId, key: v.pipe(v.string(), v.maxLength(256)) })),
      v.maxLength(NODES_MAX),
    ),
  ),
  /** PBFT: the clients' public key. Absent in clusters created before clients signed requests. */
  clientKey: v.exactOptional(v.pipe(v.string(), v.maxLength(256))),
  /** PBFT: proofs of misbehaviour against members, retained until an operator trusts the member again. */
  proofs: v.exactOptional(
    v.pipe(
      v.array(
        retaining({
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

/** Version 1 files: always Raft, with static membership. */
const firstVersion = v.pipe(
  retaining({ ...common, version: v.literal(1), nodes: v.pipe(v.array(node), v.minLength(1), v.maxLength(NODES_MAX)) }),
  v.transform(({ nodes, ...rest }): ClusterFile => {
    const voters = nodes.map((each) => ({ ...each, member: 'voter' as const }))
    return { ...rest, version: 2, protocol: 'raft', founders: voters, nodes: voters, nextNode: nodes.length + 1 }
  }),
)
/**
 * A sharded cluster is stored under its own protocol name, so that an older console lists it but does not start it as a
 * single Raft group.
 */
const sharded = v.pipe(
  retaining({ ...schema.entries, protocol: v.literal(SHARDED_PROTOCOL), shards: v.unwrap(schema.entries.shards) }),
  v.transform((file): ClusterFile => ({ ...file, protocol: 'raft' })),
)
export const asStored = (file: ClusterFile): object =>
  file.shards === undefined ? file : { ...file, protocol: SHARDED_PROTOCOL }

const anyVersion = v.union([schema, sharded, firstVersion])

/** Parses a cluster file of any version. Returns null if it is invalid. */
export function parseClusterFile(content: unknown): ClusterFile | null {
  const parsed = v.safeParse(anyVersion, content)
  return parsed.success ? parsed.output : null
}

const anyKindSchema = v.object({ name: clusterName, protocol: v.pipe(v.string(), v.regex(/^[\w .+-]{1,64}$/)) })

/** Describes a cluster of a kind unknown to this console. Returns null for any other content. */
export function unknownKindMessage(content: unknown): Translations | null {
  const parsed = v.safeParse(anyKindSchema, content)
  if (!parsed.success || [...PROTOCOL_NAMES, SHARDED_PROTOCOL].includes(parsed.output.protocol)) return null
  return t`${JSON.stringify(parsed.output.name)} is a cluster of the kind "${parsed.output.protocol}", which this console does not support. A newer Quorate created it.`
}

/** Marks exactly these members as lost. A non-empty list starts a forced recovery. */
export const withLost = (file: ClusterFile, nodeIds: readonly string[]): ClusterFile => ({
  ...file,
  ...(nodeIds.length > 0 && { recoveries: (file.recoveries ?? 0) + 1 }),
  nodes: file.nodes.map(({ lost: _, ...each }) => (nodeIds.includes(each.nodeId) ? { ...each, lost: true } : each)),
})

export const withOptions = ({ options: _, ...file }: ClusterFile, options: ProtocolOptions): ClusterFile =>
  Object.keys(options).length === 0 ? file : { ...file, options }

const FILE = 'cluster.json'

/** A member and its stored host. */
export type PlacedMember = Pick<ClusterFileMember, 'nodeId' | 'host'>

/** Returns the host that a member runs on. */
export type HostOf = (member: PlacedMember) => Host

/** Returns the distinct hosts of a cluster. */
export const hostsOf = ({ nodes }: ClusterFile, hostOf: HostOf): readonly Host[] => [
  ...new Set(nodes.map((each) => hostOf(each))),
]

/** Returns the cluster's folder on the local machine. `root` is the parent of all cluster folders. */
export const clusterFolder = (root: string, clusterId: string): Folder => localFolder(path.join(root, clusterId))

/** Wraps a folder so that changes are discarded. */
export const readOnlyFolder = (folder: Folder): Folder => ({
  ...folder,
  write: () => Promise.resolve(ok(null)),
  remove: () => Promise.resolve(ok(null)),
  makeKey: () => Promise.resolve(fail('start-failed', t`${folder.path()} is open read-only.`)),
  protect: async (file) => ok((await folder.readPrivate(file)) === null ? 'missing' : 'private'),
})

export const memberFolder = (
  { clusterId }: Pick<ClusterFile, 'clusterId'>,
  member: PlacedMember,
  hostOf: HostOf,
): MemberFolder => ({ nodeId: member.nodeId, folder: hostOf(member).folder(`${clusterId}/${member.nodeId}`) })

export const writeClusterFile = (home: Folder, file: ClusterFile): Promise<Result<null, HostCode>> =>
  home.write(FILE, `${JSON.stringify(asStored(file), null, 2)}\n`)

export interface FoundClusters {
  readonly files: readonly ClusterFile[]
  /** Folders with an unusable cluster.json, or the root folder itself, with the reason. They are left untouched. */
  readonly unreadable: readonly { readonly directory: string; readonly reason: Text }[]
}

export async function readClusterFiles(root: string): Promise<FoundClusters> {
  const files: ClusterFile[] = []
  const unreadable: { directory: string; reason: Text }[] = []
  const entries = await readdir(root, { withFileTypes: true }).catch((error: NodeJS.ErrnoException) => {
    // An unreadable folder must not be treated as empty.
    if (error.code !== 'ENOENT')
      unreadable.push({ directory: root, reason: t`The directory could not be read: ${error.code ?? error.message}.` })
    return []
  })
  for (const entry of entries.filter((each) => each.isDirectory())) {
    const directory = path.join(root, entry.name)
    const read = await readClusterFile(directory)
    if (!read.ok) unreadable.push({ directory, reason: textOf(read.error, 'message') })
    else if (read.value.clusterId !== entry.name)
      unreadable.push({ directory, reason: t`The directory belongs to cluster ${read.value.clusterId}.` })
    else files.push(read.value)
  }
  return { files: files.sort((a, b) => a.createdAtMs - b.createdAtMs), unreadable }
}

/**
 * Returns a test for managed clusters that run wholly on this machine. It reads their files itself, because restored
 * alerts are routed before the clusters are loaded.
 */
export function sandboxTest(root: string): (clusterId: string) => boolean {
  const known = new Map<string, boolean>()
  function read(clusterId: string): boolean {
    try {
      const file = parseClusterFile(JSON.parse(readFileSync(path.join(root, clusterId, FILE), 'utf8')))
      return file?.nodes.every(({ host }) => host === undefined) === true
    } catch {
      // An attached cluster has no such file. In doubt, people are alerted.
      return false
    }
  }
  return (clusterId) => {
    if (!known.has(clusterId)) known.set(clusterId, read(clusterId))
    return known.get(clusterId) === true
  }
}

async function readClusterFile(directory: string): Promise<Result<ClusterFile, 'unreadable'>> {
  try {
    const file = path.join(directory, FILE)
    if ((await stat(file)).size > MANAGED_LIMITS.clusterFileBytesMax)
      return fail('unreadable', t`${FILE} is too large.`)
    const text = decodeText(await readFile(file), FILE)
    if (!text.ok) return fail('unreadable', textOf(text.error, 'message'))
    const content: unknown = JSON.parse(text.value)
    const parsed = parseClusterFile(content)
    return parsed === null
      ? fail('unreadable', unknownKindMessage(content) ?? t`${FILE} has unexpected content.`)
      : ok(parsed)
  } catch (error) {
    return fail(
      'unreadable',
      t`${FILE} could not be read: ${error instanceof SyntaxError ? t`it is not JSON` : String((error as NodeJS.ErrnoException).code)}.`,
    )
  }
}
