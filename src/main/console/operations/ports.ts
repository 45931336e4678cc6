/** The dependencies of the operations domain. */
import type { AuditRecord } from '#contract/audit'
import type { ClusterInfo, ClusterView } from '#contract/clusters'
import type { Login } from '#contract/engines'
import type { HaRole, HaStatus } from '#contract/ha'
import type { CommandSyntax } from '#contract/member-facts'
import type { OperationSettings, ReportedFiles, Service } from '#contract/operation-settings'
import type { Refusal } from '#contract/operations'
import type { Explanation, Plan, Run } from '#contract/plans'
import type { Log } from '#contract/ports'
import type { Caller } from '#wire/handlers'
import type { NodeObservation } from '#core/observation'
import type { Place } from '../hosts/places/place'
import type { AddHook } from './add/hook'
import type { Assessor } from './afterwards/outcome'
import type { CommandTracker } from './command-tracker'
import type { LaunchReader } from './deployment'
import type { Fleet } from './gate/fleet'
import type { Participant } from './participants'
import type { Locator, RepairHook } from './repair/hook'
import type { FilesReader, RestartHook, StartReader, StartReading } from './restart/hook'
import type { SettingsReader } from './result/settings'
import type { ClusterSnapshot, Condition, Newcomer, ShellResult, Verb } from './verb'

export interface Logins {
  /** Null: the monitoring login is used. */
  readonly operator: Login | null
  readonly replication: Login | null
}

export interface MemberControl {
  readonly tracker?: CommandTracker
  close(): void
}

/** One handle for a managed or an attached cluster. */
export interface OperableCluster {
  readonly info: ClusterInfo
  /** The user that polls the members; null without a login. */
  readonly monitoringUser: string | null
  readonly restartHook?: RestartHook<unknown>
  readStart?(this: void, ...args: Parameters<StartReader<unknown>>): Promise<StartReading>
  readFiles?(this: void, ...args: Parameters<FilesReader<unknown>>): ReturnType<FilesReader<unknown>>
  readonly readLaunch?: LaunchReader
  readonly repairHook?: RepairHook<unknown>
  locate?(this: void, ...args: Parameters<Locator<unknown>>): ReturnType<Locator<unknown>>
  readonly addHook?: AddHook<unknown>
  readonly syntax?: CommandSyntax
  /** Omitted if the driver reads no settings. */
  readonly settings?: SettingsReader
  /** Likewise. */
  readonly assess?: Assessor
  verbs(): Promise<readonly Verb<unknown>[]>
  /** Returns the warnings of every plan, whatever its verb. */
  warnings?(snapshot: ClusterSnapshot): Plan['warnings']
  maintenanceConditions?(snapshot: ClusterSnapshot, memberIds: readonly string[]): readonly Condition<unknown>[]
  /** Returns the view from the last polls. */
  view(): ClusterView
  /** Polls all members, and returns the view. */
  observe(): Promise<ClusterView>
  /** Returns each member's last successful observation. */
  lastResponses?(): readonly NodeObservation[]
  /** By member id: its host access as it is configured now, for reading. */
  readable?(): ClusterSnapshot['services']
  /** Newest first. */
  runs?(): readonly Run[]
  promotedAtMs?(): Readonly<Record<string, number>>
  /**
   * Returns what `Context.control` gives to the verbs, without connecting. Throws if it may not get the logins. Without
   * `mayChange`, it refuses to send anything but reads.
   */
  openControl(memberId: string, logins: Logins, mayChange: boolean): MemberControl
  /** The same for an approved newcomer. */
  openNewcomer?(endpoint: string, logins: Logins, mayChange: boolean): MemberControl
  /** Returns why no operation can start now, apart from other runs, or null. */
  whyBusy?(): Explanation | null
}

/** The election, and the keys that the servers share. */
export interface Coordinator {
  /** Null without high availability. */
  role(): HaRole | null
  status(): HaStatus | null
  /** Null unless this server is active. */
  term(): number | null
  onChange(listener: () => void): unknown
  /** The name under which the other servers have a cluster; null if they do not. */
  nameOf(clusterId: string): string | null
  idOf(name: string): string | null
  has(key: string): boolean
  /** Unvalidated. */
  read(key: string): unknown
  /** Oldest change first. */
  keys(prefix: string): readonly string[]
  onKeys(listener: (keys: readonly string[]) => void): void
  /** Null deletes the key. With a term, it succeeds only during that term. */
  write(key: string, content: unknown, term?: number | null): Promise<boolean>
}

export interface OperationsPorts {
  readonly ha?: Coordinator
  readonly fleet: Fleet
  /** The domains that add steps to operations. */
  readonly participants?: () => readonly Participant[]
  /** Called when a run of another server cannot be resumed, so that the user must decide. */
  readonly onInterrupted?: () => void
  /** The folder of plans and journals; null if nothing may be stored. */
  readonly directory: string | null
  /** With a plan's expiry, the time to compare that with. */
  readonly nowMs: (deadlineMs?: number) => number
  readonly log: Log
  readonly cluster: (clusterId: string) => Promise<OperableCluster | null>
  readonly settings: (clusterId: string) => OperationSettings
  readonly logins: (clusterId: string) => Promise<Logins>
  /**
   * Throws if the host is unreachable or the connection is lost. An abort terminates the script, unless it has a
   * `prelude`: that is called once the host is connected, and gives the lines by which the caller can find the script.
   */
  readonly shell: (
    service: Service,
    script: string,
    signal: AbortSignal,
    prelude?: () => Promise<string>,
  ) => Promise<ShellResult>
  /** Resolves to true if the caller may have these commands run, and the cluster's logins sent to this address. */
  readonly approvesNewcomer?: (clusterId: string, newcomer: Newcomer, caller: Caller) => Promise<boolean>
  readonly reportedOf?: (clusterId: string, memberId: string) => ReportedFiles | undefined
  readonly definitionOf?: (service: Service) => ReturnType<Place['definition']>
  /** Returns null if the plan is approved. Otherwise requests its approval. */
  readonly requireApproval: (plan: Plan) => Refusal | null
  readonly audit: (record: AuditRecord) => void
}
