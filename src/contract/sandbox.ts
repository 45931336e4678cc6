/** Local clusters of real processes: their life, and the faults in force. */
import * as v from 'valibot'
import type { Failure } from '../core/base'
import { MEMBER_KINDS, type MemberKind, type ProtocolName } from '../core/machine'
import type { ShardTable } from '../core/observation'
import { PROTOCOL_NAMES, PROTOCOLS, type OptionChange, type ProtocolOptions } from '../core/protocols'
import { BEHAVIOURS, type Behaviour, type NodeStart } from './agent'
import type { ClusterInfo } from './clusters'
import { call, stream } from './define'
import { acceptLoss, clusterId, clusterName, memberPort, nodeId, protocolOptions } from './fields'
import { CANCELLABLE, type Operation } from './operations'
import { ENTER_CODES, REACH_CODES, REJECTED_CODES } from './reach'
import { COMMIT_PROTOCOLS, shardGroupId, type Losses } from './shards'

/**
 * `damaged`: its process refuses to run with the log that it finds. `unknown`: it ran on another host, and no longer
 * answers.
 */
export type NodeProcessState =
  | 'starting'
  | 'running'
  | 'paused'
  | 'stopped'
  | 'killed'
  | 'failed'
  | 'damaged'
  | 'unknown'

/** True if the protocol has all of the options that are given. */
export const areOptionsOf = (protocol: ProtocolName, options: ProtocolOptions): boolean =>
  Object.keys(options).every((name) => name in PROTOCOLS[protocol].options)

/** What a change of the options would do, checked against the cluster as it is at this moment. */
export interface OptionsPlan {
  readonly changes: readonly OptionChange[]
  /** Restarted one after the other, whoever leads last; none where the cluster is stopped. */
  readonly restarts: readonly { readonly nodeId: string; readonly leads: boolean }[]
  /** Members without a process: they begin with the new values whenever they are started. */
  readonly later: readonly string[]
  /** How many voters may fail now; null where it is not known, or nobody runs. */
  readonly canLose: number | null
  /** Why it would be refused now; null where it would be done. */
  readonly refused: Failure<OptionsRefusal> | null
}

const OPTIONS_REFUSALS = ['nothing-to-do', 'needs-stop', 'would-lose-quorum', 'wrong-state'] as const
export type OptionsRefusal = (typeof OPTIONS_REFUSALS)[number]

/** A lie that is in force. */
export type Lie = Exclude<Behaviour, 'honest'>

export interface SandboxNode {
  readonly nodeId: string
  /** What it was started as; the members themselves say what each one is now. */
  readonly member: MemberKind
  readonly state: NodeProcessState
  readonly pid: number | null
  /** The host on which it runs, as SSH knows it; left out: the console's own machine. */
  readonly host?: string
  /** Its process runs an older version of the program than this console brings: an upgrade restarts it. */
  readonly isOutdated?: true
  /** Where it listens. */
  readonly address: string
  readonly port: number
  readonly directory: string
  readonly restarts: number
  /** What its process was started with; null where none runs. */
  readonly runsWith: ProtocolOptions | null
  /** Why it failed or stopped, in words. */
  readonly reason?: string
}

const probability = v.pipe(v.number(), v.minValue(0), v.maxValue(1))

/** What is done to the traffic from one node to another. A cut stops everything; the others add up. */
export const linkFaultSchema = v.object({
  kind: v.literal('link'),
  from: nodeId,
  to: nodeId,
  /** Apply it to the opposite direction too. */
  bothWays: v.boolean(),
  cut: v.boolean(),
  latencyMs: v.pipe(v.number(), v.minValue(0), v.maxValue(60_000)),
  jitterMs: v.pipe(v.number(), v.minValue(0), v.maxValue(60_000)),
  /** Share of messages that are lost. */
  loss: probability,
  /** Share of messages that arrive twice. Left out: none. */
  duplication: v.exactOptional(probability),
  /** null: no limit. */
  bytesPerSecondMax: v.nullable(v.pipe(v.number(), v.minValue(1_000))),
})
/** Nodes in different groups do not hear each other; a node named in no group is alone. */
export const partitionFaultSchema = v.object({
  kind: v.literal('partition'),
  groups: v.pipe(v.array(v.array(nodeId)), v.minLength(1), v.maxLength(7)),
})
export const faultSchema = v.variant('kind', [linkFaultSchema, partitionFaultSchema])
export type LinkFault = v.InferOutput<typeof linkFaultSchema>
export type PartitionFault = v.InferOutput<typeof partitionFaultSchema>
export type Fault = v.InferOutput<typeof faultSchema>

