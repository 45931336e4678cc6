/**
 * What the console says to a node process and hears from it, over standard input and output (one core/base JSON line a
 * message), a utility process's parent port, or an SSH channel. A process whose control channel closes stops by itself.
 * The first message decides what the process is. Neither side trusts the other: each message goes through its schema.
 */
import * as v from 'valibot'
import { MEMBER_KINDS, type Control, type ControlOutcome } from '../core/machine'
import { VITAL_NAMES, type NodeObservation } from '../core/observation'
import { PROTOCOL_NAMES, PROTOCOLS } from '../core/protocols'
import { protocolOptions } from './fields'
import { loadSampleSchema, loadSettingsSchema } from './load'
import { probeNewsSchema, probePlanSchema } from './probe'
import { placementSchema, shardSchema, shardTableSchema } from './shard-schemas'

const TEXT_CHARACTERS_MAX = 4_096
const LIST_MAX = 64
const TABLE_CHANGE_CHARACTERS_MAX = 256 * 1024
const text = v.pipe(v.string(), v.maxLength(TEXT_CHARACTERS_MAX))
const name = v.pipe(text, v.minLength(1))
const whole = (min: number, max: number = Number.MAX_SAFE_INTEGER) =>
  v.pipe(v.number(), v.integer(), v.minValue(min), v.maxValue(max))
const between = (min: number, max: number) => v.pipe(v.number(), v.minValue(min), v.maxValue(max))
const list = <Schema extends v.GenericSchema>(schema: Schema) =>
  v.pipe(v.array(schema), v.maxLength(LIST_MAX), v.readonly())
const some = <Schema extends v.GenericSchema>(schema: Schema) =>
  v.pipe(v.array(schema), v.minLength(1), v.maxLength(LIST_MAX), v.readonly())

const peer = v.object({ nodeId: name, host: name, port: whole(1, 65_535) })
export type PeerAddress = Readonly<v.InferOutput<typeof peer>>

/** A member as a group begins with it. `member` left out: a voter. */
const member = v.object({ ...peer.entries, member: v.exactOptional(v.picklist(MEMBER_KINDS)) })
export type MemberAddress = Readonly<v.InferOutput<typeof member>>

/**
 * The way on for a group that has lost its majority for good: this node goes on with those that are left. What none of
 * them holds is lost.
 */
const forcedStart = v.object({
  /** The members that are left, this node included, as they were. */
  members: list(member),
  /** The last index of this node's log as the operator saw it: the start is forced on that log only, and once. */
  lastIndex: whole(0),
})
export type ForcedStart = Readonly<v.InferOutput<typeof forcedStart>>

/** How many forced recoveries each group with data has had. A group that is not named has had none. */
const groupRecoveries = list(v.object({ group: whole(1), count: whole(0) }))
export type GroupRecoveries = v.InferOutput<typeof groupRecoveries>

/** The rest of a start speaks of group 0, the configuration group, which has all processes as members. */
const shardsStart = v.object({
  /**
   * The table that the cluster was created with. It is the same at every start of every node: the log of group 0
   * changes it.
   */
  firstTable: shardTableSchema,
  /** Groups with data that this node is forced to go on with. */
  forced: v.exactOptional(list(v.object({ group: whole(1), ...forcedStart.entries }))),
  recoveries: v.exactOptional(groupRecoveries),
})

/**
 * What a member that signs its messages signs and checks with. Keys are Ed25519 in the encodings of RFC 8410, as
 * base64.
 */
const signingKeys = v.object({
  /**
   * The file with this node's private key (PKCS #8), in the node's own folder. The key itself travels over no channel.
   */
  privateKeyFile: name,
  /** Every member's public key (SPKI), its own included. */
  publicKeys: list(v.object({ nodeId: name, key: name })),
  /**
   * The public key (SPKI) whose private half the clients share: only commands signed with it are taken. Left out:
   * commands are not signed.
   */
  clientKey: v.exactOptional(name),
})
export type SigningKeys = Readonly<v.InferOutput<typeof signingKeys>>

