/**
 * The driver interface: an engine provides a description of itself and connections to single members. Each engine has a
 * folder in `drivers/` and an entry in `driver-table.ts`. Membership, reachability, certificates and diagnosis are
 * shared by all engines and implemented outside the drivers.
 */
import type { EngineDescription, ConnectionTestStep, Target } from '#contract/engines'
import type { AuthorityCheck, RoleCheck } from '#contract/routes'
import type { TimeoutGuidance } from '#contract/tuning'
import type { Text } from '#core/base'
import type { NodeObservation, ProgressFacts, Reading } from '#core/observation'
import type { AddHook } from '../operations/add/hook'
import type { Logins } from '../operations/ports'
import type { RemoveHook } from '../operations/remove/hook'
import type { Locator, RepairHook } from '../operations/repair/hook'
import type { FactSources } from '../hosts/reported-files'
import type { LaunchReader } from '../operations/deployment'
import type { FilesReader, RestartHook, StartReader, StartReading } from '../operations/restart/hook'
import type { SetHook } from '../operations/set/hook'
import type { LookUp } from '../operations/set/look-up'
import type { ClusterSnapshot, Condition, Verb } from '../operations/verb'
import type { PresentedCertificate } from './connection/certificate'
import type { EngineBackups } from './backups'
import type { CauseTable } from './cause-table'
import type { Formation } from './formation'
import type { EngineLogs } from './log-format'
import type { PrometheusMapping } from './prometheus-series'
import type { MemberSource, ReadinessRules, Sheet } from './readiness'
import type { EngineDiscovery } from './attach/discovery'
import type { KnownMember, Membership } from './polling/membership'
import type { EngineSessions } from './sessions/driver'
import type { SetupWith } from './setup'
import type { TlsMaterial } from './connection/tls'
import type { TlsTrust } from './connection/tls-trust'
import type { Tunnel, Tunnels } from './ports'
import type { ConnectionError } from './connection/errors'
import type { Pace } from '../clusters/cadence'

/** The fields of an observation that the console fills in, because the member does not know them. */
export type ObservationIdentity = Pick<NodeObservation, 'clusterId' | 'nodeId' | 'name' | 'atMs' | 'source'>

export interface MemberResponse {
  /**
   * The cluster id that the engine assigns; any constant if the engine has none. Null if the member cannot report it
   * now.
   */
  readonly clusterId: string | null
  /**
   * Null if the member does not identify itself. Its endpoint then serves as its id, unless it reports `members`, which
   * are polled instead.
   */
  readonly memberId: string | null
  /** The member list as this member knows it; null if it reports none. */
  readonly members: readonly KnownMember[] | null
  /**
   * Endpoints of possible further members. Each is tried, and shown only after a member of this cluster has responded
   * there.
   */
  readonly hints?: readonly string[]
  /**
   * The `hints` at which a further member certainly runs. One that rejects the login raises the engine's rule
   * `login-rejected`.
   */
  readonly certainHints?: readonly string[]
  /**
   * For engines with `hasUntrustedMembers`: the endpoints among `members` and `hints` that an ordinary
   * client cannot have forged.
   */
  readonly allowedEndpoints?: readonly string[]
  /**
   * Resolves within seconds, once the member may know further members or a large response has arrived. Initial
   * discovery waits for it and polls again.
   */
  readonly pendingUpdate?: Promise<void>
  /**
   * The members that it has a connection to or hears from, beyond its `peerStatus`. That is too weak for a failure
   * detector, and counts only for members that the console has never reached.
   */
  readonly sees?: readonly string[]
  /** Without `memberId`: the only listed member that has the role of this one. */
  readonly likelyMemberId?: string | undefined
  /** What runs at the member, if the engine's name and version are not specific enough, as in one of its modes. */
  readonly label?: string
  /**
   * Ids of known members that this one replaces, as a node does that returns without its data. They are removed from
   * the list.
   */
  readonly replaces?: readonly string[]
  /** The engine's own name for the cluster, which the attach dialog suggests. */
  readonly clusterName?: string
  /** If several groups accept writes: the one that holds the canary key. */
  readonly canaryGroupId?: string
  /** `members` is a partial list. No member is removed because it is missing there. */
  readonly namesSome?: true
  /** The driver has built `members` from what all members report, so no majority has to confirm it. */
  readonly isListAgreed?: true
  /**
   * `members` is cached from an earlier round. The member is polled again immediately, with a new `known`, unless
   * another member has just read the same list.
   */
  readonly repeatsMembers?: true
  /**
   * The version of the member list, if the engine has one. Lists of different versions differ, even if they have the
   * same members.
   */
  readonly membersVersion?: string
  /**
   * By id: what this member reports about the others, if the engine announces no addresses for them. It stands in for
   * the poll of a member that has no endpoint.
   */
  readonly relayed?: ReadonlyMap<string, PollResult>
  /** What `core/progress/` judges. Its findings are added to the report. */
  readonly progress?: ProgressFacts
  readonly report: Omit<NodeObservation, keyof ObservationIdentity>
}
export type PollResult =
  | { readonly ok: true; readonly response: MemberResponse }
  | { readonly ok: false; readonly connectionError: ConnectionError }

