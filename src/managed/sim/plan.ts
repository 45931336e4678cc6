/**
 * The plan of one simulation: plain JSON, of which the run is a pure function. Times are virtual milliseconds since the
 * start, and a "share" is a fraction from 0 to 1. Nodes are named n1, n2, ...; the first `nodes` are the initial
 * members, and `spares` more can be added later.
 */
import type { Level, MemberChange, ProtocolName, Timing } from '../core/machine'
import type { DriverLimits } from '../runtime/driver'

export const PLAN_VERSION = 1

/** The system models of the theory. Delta bounds the delay of a message; an asynchronous network has no bound. */
export type Synchrony =
  | { readonly kind: 'synchronous'; readonly deltaMs: number }
  /** Unbounded until the global stabilisation time, bounded after it. The liveness phase begins no earlier. */
  | { readonly kind: 'partially-synchronous'; readonly stabilisedAtMs: number; readonly deltaMs: number }
  | { readonly kind: 'asynchronous' }

export type DelayShape = 'constant' | 'uniform' | 'exponential' | 'heavy-tail'

/** One-way message delay: at least `minMs`, `meanMs` on average, with the distribution `shape`. */
export interface DelayPlan {
  readonly shape: DelayShape
  readonly minMs: number
  readonly meanMs: number
}

/** Shares of all messages between nodes. */
export interface NetworkPlan {
  readonly delay: DelayPlan
  readonly lossShare: number
  readonly duplicationShare: number
  /** Messages that may overtake earlier ones on their link. */
  readonly reorderingShare: number
  /** Messages that block their link: all later ones wait for up to `clogMs`. */
  readonly clogShare: number
  readonly clogMs: number
}

export interface DiskPlan {
  /** Time of one flush: at least `flushMinMs`, `flushMeanMs` on average, exponential. */
  readonly flushMinMs: number
  readonly flushMeanMs: number
  /** The unit of atomic writes. */
  readonly sectorBytes: 512 | 4096
  /** The share of the sectors of an unfinished flush that survive a crash. */
  readonly tornShare: number
  /** Space in bytes; appends beyond it fail with no-space. */
  readonly capacityBytes: number
  /** Size of a segment of the log; absent: what suits the protocol. */
  readonly segmentBytes?: number
}

export interface ClockPlan {
  readonly node: string
  /** How fast its clock runs against true time: 1.01 gains one per cent. */
  readonly rate: number
  /** Delay of its first tick relative to n1. */
  readonly skewMs: number
}

export type ModelKind = 'register' | 'kv' | 'queue' | 'lock' | 'counter'
export type ReadKind = 'leader' | 'any'

export interface WorkloadPlan {
  readonly clients: number
  /** The total rate of all clients while none is blocked. */
  readonly operationsPerSecond: number
  /** Relative weights; a model of weight 0 does not occur. */
  readonly mix: Readonly<Record<ModelKind, number>>
  readonly readShare: number
  /** Reads go to the leader, or to any member where the protocol serves them there. */
  readonly reads: ReadKind
  readonly keys: number
  readonly valueBytes: number
  /** Share of the writes to registers and keys that are deletions. */
  readonly deleteShare: number
  /** Share of the lock acquisitions that queue for a held lock. */
  readonly waitShare: number
  /** Share of the operations after which a client closes its session and opens a new one. */
  readonly closeShare: number
  /**
   * How many clients share one session, each with its own operation in flight; default 1. They would count as one lock
   * holder, so such plans use no locks.
   */
  readonly requesters?: number
  /** Share of the operations before which a member expires the least recently used session that it knows. */
  readonly expireShare?: number
  /** Share of the operations, other than those on locks, that are sent without a session. */
  readonly singleShare?: number
  /** Extra sessions for each consistency level; absent: none. */
  readonly sessionsPerLevel?: number
  /** Extra sessions that use the production client; absent: none. */
  readonly realSessions?: number
  /** The state machine's session capacity. Beyond it the least recently used session is evicted. */
  readonly sessionsMax: number
  /** After this time a client retries, with the same sequence number. */
  readonly timeoutMs: number
}

/** Driver limits that only some plans override. */
export type TightLimits = Partial<
  Pick<
    DriverLimits,
    | 'uncommittedBytesMax'
    | 'inflightBytesMax'
    | 'readsWaitingMax'
    | 'proposalsWaitingMax'
    | 'turnBytesMax'
    | 'controlsWaitingMax'
    | 'applyBytesMax'
    | 'snapshotWriteBytesMax'
    | 'snapshotAfterBytes'
    | 'replyBytesMax'
  >
>