/** That a member lied, for whoever has the keys of the cluster to check. `proof`: base64. */
const lieProof = v.object({ nodeId: name, text: name, proof: name })
export type LieProof = Readonly<v.InferOutput<typeof lieProof>>

const startNode = v.pipe(
  v.object({
    kind: v.literal('start-node'),
    clusterId: name,
    nodeId: name,
    /** The node's own folder. Holds the log and an identity file; a folder of another cluster or node is refused. */
    directory: name,
    /**
     * What the node proves to other members and to clients who it is with (runtime/trust). Only its owner can read the
     * file.
     */
    credentialsFile: name,
    /** The node has run before, in this folder: if its log is missing, it has lost data. */
    hasLived: v.boolean(),
    /**
     * The node has run and lost its log. It gets the log from the others, and stays silent until it cannot contradict
     * itself. Left out: no.
     */
    isRefill: v.exactOptional(v.boolean()),
    listen: v.object({ host: name, port: whole(0, 65_535) }),
    /** The members that the group was created with, or the current ones if this node joins later; itself included. */
    members: list(member),
    protocol: v.picklist(PROTOCOL_NAMES),
    options: protocolOptions,
    /** Null except in a recovery that an operator asked for. */
    forced: v.nullable(forcedStart),
    /** How many forced recoveries the group has had: each begins a new lineage of positions. Left out: none. */
    recoveries: v.exactOptional(whole(0)),
    /** Once, after terms or ballots are used up: they go on after this one. Left out: they are not restarted. */
    restartedTerm: v.exactOptional(whole(0)),
    /** Null if members sign nothing. */
    keys: v.nullable(signingKeys),
    /** What the members have proved of each other so far. */
    proofs: v.exactOptional(list(lieProof)),
    /** Only in a sharded cluster. */
    shards: v.exactOptional(shardsStart),
    timing: v.object({ tickMs: whole(1, 10_000), electionTicks: whole(2, 10_000), heartbeatTicks: whole(1, 10_000) }),
  }),
  v.check(({ members, nodeId }) => members.some((each) => each.nodeId === nodeId), 'the node itself is no member'),
  v.check(
    ({ members }) => new Set(members.map(({ nodeId }) => nodeId)).size === members.length,
    'a member is named twice',
  ),
  v.check(
    ({ protocol, keys }) => PROTOCOLS[protocol].mayLie === (keys !== null),
    'members have keys if they may lie, and only then',
  ),
  v.check(
    ({ members, keys }) =>
      keys === null ||
      (keys.publicKeys.length === members.length &&
        keys.publicKeys.every(({ nodeId }) => members.some((each) => each.nodeId === nodeId))),
    'every member has one key',
  ),
  v.check(({ timing }) => timing.heartbeatTicks < timing.electionTicks, 'heartbeats must come faster than elections'),
)
export type NodeStart = Readonly<v.InferOutput<typeof startNode>>

const startLoad = v.object({
  kind: v.literal('start-load'),
  /** Says whether clients ask the leader or count equal answers. */
  protocol: v.picklist(PROTOCOL_NAMES),
  isSharded: v.exactOptional(v.boolean()),
  members: some(peer),
  /** What the clients of the group prove who they are with. */
  credentialsFile: name,
  /** The file with the key that the group's clients sign with (PKCS #8); left out if they do not sign. */
  clientKeyFile: v.exactOptional(name),
  settings: loadSettingsSchema,
})
export type LoadStart = Readonly<v.InferOutput<typeof startLoad>>

const startProbe = v.object({
  ...v.pick(startLoad, ['protocol', 'isSharded', 'members', 'credentialsFile', 'clientKeyFile']).entries,
  kind: v.literal('start-probe'),
  plan: probePlanSchema,
})
export type ProbeStart = Readonly<v.InferOutput<typeof startProbe>>

