/** The script of a theory scenario on real processes: the steps to execute, and the checks to apply to their record. */
import { t, type Translations } from '#core/base'
import type { Level, ProtocolName } from '../../core/machine'
import type { ProtocolOptions } from '../../core/protocols'

/** The id of a member, or `new`: the one that joined last. */
export type MemberRef = string

export interface LinkEnds {
  readonly from: string
  readonly to: string
}

/** A condition on the console's view of the cluster, which a `look` step waits for. */
export type WaitCondition =
  /** Every member responds and votes, and every link is up. */
  | { readonly is: 'whole' }
  /** This member is unreachable and its links are down, while all others respond and are connected. */
  | { readonly is: 'silent'; readonly node: MemberRef }
  /** `led`: there is a leader. `served`: some member has clients. */
  | { readonly is: 'led' | 'served' }
  /** The message rates, which lag slightly, show that the leader sends entries to all followers. */
  | { readonly is: 'replicating' }
  /** The leader commits writes that this member lacks, or may lack. */
  | { readonly is: 'lagging'; readonly node: MemberRef }
  /** All members hold the same data. */
  | { readonly is: 'level' }
  | (LinkEnds & { readonly is: 'slow'; readonly atLeastMs: number })
  /** The links' measurements match the injected faults. */
  | { readonly is: 'measured' }
  /** The receiver has counted a lost (`missing`) or duplicated (`doubled`) frame on this link. */
  | (LinkEnds & { readonly is: 'counted'; readonly what: 'missing' | 'doubled' })
  /** The console reports this health issue, such as `node-failed:n3`. */
  | { readonly is: 'issue'; readonly key: string }
  /** Exactly these issues exist, and the alerts match them. */
  | { readonly is: 'only'; readonly keys: readonly string[] }

/** A client reads or writes these keys. */
export interface RequestStep {
  readonly do: 'ask'
  readonly client: string
  /** Each write uses a unique number as its value. */
  readonly f: 'write' | 'read'
  readonly keys: readonly string[]
  /** The member to contact. By default the client finds the leader. */
  readonly at?: string
  /** Default: the strongest level that the cluster supports. */
  readonly level?: Level
  readonly hasSession?: boolean
  /** The cluster may be unable to respond, so the client uses a short timeout. */
  readonly mayFail?: boolean
  /** The read is repeated until the key holds something. */
  readonly untilFound?: true
}

/** Falsifies one part of the record before it is checked, to show that the check notices. */
export interface AlterStep {
  readonly do: 'alter'
  readonly text: Translations
  /** A string selects a field. An object selects the list items that match its fields. */
  readonly path: readonly (string | Readonly<Record<string, string>>)[]
  /** The new value. Without it, the selected items are removed. */
  readonly value?: number
}

export type ProcessStep =
  /**
   * Waits until all conditions hold at once and each member has responded to `rounds` polls. Then records the console's
   * view as the checkpoint `name`.
   */
  | { readonly do: 'look'; readonly name?: string; readonly until: readonly WaitCondition[]; readonly rounds?: number }
  /** `freeze` sends SIGSTOP without the console's knowledge. `lead` transfers leadership to the member. */
  | { readonly do: 'kill' | 'stop' | 'start' | 'freeze' | 'lead' | 'remove'; readonly node: MemberRef }
  /**
   * `write-on`: one client writes until the last step has ended. `raise-option`: changes an option that needs a
   * restart.
   */
  | { readonly do: 'add' | 'heal' | 'load' | 'write-on' | 'raise-option' | 'stop-all' | 'start-all' }
  /** Link faults act in one direction; `double` duplicates messages. A cut acts in both, unless `isOneWay`. */
  | (LinkEnds & { readonly do: 'slow'; readonly latencyMs: number })
  | (LinkEnds & { readonly do: 'lose' | 'double'; readonly share: number })
  | (LinkEnds & { readonly do: 'cut'; readonly isOneWay?: true })
  | { readonly do: 'partition'; readonly groups: readonly (readonly string[])[] }
  /** Tries to add an invalid member, with an empty id, an empty address or port 0. */
  | { readonly do: 'offer'; readonly flaw: 'id' | 'address' | 'port' }
  /** Configures these alert rules. Their alerts resolve as soon as the cause ends. */
  | { readonly do: 'rules'; readonly codes: readonly string[]; readonly isOff?: true; readonly limit?: number }
  /** A client resolves the cluster's service names. With `isPinned`, it reuses its first result. */
  | { readonly do: 'resolve'; readonly isPinned?: boolean }
  | RequestStep
  | AlterStep

/** `look` and `untilLook` name checkpoints, which `look` steps record. */
export type ProcessCheck =
  | { readonly name: 'five-sets'; readonly look: string; readonly slowFromMs: number }
  | { readonly name: 'measured-as-set' | 'unknown-not-zero' | 'ledger' | 'recomputed'; readonly look: string }
  | { readonly name: 'issues-named'; readonly withinMs: number }
  | { readonly name: 'validated' | 'life' | 'names-follow' | 'one-event-each' | 'no-failed-write' | 'quorum-kept' }
  /** The checkers of simulated runs that need only the history. */
  | { readonly name: 'linearizable'; readonly mayBeSilent?: true }
  | { readonly name: 'available' | 'partitioned' | 'converged' | 'causal' | 'read-your-writes' }
  | { readonly name: 'nothing-lost' }
  | { readonly name: 'progress'; readonly look: string; readonly untilLook: string }

export interface ClusterShape {
  readonly protocol: ProtocolName
  readonly nodes: number
  readonly options?: ProtocolOptions
}

/** One of the clusters that a scenario compares, and the steps to execute on it. */
export interface ProcessSide {
  readonly title: Translations
  readonly cluster: ClusterShape
  readonly steps: readonly ProcessStep[]
}

export interface Procedure {
  /** The clusters to compare. They run one after the other. */
  readonly sides: readonly ProcessSide[]
  readonly checks: readonly ProcessCheck[]
}

/** The cluster of the scenarios that test the console's own observations. */
export const RAFT_OF_THREE = { title: t`Raft, three processes`, cluster: { protocol: 'raft', nodes: 3 } } as const
