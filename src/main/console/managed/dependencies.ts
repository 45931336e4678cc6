/** The dependencies that `ManagedClusters` and each cluster receive from their owner. */
import type { LoadSample, LoadState } from '#contract/load'
import type { ManagedClusterState } from '#contract/managed'
import type { Log } from '#contract/ports'
import type { Result } from '#core/base'
import type { NodeObservation } from '#core/observation'
import type { Folder, HostCode } from '../hosts'
import type { Activity } from './activity'
import type { ClusterFile, HostOf, PlacedMember } from './cluster-file'

/** Returns a member's failure domain, or null if it has none. */
type ZoneOf = (clusterId: string, member: PlacedMember) => string | null

export interface ManagedClustersOptions {
  /** Parent directory of the cluster folders. */
  readonly directory: string
  /** Changes to the cluster folders are discarded. */
  readonly isReadOnly?: boolean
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
  /** Resumes the interrupted change of a cluster that has started. Resolves once it runs again. */
  readonly onStarted: (clusterId: string) => Promise<void>
  readonly onLoadState: (state: LoadState) => void
  readonly onLoadSample: (clusterId: string, sample: LoadSample) => void
}

export interface ClusterOptions {
  readonly file: ClusterFile
  /** It outlives a `Cluster` that another console's change replaces. */
  readonly activity: Activity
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

export interface ClusterContext {
  /** The current cluster file. `options.file` is the one originally loaded. */
  readonly file: ClusterFile
  readonly options: ClusterOptions
}