/** What a node does to its own outgoing messages, per peer. Peers not named are left alone. */
const linkRule = v.object({
  to: name,
  cut: v.boolean(),
  latencyMs: between(0, 600_000),
  jitterMs: between(0, 600_000),
  loss: between(0, 1),
  bytesPerSecondMax: v.nullable(between(1, 1e12)),
  duplication: v.exactOptional(between(0, 1)),
})
export type LinkRule = Readonly<v.InferOutput<typeof linkRule>>

/** What a member that may lie does to the others; `honest` is what the protocol says. */
export const BEHAVIOURS = ['honest', 'equivocate', 'forge', 'silent'] as const
export type Behaviour = (typeof BEHAVIOURS)[number]

const control: v.GenericSchema<unknown, Control> = v.variant('kind', [
  v.object({ kind: v.literal('transfer-leadership'), to: v.nullable(name) }),
  v.object({
    kind: v.literal('change-members'),
    mode: v.picklist(['auto', 'joint', 'single']),
    changes: list(
      v.variant('kind', [
        v.object({
          kind: v.literal('set'),
          id: name,
          address: name,
          member: v.picklist(MEMBER_KINDS),
          promote: v.boolean(),
        }),
        v.object({ kind: v.literal('remove'), id: name, isRunning: v.exactOptional(v.boolean()) }),
      ]),
    ),
  }),
])

/**
 * A command of the configuration group of a sharded cluster that changes the table, as base64. The table's refusal is
 * `refused` with its sentence.
 */
const tableControl = v.object({
  kind: v.literal('change-table'),
  command: v.pipe(v.string(), v.maxLength(TABLE_CHANGE_CHARACTERS_MAX), v.base64()),
})

const toAgent = v.variant('kind', [
  startNode,
  startLoad,
  startProbe,
  /** Ends the load of a probe. `disturbed`: faults of somebody else are in force. `given-up`: only remove the keys. */
  v.object({ kind: v.literal('end-probe'), cluster: v.picklist(['whole', 'disturbed', 'given-up']) }),
  v.object({ kind: v.literal('observe'), id: whole(0) }),
  /** Replaces all rules in force. */
  v.object({ kind: v.literal('link-rules'), rules: list(linkRule) }),
  v.object({ kind: v.literal('load-settings'), settings: loadSettingsSchema }),
  /** If members may lie: lie from now on, or stop lying. */
  v.object({ kind: v.literal('behave'), behaviour: v.picklist(BEHAVIOURS) }),
  /** An operator trusts this member again, whatever it was proved to have done. */
  v.object({ kind: v.literal('trust'), nodeId: name }),
  /** Where the members are now: addresses only. Who is a member the protocol decides. `recoveries`: as at the start. */
  v.object({
    kind: v.literal('members'),
    members: some(peer),
    recoveries: v.exactOptional(whole(0)),
    groupRecoveries: v.exactOptional(groupRecoveries),
  }),
  /**
   * `group` left out: the group that holds the data, or in a sharded cluster the configuration group. Only a sharded
   * cluster has groups by number.
   */
  v.object({
    kind: v.literal('control'),
    id: whole(0),
    control: v.union([control, tableControl]),
    group: v.exactOptional(v.union([v.literal('configuration'), whole(0)])),
  }),
  /** Finish what is under way, flush, and end with exit code 0. */
  v.object({ kind: v.literal('stop') }),
])
export type ToAgent = v.InferOutput<typeof toAgent>
/** What is asked of a group, and of which. */
export type GroupControl = Pick<Extract<ToAgent, { kind: 'control' }>, 'control' | 'group'>

/** The message, or in words why it cannot be read. */
export function parseToAgent(message: unknown): ToAgent | string {
  const parsed = v.safeParse(toAgent, message, { abortEarly: true })
  if (parsed.success) return parsed.output
  const [issue] = parsed.issues
  return `${v.getDotPath(issue) ?? 'message'}: ${issue.message}`
}