export interface FaultInForce {
  readonly id: string
  readonly fault:
    | Fault
    | { readonly kind: 'paused' | 'killed' | 'stopped'; readonly nodeId: string }
    | { readonly kind: 'lying'; readonly nodeId: string; readonly lie: Lie }
  readonly sinceMs: number
}

export interface SandboxState {
  /** Another console has removed it from its hosts. Only `sandbox.state` tells this. */
  readonly isGone?: boolean
  /** Hosts that were out of reach when their member left the cluster: its process and its data may still be there. */
  readonly formerHosts?: readonly string[]
  readonly clusterId: string
  /** The SSH configuration that knows its hosts, where that is not the user's own. */
  readonly sshConfig?: string
  /** How many forced recoveries it has had; left out: none. */
  readonly recoveries?: number
  readonly protocol: ProtocolName
  /** Left out unless the cluster is sharded. */
  readonly shards?: Pick<ShardTable, 'commit'>
  readonly phase: 'stopped' | 'starting' | 'running' | 'stopping'
  readonly nodes: readonly SandboxNode[]
  /** Every fault in force, killed, stopped and paused nodes included; each can be undone by its id. */
  readonly faults: readonly FaultInForce[]
  /** What its nodes are started with from now on. */
  readonly options: ProtocolOptions
  readonly timing: NodeStart['timing']
  /** What is being done to the cluster, or how that ended; null if nothing was begun. */
  readonly operation: Operation | null
  /** PBFT: members that are proved to have lied, until they are trusted again. */
  readonly proven?: readonly string[]
  /**
   * PBFT: the file with the key that clients sign their commands with. Left out where they do not: the cluster is older
   * than that.
   */
  readonly clientKeyFile?: string
  /** The file that clients prove with that they are clients of this cluster. */
  readonly credentialsFile: string
}

const hostText = v.pipe(v.string(), v.minLength(1), v.maxLength(1_024))
/**
 * A host as `ssh` knows it. `address` is the one that hosts use among themselves; left out: the one that SSH connects
 * to.
 */
const hostSchema = v.object({ name: hostText, address: v.exactOptional(hostText) })

/**
 * A change of the members. A new node is started by the console. A voter joins as a learner and votes once it has
 * caught up; a learner stays one until it is promoted; a witness votes and acknowledges from the beginning and keeps no
 * data, and cannot become anything else.
 */
export const memberChangeSchema = v.variant('kind', [
  v.object({
    kind: v.literal('add'),
    /** Left out: a voter. */ member: v.exactOptional(v.picklist(MEMBER_KINDS)),
    host: v.exactOptional(hostSchema),
  }),
  v.object({ kind: v.literal('remove'), nodeId, acceptLoss }),
  /** A learner becomes a voter. */
  v.object({ kind: v.literal('promote'), nodeId }),
  /**
   * A new node takes the place of a member and is of its kind: it catches up as a learner, then the group swaps the two
   * in one step. Answers with the new node once that has joined; `sandbox.watch` tells the rest.
   */
  v.object({
    kind: v.literal('replace'),
    nodeId,
    acceptLoss,
    /** Left out: the host of the member that goes. */ host: v.exactOptional(hostSchema),
  }),
  /**
   * The same for a damaged member: what it held comes back from the others, and only where a quorum of them agrees. The
   * new name matters: under the old one it would have forgotten how it voted. In PBFT, whose members are fixed, the
   * same node comes back, and votes again when it cannot contradict itself.
   */
  v.object({ kind: v.literal('refill'), nodeId, acceptLoss }),
])
export type SandboxMemberChange = v.InferOutput<typeof memberChangeSchema>

export interface MemberChanged {
  readonly nodeId: string
}

export interface ClusterRecovered extends MemberChanged {
  /** Left out unless the cluster is sharded. */
  readonly losses?: Losses
}

const LIFE_ERRORS = [
  'port-in-use',
  'no-space',
  'start-failed',
  'unreachable',
  ...REJECTED_CODES,
  'log-corrupt',
  'wrong-folder',
  'not-a-sandbox',
] as const
/**
 * `group-refused`: the group itself said no, and why. `unknown-outcome`: it was begun, and nobody said how it ended.
 */
