/**
 * The control protocol between the console and an agent process. It runs over stdin and stdout (one core/base JSON line
 * per message), a utility process's parent port, or an SSH channel. A process exits when its control channel closes.
 * The first message selects the kind of process. Neither side trusts the other: every message is validated against its
 * schema.
 */
import * as v from 'valibot'
import { MEMBER_KINDS, PROTOCOL_NAMES, PROTOCOLS, type Control, type ControlOutcome } from '#managed'
import { MEMBER_METRIC_NAMES, type NodeObservation } from '#core/observation'
import { protocolOptions } from './fields'
import { loadSampleSchema, loadSettingsSchema } from './load'
import { consistencyTestEventSchema, consistencyTestPlanSchema } from './consistency-test'
import { placementSchema, shardSchema, shardTableSchema } from './shard-schemas'
import { localizedSchema } from './texts'

const TEXT_CHARACTERS_MAX = 4_096
const LIST_MAX = 64
const TABLE_CHANGE_CHARACTERS_MAX = 256 * 1024
const text = v.pipe(v.string(), v.maxLength(TEXT_CHARACTERS_MAX))
/** It has room for two texts in four wordings. */
const localized = v.exactOptional(
  v.pipe(
    localizedSchema.wrapped,
    v.check((texts) => JSON.stringify(texts).length <= 8 * TEXT_CHARACTERS_MAX),
  ),
)
const name = v.pipe(text, v.minLength(1))
const integer = (min: number, max: number = Number.MAX_SAFE_INTEGER) =>
  v.pipe(v.number(), v.integer(), v.minValue(min), v.maxValue(max))
const between = (min: number, max: number) => v.pipe(v.number(), v.minValue(min), v.maxValue(max))
const list = <Schema extends v.GenericSchema>(schema: Schema) =>
  v.pipe(v.array(schema), v.maxLength(LIST_MAX), v.readonly())
const nonEmptyList = <Schema extends v.GenericSchema>(schema: Schema) =>
  v.pipe(v.array(schema), v.minLength(1), v.maxLength(LIST_MAX), v.readonly())

const peer = v.object({ nodeId: name, host: name, port: integer(1, 65_535) })
export type PeerAddress = Readonly<v.InferOutput<typeof peer>>

/** An initial member of a group. `member` defaults to a voter. */
const member = v.object({ ...peer.entries, member: v.exactOptional(v.picklist(MEMBER_KINDS)) })
export type MemberAddress = Readonly<v.InferOutput<typeof member>>

/**
 * Forced recovery of a group that has permanently lost its majority: this node continues with the surviving members.
 * Entries that none of them holds are lost.
 */
const forcedStart = v.object({
  /** The surviving members, including this node, in their previous form. */
  members: list(member),
  /**
   * The last log index that the operator saw on this node. The forced start applies only to that log, and only once.
   */
  lastIndex: integer(0),
})
export type ForcedStart = Readonly<v.InferOutput<typeof forcedStart>>

/** The number of forced recoveries per data group. A group that is not listed has had none. */
const groupRecoveries = list(v.object({ group: integer(1), count: integer(0) }))
export type GroupRecoveries = v.InferOutput<typeof groupRecoveries>

/**
 * Start settings of a sharded cluster. The other start fields describe group 0, the configuration group, which includes
 * all processes.
 */
const shardsStart = v.object({
  /**
   * The shard table at cluster creation. It is the same at every start of every node: changes come from the log of
   * group 0.
   */
  firstTable: shardTableSchema,
  /** Data groups that this node must recover by force. */
  forced: v.exactOptional(list(v.object({ group: integer(1), ...forcedStart.entries }))),
  recoveries: v.exactOptional(groupRecoveries),
})

/** The keys with which a member signs and verifies messages: Ed25519 in the encodings of RFC 8410, as base64. */
const signingKeys = v.object({
  /**
   * The file with this node's private key (PKCS #8), in the node's data folder. The key itself is never transmitted.
   */
  privateKeyFile: name,
  /** Every member's public key (SPKI), its own included. */
  publicKeys: list(v.object({ nodeId: name, key: name })),
  /**
   * The public key (SPKI) of the key pair that clients share. Only commands signed with it are accepted. Omitted if
   * commands are unsigned.
   */
  clientKey: v.exactOptional(name),
})
export type SigningKeys = Readonly<v.InferOutput<typeof signingKeys>>

/** Proof of a member's Byzantine behaviour, verifiable with the cluster's keys. `proof` is base64. */
const misbehaviourProof = v.object({ nodeId: name, text: name, proof: name })
export type MisbehaviourProof = Readonly<v.InferOutput<typeof misbehaviourProof>>

