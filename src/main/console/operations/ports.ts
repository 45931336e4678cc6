/** The dependencies of the operations domain. */
import type { AuditRecord } from '../../../contract/audit'
import type { ClusterInfo, ClusterView } from '../../../contract/clusters'
import type { Login } from '../../../contract/engines'
import type { OperationSettings, Service } from '../../../contract/operation-settings'
import type { Refusal } from '../../../contract/operations'
import type { Explanation, Plan } from '../../../contract/plans'
import type { Log } from '../../../contract/ports'
import type { NodeObservation } from '../../../core/observation'
import type { ShellResult, Verb } from './verb'

export interface Logins {
  /** Null: the monitoring login is used. */
  readonly operator: Login | null
  readonly replication: Login | null
}

/** One handle for a managed or an attached cluster. */
export interface OperableCluster {
  readonly info: ClusterInfo
  /** The user that polls the members; null without a login. */
  readonly monitoringUser: string | null
  verbs(): Promise<readonly Verb<unknown>[]>
  /** Returns the view from the last polls. */
  view(): ClusterView
  /** Polls all members, and returns the view. */
  observe(): Promise<ClusterView>
  /** Returns each member's last successful observation. */
  lastResponses?(): readonly NodeObservation[]
  /** Returns what `Context.control` gives to the verbs, without connecting. Throws if it may not get the logins. */
  openControl(memberId: string, logins: Logins): { close(): void }
  /** Returns why no operation can start now, apart from other runs, or null. */
  whyBusy?(): Explanation | null
}

export interface OperationsPorts {
  /** The folder of plans and journals; null if nothing may be stored. */
  readonly directory: string | null
  readonly nowMs: () => number
  readonly log: Log
  readonly cluster: (clusterId: string) => Promise<OperableCluster | null>
  readonly settings: (clusterId: string) => OperationSettings
  readonly logins: (clusterId: string) => Promise<Logins>
  /** Throws if the host is unreachable or the connection is lost. An abort ends the script, if possible. */
  readonly shell: (service: Service, script: string, signal: AbortSignal) => Promise<ShellResult>
  /** Returns null if the plan is approved. Otherwise requests its approval. */
  readonly requireApproval: (plan: Plan) => Refusal | null
  readonly audit: (record: AuditRecord) => void
}
