/** What a scenario does on real processes: steps from a small vocabulary, and the checks that judge the record. */
import type { Level, ProtocolName } from '../../core/machine'
import type { ProtocolOptions } from '../../core/protocols'
import type { Text } from '../text'

/** The id of a member, or `new`: the one that joined last. */
export type Who = string

export interface Ends {
  readonly from: string
  readonly to: string
}

/** A state that the console shows. */
export type Awaited =
  /** Every member answers and votes, and every link is up. */
  | { readonly is: 'whole' }
  /** This member is silent, the links to it are down, and all others answer and are linked. */
  | { readonly is: 'silent'; readonly node: Who }
  /** A member leads, and has clients. */
  | { readonly is: 'led' | 'served' }
  /** The rates of messages, which lag by a moment, show that the leader sends entries to all others. */
  | { readonly is: 'replicating' }
  /** The leader commits writes that this member lacks, or may lack. */
  | { readonly is: 'lagging'; readonly node: Who }
  /** All members hold the same data. */
  | { readonly is: 'level' }
  | (Ends & { readonly is: 'slow'; readonly atLeastMs: number })
  /** The measurements of the links agree with the faults that were set. */
  | { readonly is: 'measured' }
  | (Ends & { readonly is: 'counted'; readonly what: 'missing' | 'doubled' })
  | { readonly is: 'issue'; readonly key: string }
  /** These are all issues, and the alerts have followed. */
  | { readonly is: 'only'; readonly keys: readonly string[] }

export interface Ask {
  readonly do: 'ask'
  readonly client: string
  /** A write gets a number that no other write has. */
  readonly f: 'write' | 'read'
  readonly keys: readonly string[]
  /** Absent: the client looks for the leader. */
  readonly at?: string
  /** Absent: the strongest that the cluster gives. */
  readonly level?: Level
  readonly hasSession?: boolean
  /** No answer may be possible, so the client soon gives up. */
  readonly mayFail?: boolean
  /** The read is repeated until the key holds something. */
  readonly untilFound?: true
}

/** Changes one thing in the record before it is judged. */
export interface Alter {
  readonly do: 'alter'
  readonly text: Text
  /** Names of fields. An object chooses the items of a list that have these fields. */
  readonly path: readonly (string | Readonly<Record<string, string>>)[]
  /** Absent: the items are removed. */
  readonly value?: number
}

export type ProcessStep =
  /**
   * Waits until all states hold at once and each member has answered `rounds` times. Then it keeps what the console
   * shows, under `name`.
   */
  | { readonly do: 'look'; readonly name?: string; readonly until: readonly Awaited[]; readonly rounds?: number }
  /** `freeze` is SIGSTOP, sent past the console. */
  | { readonly do: 'kill' | 'stop' | 'start' | 'freeze' | 'lead' | 'remove'; readonly node: Who }
  /**
   * `write-on`: one client writes until the last step has ended. `raise-option`: a new value of an option that needs a
   * restart.
   */
  | { readonly do: 'add' | 'heal' | 'load' | 'write-on' | 'raise-option' | 'stop-all' | 'start-all' }
  /** A fault in one direction. A cut is in both, unless `isOneWay`. */
  | (Ends & { readonly do: 'slow'; readonly latencyMs: number })
  | (Ends & { readonly do: 'lose' | 'double'; readonly share: number })
  | (Ends & { readonly do: 'cut'; readonly isOneWay?: true })
  | { readonly do: 'partition'; readonly groups: readonly (readonly string[])[] }
  /** Asks for a member with an empty id, an empty address or port 0. */
  | { readonly do: 'offer'; readonly flaw: 'id' | 'address' | 'port' }
  /** Alerts of these rules end as soon as their cause does. */
  | { readonly do: 'rules'; readonly codes: readonly string[]; readonly isOff?: true; readonly limit?: number }
  /** A client looks up the names of the cluster. `isPinned`: it keeps the first answer that it got. */
  | { readonly do: 'resolve'; readonly isPinned?: boolean }
  | Ask
  | Alter

/** `look` is the name of a look. */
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

export interface ProcessSide {
  readonly title: Text
  readonly cluster: ClusterShape
  readonly steps: readonly ProcessStep[]
}

export interface Procedure {
  /** They run one after the other. */
  readonly sides: readonly ProcessSide[]
  readonly checks: readonly ProcessCheck[]
}

/** The cluster that the console's own claims are tried on. */
export const RAFT_OF_THREE = {
  title: { en: 'Raft, three processes', zh: 'Raft，三个进程' },
  cluster: { protocol: 'raft', nodes: 3 },
} as const