const startNode = v.pipe(
  v.object({
    kind: v.literal('start-node'),
    clusterId: name,
    nodeId: name,
    /** The node's data folder, with the log and an identity file. A folder of another cluster or node is rejected. */
    directory: name,
    /**
     * The credentials with which the node authenticates to members and clients (src/trust). Only the owner can read
     * the file.
     */
    credentialsFile: name,
    /** True if the node has run in this folder before. A missing log then means data loss. */
    hasLived: v.boolean(),
    /**
     * True if the node lost its log and is being rebuilt from the others. It does not vote until it cannot contradict
     * its earlier votes. Default: false.
     */
    isRefill: v.exactOptional(v.boolean()),
    listen: v.object({ host: name, port: integer(0, 65_535) }),
    /** The initial members of the group, or the current ones if this node joins later. Includes this node. */
    members: list(member),
    protocol: v.picklist(PROTOCOL_NAMES),
    options: protocolOptions,
    /** Null unless an operator requested a forced recovery. */
    forced: v.nullable(forcedStart),
    /** The group's number of forced recoveries; each starts a new lineage of log positions. Default: 0. */
    recoveries: v.exactOptional(integer(0)),
    /**
     * Set once after terms or ballots are exhausted: numbering continues after this value. Omitted if they are not
     * restarted.
     */
    restartedTerm: v.exactOptional(integer(0)),
    /** Null if members do not sign messages. */
    keys: v.nullable(signingKeys),
    /** The proofs of misbehaviour collected so far. */
    proofs: v.exactOptional(list(misbehaviourProof)),
    /** Only in a sharded cluster. */
    shards: v.exactOptional(shardsStart),
    /** The node refuses TLS connections without a post-quantum key exchange. Default: false. */
    requiresPostQuantum: v.exactOptional(v.boolean()),
    timing: v.object({
      tickMs: integer(1, 10_000),
      electionTicks: integer(2, 10_000),
      heartbeatTicks: integer(1, 10_000),
    }),
  }),
  v.check(({ members, nodeId }) => members.some((each) => each.nodeId === nodeId), 'the node itself is no member'),
  v.check(
    ({ members }) => new Set(members.map(({ nodeId }) => nodeId)).size === members.length,
    'a member is listed twice',
  ),
  v.check(
    ({ protocol, keys }) => PROTOCOLS[protocol].toleratesByzantine === (keys !== null),
    'members have keys exactly when the protocol is Byzantine fault tolerant',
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
  /** Determines whether clients query the leader or count matching responses. */
  protocol: v.picklist(PROTOCOL_NAMES),
  isSharded: v.exactOptional(v.boolean()),
  members: nonEmptyList(peer),
  /** The credentials with which the group's clients authenticate. */
  credentialsFile: name,
  /** The file with the clients' signing key (PKCS #8). Omitted if they do not sign. */
  clientKeyFile: v.exactOptional(name),
  settings: loadSettingsSchema,
})
export type LoadStart = Readonly<v.InferOutput<typeof startLoad>>

const startConsistencyTest = v.object({
  ...v.pick(startLoad, ['protocol', 'isSharded', 'members', 'credentialsFile', 'clientKeyFile']).entries,
  kind: v.literal('start-probe'),
  plan: consistencyTestPlanSchema,
})
export type ConsistencyTestStart = Readonly<v.InferOutput<typeof startConsistencyTest>>

/** Faults that a node injects into its outgoing messages, per peer. Other peers are unaffected. */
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

/** Byzantine behaviours of a member. `honest` follows the protocol. */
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
 * A base64 command for the configuration group that changes the shard table. A rejection is returned as `refused`, with
 * its message.
 */
const tableControl = v.object({
  kind: v.literal('change-table'),
  command: v.pipe(v.string(), v.maxLength(TABLE_CHANGE_CHARACTERS_MAX), v.base64()),
})

const toAgent = v.variant('kind', [
  startNode,
  startLoad,
  startConsistencyTest,
  /**
   * Stops the load of a consistency test. `disturbed`: faults from another source are active. `given-up`: the test is
   * aborted, so only remove its keys.
   */
  v.object({ kind: v.literal('end-probe'), cluster: v.picklist(['whole', 'disturbed', 'given-up']) }),
  v.object({ kind: v.literal('observe'), id: integer(0) }),
  /** Replaces all active rules. */
  v.object({ kind: v.literal('link-rules'), rules: list(linkRule) }),
  v.object({ kind: v.literal('load-settings'), settings: loadSettingsSchema }),
  /** Starts or stops Byzantine behaviour, if the protocol tolerates it. */
  v.object({ kind: v.literal('behave'), behaviour: v.picklist(BEHAVIOURS) }),
  /** An operator trusts this member again, despite any proof of misbehaviour. */
  v.object({ kind: v.literal('trust'), nodeId: name }),
  /** Updates member addresses only; the protocol decides membership. `recoveries` is as in `start-node`. */
  v.object({
    kind: v.literal('members'),
    members: nonEmptyList(peer),
    recoveries: v.exactOptional(integer(0)),
    groupRecoveries: v.exactOptional(groupRecoveries),
  }),
  /**
   * `group` defaults to the data group, or in a sharded cluster to the configuration group. Only sharded clusters have
   * numbered groups.
   */
  v.object({
    kind: v.literal('control'),
    id: integer(0),
    control: v.union([control, tableControl]),
    group: v.exactOptional(v.union([v.literal('configuration'), integer(0)])),
  }),
  /** Finishes pending work, flushes, and exits with code 0. */
  v.object({ kind: v.literal('stop') }),
])
export type ToAgent = v.InferOutput<typeof toAgent>
/** A control request and its target group. */
export type GroupControl = Pick<Extract<ToAgent, { kind: 'control' }>, 'control' | 'group'>