/** The TLS settings, credentials and tunnel for connecting to a member. */
export interface ConnectionConfig {
  readonly tls: TlsMaterial | null
  /** What the members have shown so far, for an address without a TLS mode. Without it, each login is a first use. */
  readonly trust?: TlsTrust | undefined
  /** The connection does more than watch, so it is refused while the member's certificate is not trusted. */
  readonly needsTrust?: boolean | undefined
  readonly auth: Target['auth']
  readonly dbAuth?: Target['dbAuth']
  /** Null for a direct connection. */
  readonly tunnel: Tunnel | null
  /** Opens tunnels to other ports of the member's host. */
  readonly tunnels?: Tunnels
  readonly options?: Target['options']
  /** The id of the engine whose address the user gave, if that engine manages this one. Hints name its scheme. */
  readonly attachedAs?: string
  /** The same for all polls of a cluster: the key, in a WeakMap, of what a driver shares between them. */
  readonly scope?: object
  /** True while no member has ever responded at one of the given addresses. */
  readonly hasUnclaimedAddress?: () => boolean
  /** Only for the steps of a run, and the canary. Without it, clients send only reads (`connection/read-only.ts`). */
  readonly mayChange?: boolean
  /** It is not for polls, so a response may be larger, such as a list of all sessions. */
  readonly readsInBulk?: boolean
  /**
   * Call it when the member closes a connection that was to stay open between polls. The member is then polled at once.
   */
  readonly onClosed?: () => void
  /** Is called after each TLS handshake on a socket of a `MemberConnection`. */
  readonly onCertificate?: (certificate: PresentedCertificate) => void
  /** How often the member is polled at present, for `polling/side-requests.ts`. */
  readonly pace?: (() => Pace | undefined) | undefined
}

/** A client for one member, at its own endpoint. */
export interface MemberClient {
  /**
   * Polls the member. Never throws. `known` lists the members so far, each with every address at which it was found. It
   * is a new array whenever the member should read its member list again.
   */
  poll(timeoutMs: number, known: readonly KnownMember[]): Promise<PollResult>
  close(): void
}

/** What responded to the greeting. `silent` means no response, as from a port that speaks another protocol. */
export type Greeting =
  | { readonly kind: 'expected' | 'expects-tls' | 'silent' }
  | { readonly kind: 'http' | 'other'; readonly what: Text }

export interface AddressParts {
  readonly scheme: string
  readonly hosts: readonly string[]
  readonly parameters: readonly (readonly [name: string, value: string])[]
}