/** Options of the protocols; one that a protocol does not have is ignored by it. */
export interface ProtocolPlan {
  /** Applied entries between snapshots; 0 disables snapshots. */
  readonly snapshotAfterEntries: number
  readonly trailingEntriesMax: number
  readonly snapshotChunkBytes: number
  readonly preVote: boolean
  readonly checkQuorum: boolean
  /** How reads are made linearizable: by a quorum round (ReadIndex), or by a leader lease. */
  readonly readMode: 'index' | 'lease'
  /** The bound on the relative drift of two members' clocks that leases assume. */
  readonly clockDriftMax: number
  readonly forwardProposals: boolean
  /** Multi-Paxos: a reconfiguration at slot i holds from slot i + alpha. */
  readonly alpha: number
  /** PBFT: sequence numbers between checkpoints. */
  readonly checkpointInterval: number
  /** PBFT: prepared requests are executed tentatively, and clients apply the quorum rule for tentative replies. */
  readonly tentative?: true
  readonly appendBytesMax: number
  readonly inflightMessagesMax: number
  readonly logWindowBytesMax: number
  /** Driver limits far below their usual values. */
  readonly limits?: TightLimits
  /** Raft: members of lower priority campaign later. The default is 0. */
  readonly priorities?: Readonly<Record<NodeName, number>>
  /** Whether leadership transfers are carried out; absent: the adapter decides. */
  readonly leadershipTransfer?: boolean
}

/** Settings of a leaderless group (quorum or multi-primary replication). */
export interface LeaderlessPlan {
  readonly conflicts: 'last-write' | 'siblings'
  /** How many members a read and a write have to reach. */
  readonly read: number
  readonly write: number
  /** The level that all clients request. If members refuse it, clients fall back to the next weaker one. */
  readonly level: Level
  /** How far the wall clock of each node is ahead of true time. */
  readonly wallSkewsMs: readonly number[]
}

/** The external group that decides the membership for primary-backup and chain replication. */
export interface ConfigurationPlan {
  /** A model of the group, or real Raft nodes. */
  readonly by: 'register' | 'raft'
  /** True: the spares run from the start, and only vote in this group. */
  readonly hasWitnesses: boolean
  /** Shares of the requests to the register. Late ones take several election timeouts. */
  readonly lossShare: number
  readonly duplicationShare: number
  readonly lateShare: number
}

/** Extra clients that measure throughput, latency and staleness. */
export interface MeterPlan {
  readonly writers: number
  readonly readers: number
  readonly valueBytes: number
}

export interface ScriptStep {
  /** A write gets a number that no other write has; `add` adds 1 to a counter. */
  readonly f: 'write' | 'read' | 'add'
  /** A `#` stands for the number of the round. */
  readonly key: string
  /** The member to contact; absent: the client looks for the leader. */
  readonly at?: string
  /** The step begins no earlier. */
  readonly atMs?: number
  /** Overrides the client's level. */
  readonly level?: Level
  /** The read is repeated until the key holds something. */
  readonly untilFound?: true
}

export interface ScriptedClient {
  readonly name: string
  readonly fromMs: number
  readonly steps: readonly ScriptStep[]
  /** How often the steps are taken; absent: once. */
  readonly rounds?: number
  /** Mean pause before each step. */
  readonly pauseMs?: number
  /** Absent: `strong`. If members refuse the level, the client falls back to `eventual`. */
  readonly level?: Level
  /** False: each request is a session of its own, as a command without `--session` is. */
  readonly hasSession?: boolean
}

/** Clients that follow a script. The run ends at `durationMs`, without a liveness phase. */
export interface ScriptPlan {
  readonly clients: readonly ScriptedClient[]
  /** The timeout after which a client abandons a request. */
  readonly patienceMs: number
  /**
   * Only these invariants, named up to their colon, end the run; absent: all. A scenario that breaks an assumption
   * would otherwise trip many other invariants first.
   */
  readonly invariants?: readonly string[]
}

export type ByzantineBehaviour =
  | 'equivocate'
  | 'forge'
  | 'replay'
  | 'withhold'
  | 'garbage'
  | 'silent'
  | 'reuse'
  | 'starve'
  | 'foresee'

/** A Byzantine member: at most f of them, and only under a BFT protocol. Kind `liar` follows a fixed behaviour. */
export type ByzantinePlan =
  | {
      readonly node: string
      readonly kind: 'liar'
      readonly behaviour: ByzantineBehaviour
      readonly fromMs: number
      readonly untilMs: number
    }
  /**
   * Two copies of a correct node under one identity. Each peer is routed to one copy, chosen again every `reshuffleMs`.
   */
  | {
      readonly node: string
      readonly kind: 'twins'
      readonly reshuffleMs: number
      /**
       * Replaces random routing: each copy communicates only with its half, and with the other twins' copies in that
       * half.
       */
      readonly halves?: readonly [readonly string[], readonly string[]]
    }

