/** The dependencies that `ManagedClusters`, each cluster and each node receive from their owner. */
import type { Behaviour, FromAgent, LinkRule, NodeStart, ToAgent } from '../../../contract/agent'
import type { LoadSample, LoadState } from '../../../contract/load'
import type { ManagedClusterState } from '../../../contract/managed'
import type { Log } from '../../../contract/ports'
import type { Result } from '../../../core/base'
import type { MemberKind } from '../../../core/machine'
import type { NodeObservation } from '../../../core/observation'
import type { Folder, Host, HostCode } from '../hosts'
import type { ClusterFile, HostOf, PlacedMember } from './cluster-file'

/** Returns a member's failure domain, or null if it has none. */
type ZoneOf = (clusterId: string, member: PlacedMember) => string | null

export interface ManagedClustersOptions {
  /** Parent directory of the cluster folders. */
  readonly directory: string
  readonly hostOf: HostOf
  readonly zoneOf: ZoneOf
  readonly log: Log
  /** Console clock, in Unix milliseconds. */
  readonly nowMs: () => number
  /** Receives each observation of a node, including failed polls. */
  readonly onObservation: (observation: NodeObservation) => void
  readonly onState: (state: ManagedClusterState) => void
  /** Called when nodes are added or removed. */
  readonly onMembers: (clusterId: string) => void
  readonly onLoadState: (state: LoadState) => void
  readonly onLoadSample: (clusterId: string, sample: LoadSample) => void
}

export interface ClusterOptions {
  readonly file: ClusterFile
  /** The cluster's folder on the local machine. */
  readonly home: Folder
  readonly hostOf: HostOf
  readonly zoneOf: ZoneOf
  readonly log: Log
  readonly nowMs: () => number
  readonly onState: (clusterId: string) => void
  readonly onObservation: (observation: NodeObservation) => void
  /** Called when nodes are added, removed or change kind, so the cluster file must be written. */
  readonly onNodes: () => void
  /** Writes the current cluster file. */
  readonly write: () => Promise<Result<null, HostCode>>
  /** Applies changes made by another console. Returns true if there were any. */
  readonly syncFromManifests: () => Promise<boolean>
  /** Resolves once the changes are visible to other consoles, or after a timeout. */
  readonly awaitPublished: () => Promise<void>
  /** Returns all clusters of this console. */
  readonly clusters: () => readonly ClusterFile[]
}

export interface NodeOptions {
  /** Returns the start message. Called on every start; the node's id and address never change. */
  readonly start: () => NodeStart
  /** The host that it runs on. */
  readonly host: Host
  readonly log: Log
  readonly nowMs: () => number
  /** True if its cluster was running when this console loaded it. */
  readonly wasRunning: boolean
  /** Called when the state, PID or reason changes. */
  readonly onState: () => void
  /** Receives every message from its process. */
  readonly onMessage: (message: FromAgent) => void
  /** Returns its stored member kind. */
  readonly member: () => MemberKind
  /** Returns its current link rules. Called on every start. */
  readonly linkRules: () => readonly LinkRule[]
  /** Returns its Byzantine behaviour, in protocols that support it. Called on every start. */
  readonly behaviour: () => Behaviour
  /** Returns true if it was declared lost and must not start again. */
  readonly isLost: () => boolean
  /** Returns true if the node should still run after its host has come back from an outage. */
  readonly mayRestart: () => Promise<boolean>
  /** Returns the current member addresses. Called on every start. */
  readonly addresses: () => Omit<Extract<ToAgent, { kind: 'members' }>, 'kind'>
}

export interface ClusterContext {
  /** The current cluster file. `options.file` is the one originally loaded. */
  readonly file: ClusterFile
  readonly options: ClusterOptions
}