/** An engine's description, and how its port is recognised. */
export interface EngineSpec extends EngineDescription {
  /**
   * A request that members answer without authentication, and the `pattern` that identifies this engine's response. The
   * request is an HTTP `path`, or Latin-1 bytes to `send` (empty if the server speaks first).
   */
  readonly greeting: ({ readonly path: string } | { readonly send: string }) & { readonly pattern: RegExp }
  /** The newest release series that was tested, by product: the engine first, then its forks. */
  readonly testedUpTo: Readonly<Record<string, string>>
  /**
   * How a cluster is recovered once all its members are down. `compare` finds the newest data, where the order of the
   * starts matters. Default: start all members, which elect a leader.
   */
  readonly recovery?: {
    readonly compare?: Text
    readonly restart?: Text
    /** How one member's data becomes a new cluster, once a majority is lost for good and that data is copied. */
    readonly fromSurvivor?: Text
  }
  /** Alias schemes for `id://`. */
  readonly otherSchemes?: readonly string[]
  /**
   * The id of a fork that speaks the same protocol, and that users also name by this engine's scheme and tools. The
   * driver reports it as `otherEngine`.
   */
  readonly fork?: string
  /** Engine-specific aliases for address parameters. Each maps to one of the `fields` or `options`. */
  readonly synonyms?: Readonly<Record<string, string>>
  /** Replaces the parameters of an address, if `synonyms` cannot express what they or its scheme mean. */
  translateParameters?(address: AddressParts): AddressParts['parameters']
  /** True if the endpoint is only a DNS name under which the driver looks up the members. Nothing listens there. */
  isSeedName?(endpoint: string, options: Target['options']): boolean
  /** True for a member that only decides on failovers, according to its notes. */
  isWatcher?(member: KnownMember): boolean
  /** Loads the code that parses pasted text and finds the engine on a host. */
  loadDiscovery?(): Promise<{ readonly DISCOVERY: EngineDiscovery }>
  /** Loads its grants, and what else `quorate cluster setup` needs. */
  loadSetup?(): Promise<{ readonly SETUP: EngineSetup }>
  /** Loads the formats of its log. Default: JSON lines and plain text. */
  loadLogs?(): Promise<{ readonly LOGS: EngineLogs }>
  /** Loads the readers of its backup tools. */
  loadBackups?(): Promise<{ readonly BACKUPS: EngineBackups }>
  /** Loads the engine's verbs. Default: only the generic restart. */
  loadOperations?(): Promise<{ readonly OPERATIONS: EngineOperations }>
  /** The log lines that explain its failures. */
  loadCauses?(): Promise<{ readonly CAUSES: CauseTable }>
  /** Loads the reader of what its members declare, which explains one that does not join. */
  loadFormation?(): Promise<{ readonly FORMATION: Formation }>
  /** Loads the code that lists and ends sessions, through the control of `loadOperations`. */
  loadSessions?(): Promise<{ readonly SESSIONS: EngineSessions }>
  /** Loads its readiness checks. Default: only versions, voters and failure domains. It needs `loadOperations`. */
  loadReadiness?(): Promise<{ readonly READINESS: EngineReadiness }>
  /** What only the other attached clusters reveal about a member. Runs for every observation. */
  readonly compareWithOthers?: (
    own: NodeObservation,
    others: () => readonly { readonly name: string; readonly observations: readonly NodeObservation[] }[],
  ) => Reading[]
  /** How a route's proxy checks that a member is still the primary. Null if it cannot with this login or TLS. */
  roleCheck?(access: ConnectionConfig): RoleCheck | null
  /** How it follows a failover without a console. Null if this cluster has no authority. It needs `roleCheck`. */
  authorityCheck?(access: ConnectionConfig, membership: Membership): AuthorityCheck | null
  /** Members are polled at a management port, which may be closed while they still serve clients. */
  readonly isSidePort?: true
  /** It decides which server of another engine is the primary. */
  readonly isManager?: true
  /** In `scheme://value@host` the value is a password or a token, not the user. */
  readonly hasLonePassword?: true
  /** A member blocks a host after many unfinished handshakes, so those are rarely repeated. */
  readonly blocksHosts?: true
  /** Every user needs a password. */
  readonly needsPassword?: true
  /**
   * Reported addresses are untrusted, because any client can make the members announce one. Passwords go only to
   * allowed hosts (`polling/password-allowlist.ts`).
   */
  readonly hasUntrustedMembers?: true
  /** Connections start in plaintext, and the driver upgrades them to TLS. */
  readonly startsPlain?: true
  /** The minimum poll interval, which overrides the settings. */
  readonly intervalMsMin?: number
  /** What `quorate tune` cites. Omitted if the engine has no timeout that the measured delays bear on. */
  readonly timeoutGuidance?: TimeoutGuidance
  /** The Prometheus metrics that members export natively. Omitted if there are none. */
  readonly exported?: PrometheusMapping
}

export interface Engine extends EngineSpec {
  /** Loads the driver and its client libraries on demand: most CLI runs need no engine. */
  driver(): Promise<Driver>
}