/** What the cluster is doing. Coverage counts faults by phase, and a fault can wait for one. */
export type Phase = 'idle' | 'election' | 'snapshot' | 'reconfiguration' | 'state-transfer'
export const PHASES: readonly Phase[] = ['idle', 'election', 'snapshot', 'reconfiguration', 'state-transfer']

/**
 * A condition that a fault waits for: a phase according to `PhaseTracker`; with `in-`, exactly the phase that
 * `PhaseSampler` reports; or an action of one node.
 */
export type Trigger = Phase | InPhase | 'write-in-flight' | 'elected' | 'committed'
export type InPhase = `in-${Phase}`

/** A node id; or `leader`, the current leader with the highest term; or `follower`, the first other node that is up. */
export type NodeName = string

interface Timed {
  readonly atMs: number
  /** From `atMs` on, the fault waits for this condition. Its duration stays `untilMs - atMs`. */
  readonly when?: Trigger
}
interface Lasting extends Timed {
  readonly untilMs: number
}

export type PartitionShape =
  /** Members of different groups cannot reach each other. */
  | { readonly shape: 'groups'; readonly groups: readonly (readonly NodeName[])[] }
  /** Links from `from` to `to` are cut; the reverse direction works. */
  | { readonly shape: 'one-way'; readonly from: readonly NodeName[]; readonly to: readonly NodeName[] }
  /** Each node reaches only its neighbours in a ring. */
  | { readonly shape: 'ring' }
  /** Two halves that are both connected to one bridge node. */
  | { readonly shape: 'bridge'; readonly bridge: NodeName }
  | { readonly shape: 'isolate'; readonly node: NodeName }

export type ProcessFault =
  /** The process dies and starts again at `untilMs`. */
  | (Lasting & { readonly kind: 'crash'; readonly node: NodeName })
  /** All nodes crash at once and lose their page caches. */
  | (Lasting & { readonly kind: 'power-loss' })
  /** The process stops. Inputs are buffered, and missed ticks are replayed as by the real ticker. */
  | (Lasting & { readonly kind: 'pause'; readonly node: NodeName })

export type NetworkFault =
  | (Lasting & { readonly kind: 'partition' } & PartitionShape)
  | (Lasting & { readonly kind: 'loss' | 'duplication' | 'reordering'; readonly share: number })
  /** Messages on the link are held until the fault ends. */
  | (Lasting & { readonly kind: 'clog'; readonly from: NodeName; readonly to: NodeName })
  | (Lasting & { readonly kind: 'delay'; readonly factor: number; readonly shape: DelayShape })
  /** The n-th message sent on the link from `atMs` on is lost. Shrinking turns loss rates into such faults. */
  | (Timed & { readonly kind: 'drop'; readonly from: NodeName; readonly to: NodeName; readonly nth: number })

export type ClockFault =
  | (Timed & { readonly kind: 'clock-jump'; readonly node: NodeName; readonly byMs: number })
  | (Lasting & { readonly kind: 'clock-drift'; readonly node: NodeName; readonly rate: number })

export type DiskFault =
  /** The process dies during a flush, of which only some sectors reach the medium. */
  | (Lasting & { readonly kind: 'torn-write'; readonly node: NodeName })
  /** One bit of durable data flips. The node restarts and must detect it. */
  | (Lasting & { readonly kind: 'bit-rot'; readonly node: NodeName })
  /** A sector overwrites another one. The node restarts and must detect it. */
  | (Lasting & { readonly kind: 'misdirected-write'; readonly node: NodeName })
  /** The next read returns the wrong data. */
  | (Lasting & { readonly kind: 'misdirected-read'; readonly node: NodeName })
  /** The next flush fails and its data is lost. The process restarts at `untilMs`. */
  | (Lasting & { readonly kind: 'fsync-error'; readonly node: NodeName })
  | (Lasting & { readonly kind: 'disk-full'; readonly node: NodeName })
  /** No flush completes until the fault ends. */
  | (Lasting & { readonly kind: 'disk-stall'; readonly node: NodeName })

export type OperatorEvent =
  | (Timed & { readonly kind: 'transfer-leadership'; readonly to: NodeName | null })
  | (Timed & {
      readonly kind: 'change-members'
      readonly changes: readonly MemberChange[]
      readonly mode: 'auto' | 'joint' | 'single'
    })