const CONTROL_ERRORS = [
  'group-refused',
  'no-such-member',
  'unknown-outcome',
  'no-leader',
  'protocol-unsupported',
  'wrong-state',
  'not-a-sandbox',
] as const

const HOSTS_MAX = 64

/** How hosts are reached that a console has not been to. */
const sshEntries = {
  /** Another configuration than the user's own, as `ssh -F` takes it. */
  sshConfig: v.exactOptional(hostText),
  /** Hosts that were never seen are trusted from now on. */
  acceptNew: v.exactOptional(v.boolean()),
  /** Commands that the SSH configuration runs on the console's machine are allowed from now on. */
  allowCommands: v.exactOptional(v.boolean()),
}

const newClusterSchema = v.pipe(
  v.object({
    name: clusterName,
    nodes: v.number(),
    protocol: v.exactOptional(v.picklist(PROTOCOL_NAMES)),
    options: v.exactOptional(protocolOptions),
    /** Further members that only vote in the configuration group. Left out: none. */
    witnesses: v.exactOptional(v.number()),
    /** How many groups hold the data at first. Left out: one group for good. `checkShards` names the range. */
    shards: v.exactOptional(v.number()),
    commit: v.exactOptional(v.picklist(COMMIT_PROTOCOLS)),
    /** The members are dealt out to them in turn. Left out: this machine. */
    hosts: v.exactOptional(v.pipe(v.array(hostSchema), v.minLength(1), v.maxLength(HOSTS_MAX))),
    /**
     * The port of the first member on each host; further members there get the following ports. Left out: any free
     * ports.
     */
    port: v.exactOptional(memberPort),
    ...sshEntries,
  }),
  v.check(
    ({ nodes, protocol, shards }) => shards !== undefined || PROTOCOLS[protocol ?? 'raft'].sizes.includes(nodes),
    'The protocol takes other numbers of nodes.',
  ),
  v.check(
    ({ protocol, options }) => options === undefined || areOptionsOf(protocol ?? 'raft', options),
    'The protocol has none of these options.',
  ),
)
export type NewCluster = v.InferOutput<typeof newClusterSchema>

/** Hosts are logged in to, which may wait for a person, and get what they need, which may wait for a slow line. */
export const CREATE_TIMEOUT_MS = 10 * 60_000

