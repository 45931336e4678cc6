/** What differs between MariaDB and MySQL in a switchover, a failover and a restart. */
import type { Translations } from '#core/base'
import type { Explanation } from '#contract/plans'
import type { ClusterSnapshot, Condition, Step } from '#console/operations/verb'
import type { SqlContext, SqlControl } from './control'
import type { StartMode } from './start-options'
import type { Member, Replica, Server, State } from './state'

export type SqlStep = Step<SqlControl>
export type Settings = Readonly<Record<string, string | boolean>>

export interface Address {
  readonly host: string
  readonly port: number
}

/** The replicas of a primary that is being replaced. */
export interface Takeover<Own extends State = State> {
  readonly dialect: ReplicationDialect
  readonly candidate: Replica<Own>
  /** Where the other servers reach the candidate. */
  readonly address: Address
  /** The other direct replicas that responded. */
  readonly siblings: readonly Replica<Own>[]
}

export interface Roles<Own extends State = State> extends Takeover<Own> {
  readonly primary: Server<Own>
}

interface SemiSync {
  /** Undefined without the plugin. */
  readonly isSource: boolean | undefined
  readonly isReplica: boolean
  readonly timeoutMs: string
  /** How many replicas a commit waits for. */
  readonly replicaCount: number
  /** All settings of a source; the one that enables them is last. */
  readonly settings: Settings
}

/** A position is the engine's text for a list or set of GTIDs. Each function throws if one is malformed. */
interface Gtids<Own> {
  /** What its replicas must apply. */
  logged(state: Own): string
  applied(state: Own): string
  /** Applied, or in the relay log. */
  received(state: Own): string
  /** Where a demoted primary begins to replicate. */
  resumesAt(state: Own): string
  /** Returns how many transactions of `target` are not in `position`. */
  countMissing(position: string, target: string): number
  /** Returns how many of the transactions that `other` has from its source `state` has not received. */
  countLacking(state: Own, other: Own): number
  /** By stream, as observations count them. */
  counts(position: string): Readonly<Record<string, bigint>>
  /** `source` must have been read later. */
  hasErrant(state: Own, source: Own): boolean
  whyDiverged(context: SqlContext, member: Member, source: Member): Promise<Explanation | null>
}

/** Settings that outlast a restart. */
export interface Persistence {
  /** Sets them too. */
  statements(settings: Settings): string[]
  /** Returns the persisted values of `read_only` and `super_read_only`. */
  read(context: SqlContext, member: Member): Promise<Readonly<Record<string, boolean>>>
  /** Returns the statements that bring back what `read` returned, on a server that may become writable. */
  restore(before: Readonly<Record<string, boolean>>): string[]
}

/** A dialect receives only the states that it has read itself. */
export interface ReplicationDialect<Own extends State = State> {
  /** As in STOP SLAVE, MASTER_DELAY and CHANGE MASTER. */
  readonly keywords: { readonly replica: string; readonly source: string; readonly change: string }
  /** Without a channel, MySQL would apply the statement to all. */
  onChannel(statement: string, channel: Own['sources'][number], rest?: string): string
  /** The options that point a channel at `address`. */
  sourceOptions(address: Address, like: Own['sources'][number]): string[]
  /** The statements that give the old primary a source. `common` are the options that both engines have. */
  follow(like: Own['sources'][number], common: readonly string[], position: string): string[]
  /** Returns the statements for those of the settings that the server has, under its names for them. */
  statementsFor(context: SqlContext, member: Member, settings: Settings): Promise<string[]>
  /** Lists the enabled events, or those that replication has disabled. Null if they are hidden from the login. */
  readEvents(control: SqlControl, areEnabled: boolean): Promise<string[] | null>
  readBinlogStatus(control: SqlControl): Promise<unknown>
  /** Returns the host of a replica, as its source lists it. */
  readHostOf(source: SqlControl, replica: Member): Promise<string | undefined>

  readState(context: SqlContext, member: Member): Promise<Own>
  readonly gtids: Gtids<Own>
  usesGtids(channel: Own['sources'][number]): boolean
  /** False if it would not find its position on another source. */
  canRepoint(channel: Own['sources'][number]): boolean
  semiSync(state: Own): SemiSync

  /** The variable that blocks writes. Privileged users and events bypass `read_only`, so that also takes a lock. */
  readonly readOnly: 'read_only' | 'super_read_only'
  /** Null if only option files outlast a restart. */
  readonly persistence: Persistence | null
  readStartMode(context: SqlContext, cluster: ClusterSnapshot, member: Member): Promise<StartMode>
  /** Ends the sessions of the old primary's clients, so that pools look for the primary again. */
  disconnect(context: SqlContext, member: Member): Promise<void>

  readonly privileges: Readonly<
    Record<'primary' | 'candidate' | 'replica' | 'restarted' | 'semiSync' | 'events', readonly string[]>
  >
  /** Returns why the primary of this cluster cannot be replaced, or null. */
  whyNoPromotion(cluster: ClusterSnapshot): Explanation | null
  switchoverConditions(roles: Roles<Own>): Condition<SqlControl>[]
  failoverConditions(takeover: Takeover<Own>): Condition<SqlControl>[]
  /** `demoted` will replicate as the candidate did. */
  warnings?(takeover: Takeover<Own>, demoted?: Member): Translations[]
}

export const needsLock = ({ readOnly }: ReplicationDialect): boolean => readOnly === 'read_only'

export const semiSyncName = (
  { keywords }: ReplicationDialect,
  side: 'source' | 'replica',
  suffix = 'enabled',
): string => `rpl_semi_sync_${keywords[side].toLowerCase()}_${suffix}`

/** Returns a statement such as STOP SLAVE for one channel. */
export const onReplica = (
  dialect: ReplicationDialect,
  action: 'START' | 'STOP' | 'RESET',
  channel: State['sources'][number],
  rest?: string,
): string => dialect.onChannel(`${action} ${dialect.keywords.replica}`, channel, rest)

/** The values are flags, or were parsed as digits or keywords. */
export const setGlobal = (settings: Settings): string[] =>
  Object.entries(settings).map(
    ([name, value]) => `SET GLOBAL ${name} = ${typeof value === 'boolean' ? Number(value) : value}`,
  )