/** Faults that are never generated, only listed explicitly. The first three exceed what the protocols tolerate. */
export type ExplicitFault =
  /** The disk acknowledges flushes but only caches the data. A crash loses everything written since the fault began. */
  | (Lasting & { readonly kind: 'lying-disk'; readonly node: NodeName })
  /** The node and its disk are gone for good. */
  | (Timed & { readonly kind: 'disk-loss'; readonly node: NodeName })
  /** One bit flips in the next command, between the log and the state machine. */
  | (Timed & { readonly kind: 'memory-flip'; readonly node: NodeName })
  /** Each flush takes `byMs` longer. */
  | (Lasting & { readonly kind: 'slow-disk'; readonly node: NodeName; readonly byMs: number })
  /** This share of the messages from and to the node is lost. */
  | (Lasting & { readonly kind: 'lossy-link'; readonly node: NodeName; readonly share: number })
  /**
   * The messages that match arrive `byMs` later, and others overtake them: a slow link, or an adversary that picks
   * kinds of messages.
   */
  | (Lasting & {
      readonly kind: 'late'
      readonly byMs: number
      readonly from?: string
      readonly to?: string
      readonly messages?: readonly string[]
    })

export type FaultEvent = ProcessFault | NetworkFault | ClockFault | DiskFault | OperatorEvent | ExplicitFault
/** The fault kinds that are generated from seeds and counted in the coverage matrix. */
export type FaultKind = Exclude<FaultEvent, ExplicitFault>['kind']

export const FAULT_KINDS: readonly FaultKind[] = [
  'crash',
  'power-loss',
  'pause',
  'partition',
  'loss',
  'duplication',
  'reordering',
  'clog',
  'delay',
  'drop',
  'clock-jump',
  'clock-drift',
  'torn-write',
  'bit-rot',
  'misdirected-write',
  'misdirected-read',
  'fsync-error',
  'disk-full',
  'disk-stall',
  'transfer-leadership',
  'change-members',
]

/** A profile biases plan generation towards one area; see profiles.ts. */
export const PROFILES = [
  'mixed',
  'elections',
  'snapshots',
  'membership',
  'disk',
  'reads',
  'leases',
  'levels',
  'timeouts',
  'cunning',
  'byzantine',
  'calm',
  'options',
  'tentative',
  'transfers',
  'changes',
  'moments',
  'conflicts',
  'splits',
  'joins',
  'groups',
  'rests',
] as const
export type Profile = (typeof PROFILES)[number]

/** Enables quiescence of idle members, and failure hints ("this peer is down"). */
export interface QuiescencePlan {
  /** Clients alternate between sending for `askMs` and idling for `stillMs`, until the faults end. */
  readonly askMs: number
  readonly stillMs: number
  /** Mean interval between false failure hints. */
  readonly falseHintEveryMs: number
}

export interface SimulationPlan {
  readonly version: typeof PLAN_VERSION
  readonly protocol: ProtocolName
  /** Chosen by the seed, unless a campaign or a search for a planted bug fixes it. */
  readonly profile: Profile
  readonly seed: number
  readonly nodes: number
  readonly spares: number
  /** Length of the safety phase, in which faults are injected. */
  readonly durationMs: number
  /** Maximum length of the liveness phase, by the end of which the cluster must have converged. */
  readonly livenessMs: number
  readonly timing: Timing
  readonly synchrony: Synchrony
  /** Maximum length of an event-loop turn, whose inputs share a write and messages. 0: one turn per input. */
  readonly turnMs: number
  readonly network: NetworkPlan
  readonly disk: DiskPlan
  readonly clocks: readonly ClockPlan[]
  readonly workload: WorkloadPlan
  readonly meter?: MeterPlan
  readonly script?: ScriptPlan
  readonly options: ProtocolPlan
  /** Present for a leaderless group. */
  readonly store?: LeaderlessPlan
  /** Present if members may quiesce. */
  readonly rest?: QuiescencePlan
  readonly configuration?: ConfigurationPlan
  readonly byzantine: readonly ByzantinePlan[]
  /** Ordered by `atMs`. */
  readonly faults: readonly FaultEvent[]
}

export const isWatched = ({ script }: SimulationPlan, invariant: string): boolean =>
  script?.invariants?.includes(invariant.split(':')[0] as string) ?? true

/** Fields that a caller fixes; the others are generated from the seed. `faults` replaces the whole schedule. */
export type PlanOverrides = Partial<Omit<SimulationPlan, 'version' | 'protocol' | 'seed'>>

/** The generated settings before a profile adjusts them. */
export type BaseSettings = Pick<
  SimulationPlan,
  'timing' | 'synchrony' | 'network' | 'turnMs' | 'disk' | 'options' | 'workload'
>