export const sandboxContract = {
  'sandbox.create': call<ClusterInfo>()(
    newClusterSchema,
    ['name-taken', 'too-many', ...REACH_CODES, ...ENTER_CODES, ...LIFE_ERRORS],
    CREATE_TIMEOUT_MS,
  ),
  /** Takes up a cluster that runs on other hosts, from any of them. `name` is needed where there are several. */
  'sandbox.attach': call<ClusterInfo>()(
    v.object({ host: hostText, name: v.exactOptional(v.string()), ...sshEntries }),
    ['name-taken', 'name-needed', 'too-few-hosts', ...REACH_CODES, ...ENTER_CODES, ...LIFE_ERRORS],
    CREATE_TIMEOUT_MS,
  ),
  /**
   * Goes to all hosts of a cluster with what somebody allows beforehand. `sshConfig`: the cluster is reached by this
   * configuration from now on. Fails if no host is reached.
   */
  'sandbox.reach': call<null>()(
    v.object({ clusterId, ...sshEntries }),
    ['not-a-sandbox', ...REACH_CODES, ...ENTER_CODES, ...LIFE_ERRORS],
    CREATE_TIMEOUT_MS,
  ),
  /** Answers for a sharded cluster once its groups take writes, as `sandbox.create` does. */
  'sandbox.start': call<null>()(v.object({ clusterId }), LIFE_ERRORS),
  /** Asks its hosts now whether another console has started it. Starts no member. */
  'sandbox.look': call<null>()(v.object({ clusterId }), ['not-a-sandbox']),
  'sandbox.stop': call<null>()(v.object({ clusterId }), LIFE_ERRORS),
  /** Stops it and removes its folder and history. `name` repeats the name of the cluster. */
  'sandbox.delete': call<null>()(v.object({ clusterId, name: v.string() }), ['name-mismatch', ...LIFE_ERRORS]),
  'sandbox.state': call<SandboxState>()(v.object({ clusterId }), ['not-a-sandbox']),
  'sandbox.node': call<null>()(
    v.object({ clusterId, nodeId, action: v.picklist(['kill', 'stop', 'start', 'restart', 'pause', 'resume']) }),
    ['wrong-state', 'unsupported', ...LIFE_ERRORS],
  ),
  /** Makes a member of a PBFT cluster lie to the others, or be honest again. */
  'sandbox.lie': call<null>()(v.object({ clusterId, nodeId, behaviour: v.picklist(BEHAVIOURS) }), [
    'wrong-state',
    'protocol-unsupported',
    'not-a-sandbox',
  ]),
  /** Forgets what was proved against a member of a PBFT cluster: it counts for the margin again. */
  'sandbox.trust': call<null>()(v.object({ clusterId, nodeId }), ['wrong-state', 'not-a-sandbox']),
  /**
   * `not-caught-up` is told by `sandbox.watch` alone. A host that is new to the cluster is reached as at
   * `sandbox.create`.
   */
  'sandbox.member': call<MemberChanged>()(
    v.object({ clusterId, change: memberChangeSchema, ...sshEntries }),
    ['too-many', 'not-caught-up', 'may-lose-writes', ...REACH_CODES, ...ENTER_CODES, ...CONTROL_ERRORS, ...LIFE_ERRORS],
    CREATE_TIMEOUT_MS,
  ),
  /**
   * To the most up-to-date voter where `to` is null. Answers once another leads. `group`: of a sharded cluster; 0 or
   * left out: its configuration group.
   */
  'sandbox.transfer': call<null>()(
    v.object({ clusterId, to: v.nullable(nodeId), group: v.exactOptional(shardGroupId) }),
    CONTROL_ERRORS,
  ),
  /**
   * Goes on without a majority that is lost for good, led by the node that holds the most. What only the lost members
   * held is lost. `name` repeats the name of the cluster.
   */
  'sandbox.recover': call<ClusterRecovered>()(
    v.object({ clusterId, name: v.string() }),
    ['name-mismatch', 'still-quorate', ...CONTROL_ERRORS, ...LIFE_ERRORS],
    CREATE_TIMEOUT_MS,
  ),
  /**
   * Brings a cluster back whose terms or ballots are used up, so that nobody can be elected. All members must answer.
   * `name` repeats its name.
   */
  'sandbox.restartTerms': call<null>()(v.object({ clusterId, name: v.string() }), [
    'name-mismatch',
    'nothing-to-do',
    'wrong-state',
    'protocol-unsupported',
    'not-a-sandbox',
    ...LIFE_ERRORS,
  ]),
  /** What `sandbox.setOptions` would do. Changes nothing. What is left out stays as it is. */
  'sandbox.planOptions': call<OptionsPlan>()(v.object({ clusterId, options: protocolOptions }), [
    'protocol-unsupported',
    'not-a-sandbox',
  ]),
  /**
   * Remembers the options. In a running cluster the members are then restarted one at a time, which `sandbox.watch`
   * tells; it answers once that has begun. With nothing new it goes on with the members that still run with older
   * values.
   */
  'sandbox.setOptions': call<OptionsPlan>()(v.object({ clusterId, options: protocolOptions }), [
    ...OPTIONS_REFUSALS,
    'protocol-unsupported',
    ...LIFE_ERRORS,
  ]),
  /**
   * Ends a change of the options or a replacement as soon as nothing would be left half done. Members that were
   * restarted keep the new options, and so does whatever is started later. A new node that still catches up is taken
   * back. So are moves of slots that have not ended.
   */
  'sandbox.cancel': call<null>()(v.object({ clusterId, kind: v.picklist(CANCELLABLE) }), [
    'wrong-state',
    'not-a-sandbox',
  ]),
  /**
   * Restarts, one at a time, the members whose program is older than this console's; refuses if one is newer. Answers
   * once that has begun.
   */
  'sandbox.upgrade': call<null>()(v.object({ clusterId }), [...OPTIONS_REFUSALS, ...LIFE_ERRORS]),
  'sandbox.addFault': call<{ readonly faultId: string }>()(v.object({ clusterId, fault: faultSchema }), [
    'not-a-sandbox',
    'too-many',
  ]),
  /** Undoes one fault: a link is restored, a killed or stopped node is started, a paused one resumed. */
  'sandbox.removeFault': call<null>()(v.object({ clusterId, faultId: v.string() }), LIFE_ERRORS),
  'sandbox.healAll': call<null>()(v.object({ clusterId }), LIFE_ERRORS),
  'sandbox.watch': stream<SandboxState>()(v.object({ clusterId }), { policy: 'coalesce', itemsMax: 1 }),
} as const
