/** The clusters known to the console, and their live state. */
import * as v from 'valibot'
import { diff, piecesOf, type Patch, type Translations } from '#core/base'
import type { ClusterMoment } from '#core/observation'
import type { ClusterDerivation, Condition, Thresholds } from '#core/observe'
import type { Role } from './access'
import { call, stream, visibleItem, type Sees } from './define'
import { clusterId, clusterName } from './fields'
import { marked } from './marks'

export interface ClusterInfo {
  readonly id: string
  readonly name: string
  /** 'sandbox' for a managed cluster, else the engine's id. For programs; the UI uses `isManaged`. */
  readonly kind: string
  /** True if this console starts and stops its members. Such a cluster has a Lab. */
  readonly isManaged: boolean
  /** The one managed cluster that exists to be broken. */
  readonly isSandbox?: true
  /** The engine's display name: "Raft", "etcd 3.4.23". */
  readonly engine: string
  /** Set by the user: dangerous operations require typing the cluster's name. */
  readonly critical: boolean
  /** If it is critical, a change needs the approval of somebody other than its author. */
  readonly approval?: boolean
  /** For a cluster of another server: the role there. Otherwise the caller's own applies. */
  readonly role?: Role
  readonly group: string | null
  readonly createdAtMs: number
  /** True if it was stopped on purpose. No alerts are raised then. */
  readonly paused: boolean
  /** The configuration file declares it, so its settings can be changed only there. */
  readonly isDeclared?: true
  /** The name of the site that observes it. Absent for the console's own clusters. */
  readonly site?: string
  /** Only for a cluster of a recording: that one's id, and the thresholds of the console that made it. */
  readonly recording?: string
  readonly thresholds?: Thresholds
}

/** A cluster as the console sees it: the members' observations, their derivation, and the thresholds used. */
export interface ClusterView {
  readonly moment: ClusterMoment
  readonly derivation: ClusterDerivation
  readonly thresholds: Thresholds
  /** The last responses of the members that no longer respond, which plans read too. Only in the stream of views. */
  readonly lastReports?: ClusterMoment['observations']
}

/** The sections in which clusters are listed, worst first. */
export const SECTIONS = ['needs-you', 'watch', 'silenced', 'well', 'stopped'] as const
export type Section = (typeof SECTIONS)[number]

/** One row of `quorate status`. */
export interface ClusterStatus {
  readonly cluster: ClusterInfo
  readonly section: Section
  readonly condition: Condition
  /** The summary in the engine's own terms. */
  readonly text: string
  /** The name of its sole leader. Omitted if it has none or several. */
  readonly leader?: string
  readonly hasOpenIncident: boolean
  /** Nothing is amiss but slow writes, which change no exit code. */
  readonly isOnlySlow?: true
  /** Watching has just begun, and it is too early to rule out that the writes of clients fail. */
  readonly isChecking?: true
  readonly summary: Pick<ClusterDerivation, 'state' | 'writes' | 'need'> & {
    /** In English. */
    readonly sentence: string
    readonly canLose: number | null
    /** Of `canLose`, while the cluster's store is not attached. */
    readonly isUpperBound?: true
    readonly evidence: NonNullable<ClusterDerivation['evidence']>['kind']
  }
}

export interface StatusReport {
  readonly atMs: number
  /** False if the console runs for one command only, so the clusters are not being monitored. */
  readonly isLive: boolean
  /** Worst first. */
  readonly clusters: readonly ClusterStatus[]
}

/** An incremental update of a cluster's view. The first one holds the whole view. */
export interface ViewChange {
  readonly clusterId: string
  readonly patch: Patch
  /** The view is incomplete until the next change without this flag. */
  readonly isPartial?: true
}

/** The most members that one message updates, so that applying it drops no UI frame. */
const CHANGED_MEMBERS_MAX = 100

export function viewChanges(before: ClusterView | null, after: ClusterView): readonly ViewChange[] {
  const patch = diff(before, after)
  if (patch === undefined) return []
  const pieces = after.moment.observations.length > CHANGED_MEMBERS_MAX ? piecesOf(patch, CHANGED_MEMBERS_MAX) : [patch]
  return pieces.map((piece, i) => ({
    clusterId: after.moment.clusterId,
    patch: piece,
    ...(i < pieces.length - 1 && { isPartial: true }),
  }))
}

const visibleClusters = (clusters: readonly ClusterInfo[], sees: Sees): readonly ClusterInfo[] =>
  clusters.filter(({ id }) => sees(id))

export const clustersContract = {
  'clusters.list': call<readonly ClusterInfo[]>('read', { scope: visibleClusters })(v.object({}), []),
  /** `notes` name the limits by name that lose or gain the cluster. A server of 0.7 returns null. */
  'clusters.rename': call<{ readonly notes: readonly Translations[] } | null>('admin', {
    scope: 'console',
    configuresCluster: true,
  })(v.object({ clusterId, name: clusterName }), ['name-taken']),
  /** An omitted `approval` is unchanged while the cluster stays critical. */
  'clusters.mark': call<null>('admin', {
    configuresCluster: true,
    approval: ({ critical, approval }) => critical === false || approval === false,
  })(
    v.object({
      clusterId,
      critical: marked(v.boolean(), 'audited'),
      approval: v.exactOptional(marked(v.boolean(), 'audited')),
    }),
    [],
  ),
  /** Null removes the cluster from its group. */
  'clusters.group': call<null>('admin', { configuresCluster: true })(
    v.object({ clusterId, group: v.nullable(clusterName) }),
    [],
  ),
  /** Sorts clusters in the given order. Omitted ids follow, in their existing order. */
  'clusters.order': call<null>('admin', { scope: 'console' })(v.object({ clusterIds: v.array(clusterId) }), []),
  /** Returns the current view once. */
  'clusters.view': call<ClusterView>('read')(v.object({ clusterId }), []),
  /** A console that has just started responds once it has polled every cluster. */
  'clusters.status': call<StatusReport>('read', {
    scope: (report, sees) => ({ ...report, clusters: report.clusters.filter(({ cluster }) => sees(cluster.id)) }),
  })(v.object({}), []),
  'clusters.watch': stream<readonly ClusterInfo[]>('read', { scope: visibleClusters })(v.object({}), {
    policy: 'coalesce',
    itemsMax: 1,
  }),
  /**
   * Streams the views of all clusters: a snapshot, then changes. A subscriber that misses a change must reopen the
   * stream.
   */
  'clusters.views': stream<ViewChange>('read', { scope: visibleItem, carriesViews: true })(v.object({}), {
    policy: 'drop-oldest',
    itemsMax: 4_096,
    inFlightMax: 128,
  }),
} as const