const id = v.pipe(v.string(), v.maxLength(256))
const number = v.pipe(v.number(), v.finite())
const unknownSchema = v.object({
  unknown: v.picklist(['unreachable', 'not-reported', 'not-supported', 'not-measured', 'refused']),
})
const measured = <Schema extends v.GenericSchema>(schema: Schema) => v.union([schema, unknownSchema])
const rates = v.record(id, number)

const position = measured(v.object({ unit: v.picklist(['entries', 'bytes']), lineage: id, value: v.bigint() }))
const group = v.object({
  groupId: id,
  kind: v.exactOptional(v.picklist(['meta', 'shard'])),
  rule: v.exactOptional(
    v.union([v.picklist(['majority', 'byzantine', 'primary', 'all']), v.object({ read: number, write: number })]),
  ),
  role: measured(
    v.picklist(['leader', 'follower', 'candidate', 'learner', 'observer', 'witness', 'primary', 'standby', 'replica']),
  ),
  fence: measured(
    v.object({
      kind: v.picklist([
        'raft-term',
        'ballot',
        'view',
        'pg-timeline',
        'redis-epoch',
        'zab-epoch',
        'leader-epoch',
        'configuration',
      ]),
      value: v.bigint(),
      label: v.exactOptional(id),
    }),
  ),
  leaderId: measured(v.nullable(id)),
  members: measured(
    list(v.object({ id, name: id, address: id, voter: v.boolean(), witness: v.exactOptional(v.boolean()) })),
  ),
  log: v.object({
    firstAvailable: position,
    last: position,
    persisted: position,
    committed: position,
    applied: position,
    keptAfter: v.exactOptional(v.bigint()),
    keptBy: v.exactOptional(id),
  }),
  peers: list(
    v.object({
      id,
      stage: v.picklist(['sent', 'written', 'flushed', 'applied']),
      position,
      lag: v.object({
        entries: measured(v.bigint()),
        bytes: measured(v.bigint()),
        seconds: measured(number),
        silentForMs: measured(number),
        basis: v.picklist(['leader-progress', 'self-report-difference', 'server-computed']),
      }),
      flow: measured(id),
    }),
  ),
  refill: v.exactOptional(v.picklist(['others', 'view', 'checkpoint'])),
  lackedBy: v.exactOptional(id),
  route: v.exactOptional(v.picklist(['star', 'line'])),
  purpose: v.exactOptional(v.literal('configuration')),
  shard: v.exactOptional(shardSchema),
  placement: v.exactOptional(placementSchema),
  store: v.exactOptional(
    v.object({
      onlyHere: v.object({ updates: measured(whole(0)), oldestForMs: measured(number) }),
      conflicts: v.object({
        open: whole(0),
        settled: whole(0),
        keys: list(v.object({ key: id, versions: whole(0), sinceAtMs: measured(number) })),
      }),
      kept: v.object({ updates: whole(0), waitsFor: list(id) }),
    }),
  ),
})
const observation: v.GenericSchema<unknown, NodeObservation> = v.object({
  clusterId: id,
  nodeId: id,
  name: id,
  atMs: number,
  rttMs: measured(number),
  source: v.object({ endpoint: id, path: v.picklist(['process', 'direct', 'ssh', 'simulated']) }),
  reachability: v.picklist([
    'ok',
    'refused',
    'timeout',
    'auth-failed',
    'tunnel-down',
    'stopped',
    'ended',
    'damaged',
    'unknown',
  ]),
  reason: v.exactOptional(text),
  groups: list(group),
  links: list(
    v.object({
      peerId: id,
      connected: measured(v.boolean()),
      rttMs: measured(number),
      bytesPerSecond: measured(number),
      messagesPerSecond: rates,
      silentForMs: measured(number),
    }),
  ),
  alarms: list(v.object({ code: id, text, about: v.exactOptional(id), proof: v.exactOptional(text) })),
  version: measured(id),
  storage: v.object({
    usedBytes: measured(v.bigint()),
    inUseBytes: measured(v.bigint()),
    quotaBytes: measured(v.bigint()),
  }),
  vitals: v.exactOptional(
    v.object(Object.fromEntries(VITAL_NAMES.map((vital) => [vital, v.exactOptional(measured(between(-1e15, 1e15)))]))),
  ),
  extras: v.record(id, v.union([text, v.number(), v.bigint(), v.boolean()])),
})