/** Returns the parsed message, or the validation error as text. */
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
    list(
      v.object({
        id,
        name: id,
        address: id,
        voter: v.boolean(),
        witness: v.exactOptional(v.boolean()),
        half: v.exactOptional(v.picklist(['outgoing', 'incoming'])),
      }),
    ),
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
      onlyHere: v.object({ updates: measured(integer(0)), oldestForMs: measured(number) }),
      conflicts: v.object({
        open: integer(0),
        settled: integer(0),
        keys: list(v.object({ key: id, versions: integer(0), sinceAtMs: measured(number) })),
      }),
      kept: v.object({ updates: integer(0), waitsFor: list(id) }),
    }),
  ),
})
const observation: v.GenericSchema<unknown, NodeObservation> = v.object({
  clusterId: id,
  nodeId: id,
  name: id,
  atMs: number,
  rttMs: measured(number),
  source: v.object({ endpoint: id, path: v.picklist(['process', 'direct', 'ssh', 'port-forward', 'simulated']) }),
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
      lossShare: v.exactOptional(number),
      keyExchange: v.exactOptional(v.nullable(measured(id))),
    }),
  ),
  alarms: list(v.object({ code: id, text, localized, about: v.exactOptional(id), proof: v.exactOptional(text) })),
  version: measured(id),
  storage: v.object({
    usedBytes: measured(v.bigint()),
    inUseBytes: measured(v.bigint()),
    quotaBytes: measured(v.bigint()),
  }),
  vitals: v.exactOptional(
    v.object(
      Object.fromEntries(
        MEMBER_METRIC_NAMES.map((metricName) => [metricName, v.exactOptional(measured(between(-1e15, 1e15)))]),
      ),
    ),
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
  /** The node is still replaying its log. */
  v.object({ kind: v.literal('progress') }),
  v.object({ kind: v.literal('ready'), port: v.number(), recoveredEntries: v.number() }),
  /** The console fills in clusterId, nodeId, atMs, rttMs and source. */
  v.object({ kind: v.literal('observation'), id: v.number(), observation }),
  /** The role, term or leader changed, so the console should poll now. At most 20 per second. */
  v.object({ kind: v.literal('changed') }),
  v.object({ kind: v.literal('control-outcome'), id: v.number(), outcome }),
  v.object({ kind: v.literal('load-sample'), sample: loadSampleSchema }),
  v.object({ kind: v.literal('probe-news'), news: consistencyTestEventSchema }),
  /** The process is about to exit, for this reason. */
  v.object({ kind: v.literal('failed'), code: v.picklist(FAILURES), message: text, hint: text, localized }),
  v.object({ kind: v.literal('log'), level: v.picklist(['info', 'warn', 'error']), text }),
])

export type FromAgent = v.InferOutput<typeof fromAgent>

/** Returns the parsed message, or null if it is invalid. */
export function parseFromAgent(message: unknown): FromAgent | null {
  const parsed = v.safeParse(fromAgent, message, { abortEarly: true })
  return parsed.success ? parsed.output : null
}

export const AGENT_LIMITS = {
  lineBytesMax: 1024 * 1024,
  observeTimeoutMs: 1_000,
  controlTimeoutMs: 15_000,
  stopTimeoutMs: 5_000,
  /** The maximum interval between progress reports while a node replays its log. */
  progressEveryMs: 1_000,
  /** A starting process that sends nothing for this long is considered stuck. */
  startSilenceMs: 60_000,
} as const

/** Defaults on loopback: an election timeout of 150 to 300 ms. */
export const LOOPBACK_TIMING = { tickMs: 15, electionTicks: 10, heartbeatTicks: 3 } as const

/**
 * Returns the folder, next to a member's data folder, in which the member records how far its log has advanced (ADR
 * 12).
 */
export const logMarkFolderOf = (folder: string): string => `${folder}-mark`

/** True if the cluster's members have a log mark folder. */
export const hasLogMarkFolder = ({
  protocol,
  shards,
}: {
  readonly protocol: NodeStart['protocol']
  readonly shards?: unknown
}): boolean => PROTOCOLS[protocol].refusesOldCopies === true || shards !== undefined