export interface Driver {
  readonly connect: (endpoint: string, access: ConnectionConfig) => MemberClient
  /** Runs the connection test steps that follow the transport: authentication, status, members. Never throws. */
  readonly testConnection: (
    endpoint: string,
    access: ConnectionConfig,
    greeting: Greeting,
    deadlineMs: number,
  ) => Promise<DriverTestResult>
  /**
   * Connects and logs in with `access.auth`, the canary's own login, or throws. `endpoint` and `clientAddress` are the
   * leader's, or those of an entry point.
   */
  readonly openCanary?: (leader: CanaryTarget, access: ConnectionConfig) => Promise<CanaryConnection>
  /**
   * If the engine holds its leader lock in a coordination store: a key and value there that prove the store is this
   * cluster's.
   */
  readonly storeKeys?: (engineClusterId: string) => { readonly key: string; readonly value: string } | null
  /** The addresses of its coordination store, if a member reports them. */
  readonly storeEndpoints?: (observation: NodeObservation) => readonly string[]
  /**
   * Reads a key, if the engine can be a coordination store. Returns null if the key is missing or unreadable. Never
   * throws.
   */
  readonly readKey?: (endpoint: string, access: ConnectionConfig, key: string) => Promise<string | null>
}

/** `auth` is the login for changes, or else the monitoring login. */
export interface ControlConfig extends ConnectionConfig, Pick<Logins, 'replication'> {
  readonly monitoringAuth: Target['auth']
}

export interface EngineOperations<Control extends { close(): void } = { close(): void }> {
  /**
   * Returns a connection for commands. It connects at its first command, and again after it broke, but never repeats a
   * command. `close` makes the commands in flight fail.
   */
  openControl(endpoint: string, access: ControlConfig): Control
  /** Without a `restart`, `start` or `stop` of its own, the engine gets the one through the host commands. */
  readonly verbs: readonly Verb<Control>[]
  /** Replaces any of all its verbs, where the notes of the members show that an operator does their work. */
  adaptVerbs?(verbs: readonly Verb<Control>[], members: readonly KnownMember[]): readonly Verb<Control>[]
  /** Gives the engine the shared verb `add`, which makes an empty server a replica. */
  readonly addHook?: AddHook<Control>
  readonly restartHook?: RestartHook<Control>
  readStart?(this: void, ...args: Parameters<StartReader<Control>>): Promise<StartReading>
  /** For engines whose primary is promoted, so that the order in which members return matters. */
  readFiles?(this: void, ...args: Parameters<FilesReader<Control>>): ReturnType<FilesReader<Control>>
  /** For a member in a container. */
  readonly readLaunch?: LaunchReader
  readonly facts?: FactSources<Control>
  readonly repairHook?: RepairHook<Control>
  /** Gives the engine the shared verb `remove`, which retires a replica. */
  readonly removeHook?: RemoveHook<Control>
  /** With it, the engine gets the verb `set`. */
  readonly setHook?: SetHook<Control>
  lookUpSetting?(this: void, ...args: Parameters<LookUp<Control>>): ReturnType<LookUp<Control>>
  /** For engines with a rejoin, so that the checklist can tell beforehand whether it would be refused. */
  locate?(this: void, ...args: Parameters<Locator<Control>>): ReturnType<Locator<Control>>
  /** What must hold, beyond what polls show, before the host of these members goes into maintenance. */
  maintenanceConditions?(cluster: ClusterSnapshot, memberIds: readonly string[]): readonly Condition<Control>[]
}

export interface EngineReadiness<Control = unknown> extends ReadinessRules {
  /** The settings that name the PEM file of the certificate that clients see, and the base of a relative path. */
  readonly certificate?: { readonly file: string; readonly directory?: string }
  /** Throws if nothing can be read. */
  read(source: MemberSource<Control, ControlConfig>, sheet: Sheet): Promise<void>
  /**
   * Reads what only fingerprints need, without locking a client's table. `settings` is what `read` has just found. The
   * one member with `isLeader` fills `sheet.catalog`.
   */
  readCatalog?(source: MemberSource<Control, ControlConfig>, sheet: Sheet, settings: Sheet): Promise<void>
}

export interface CanaryTarget {
  readonly endpoint: string
  readonly clientAddress?: string | undefined
  /** Set for an entry point: no other server may be written to. `auth` is a login that may ask which one answers. */
  readonly only?: { readonly serverKey: string; readonly auth: ConnectionConfig['auth'] } | undefined
}

export interface CanaryConnection {
  /**
   * Writes once, and waits without a timeout while the commit is blocked. Resolves to null once the engine has
   * confirmed the write, or to the engine's error if it refuses writes. Throws on a login, grant or connection error,
   * on a missing table, and if the member reports that it is no longer the leader.
   */
  write(): Promise<string | null>
  close(): void
}

export interface DriverTestResult {
  readonly steps: readonly ConnectionTestStep[]
  readonly outcome: PollResult
}

export type EngineSetup = SetupWith<ConnectionConfig>