const outcome: v.GenericSchema<unknown, ControlOutcome> = v.variant('kind', [
  v.object({ kind: v.literal('done') }),
  v.object({ kind: v.literal('not-leader'), leaderId: v.nullable(id) }),
  v.object({
    kind: v.literal('refused'),
    code: v.picklist([
      'change-in-flight',
      'not-supported',
      'no-such-member',
      'not-a-voter',
      'would-lose-quorum',
      'nothing-to-do',
      'not-ready',
    ]),
    message: text,
  }),
  v.object({ kind: v.literal('unknown'), why: v.picklist(['leadership-lost', 'stopped', 'timed-out']) }),
])

const FAILURES = [
  'port-in-use',
  'no-space',
  'disk-failed',
  'wrong-folder',
  'log-corrupt',
  'invariant-broken',
  'bad-start',
] as const
export type AgentFailureCode = (typeof FAILURES)[number]

const fromAgent = v.variant('kind', [
  /** The node is still reading its log. */
  v.object({ kind: v.literal('progress') }),
  v.object({ kind: v.literal('ready'), port: v.number(), recoveredEntries: v.number() }),
  /** The console fills in clusterId, nodeId, atMs, rttMs and source. */
  v.object({ kind: v.literal('observation'), id: v.number(), observation }),
  /** Something worth an observation now: role, term or leader changed. At most 20 a second. */
  v.object({ kind: v.literal('changed') }),
  v.object({ kind: v.literal('control-outcome'), id: v.number(), outcome }),
  v.object({ kind: v.literal('load-sample'), sample: loadSampleSchema }),
  v.object({ kind: v.literal('probe-news'), news: probeNewsSchema }),
  /** The process is about to end, and why. */
  v.object({ kind: v.literal('failed'), code: v.picklist(FAILURES), message: text, hint: text }),
  v.object({ kind: v.literal('log'), level: v.picklist(['info', 'warn', 'error']), text }),
])

export type FromAgent = v.InferOutput<typeof fromAgent>

/** The message; null if an agent may not send it. */
export function parseFromAgent(message: unknown): FromAgent | null {
  const parsed = v.safeParse(fromAgent, message, { abortEarly: true })
  return parsed.success ? parsed.output : null
}

export const AGENT_LIMITS = {
  lineBytesMax: 1024 * 1024,
  observeTimeoutMs: 1_000,
  controlTimeoutMs: 15_000,
  stopTimeoutMs: 5_000,
  /** While it reads its log, a node says at least this often that it goes on. */
  progressEveryMs: 1_000,
  /** A process that says nothing for this long while it starts is stuck. */
  startSilenceMs: 60_000,
} as const

/** Defaults on loopback: an election after 150 to 300 ms of silence. */
export const SANDBOX_TIMING = { tickMs: 15, electionTicks: 10, heartbeatTicks: 3 } as const

/** The folder beside that of a member, in which it notes how far its log has come (ADR 12). */
export const markFolderOf = (folder: string): string => `${folder}-mark`

/** True if the members of a cluster have such a folder. */
export const hasOutsideMarks = ({
  protocol,
  shards,
}: {
  readonly protocol: NodeStart['protocol']
  readonly shards?: unknown
}): boolean => PROTOCOLS[protocol].refusesOldCopies === true || shards !== undefined
