/** The clusters the console knows, and what their members say now. */
import * as v from 'valibot'
import { diff, piecesOf, type Patch } from '../core/base'
import type { ClusterMoment } from '../core/observation'
import type { ClusterDerivation, Thresholds } from '../core/observe'
import { call, stream } from './define'
import { clusterId, clusterName, nodeId } from './fields'
import { zoneName } from './system'

export interface ClusterInfo {
  readonly id: string
  readonly name: string
  /** Who runs it: 'sandbox' for this console, else the engine's id. For programs; the window asks for `isManaged`. */
  readonly kind: string
  /** This console starts and stops its members, so it has a Lab. */
  readonly isManaged: boolean
  /** What people compare: "Raft", "etcd 3.4.23". */
  readonly engine: string
  /** Marked by the user: dangerous operations ask for its name. */
  readonly critical: boolean
  readonly group: string | null
  readonly createdAtMs: number
  /** Stopped on purpose: no alerts are raised. */
  readonly paused: boolean
}

/** A cluster as the console sees it: what its members say, what follows from that, and by which limits. */
export interface ClusterView {
  readonly moment: ClusterMoment
  readonly derivation: ClusterDerivation
  readonly thresholds: Thresholds
}

/** What changed in the view of a cluster since the last change. The first one holds the whole view. */
export interface ViewChange {
  readonly clusterId: string
  readonly patch: Patch
  /** The view is not whole before the next change without this mark. */
  readonly isPartial?: true
}

/** One message changes at most this many members, so that reading it holds up no frame of the window. */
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

export const clustersContract = {
  'clusters.list': call<readonly ClusterInfo[]>()(v.object({}), []),
  'clusters.rename': call<null>()(v.object({ clusterId, name: clusterName }), ['name-taken']),
  'clusters.mark': call<null>()(v.object({ clusterId, critical: v.boolean() }), []),
  /** Says by hand with which others a member fails. Null: the zone of its host, if that has one. */
  'clusters.zone': call<null>()(
    v.object({ clusterId, nodeId, zone: v.nullable(v.pipe(zoneName, v.regex(/^\P{Cc}*$/u))) }),
    [],
  ),
  /** Null takes it out of its group. */
  'clusters.group': call<null>()(v.object({ clusterId, group: v.nullable(clusterName) }), []),
  /** Clusters in the order given; ids left out keep their order behind. */
  'clusters.order': call<null>()(v.object({ clusterIds: v.array(clusterId) }), []),
  /** The cluster as it is now, once. */
  'clusters.view': call<ClusterView>()(v.object({ clusterId }), []),
  'clusters.watch': stream<readonly ClusterInfo[]>()(v.object({}), { policy: 'coalesce', itemsMax: 1 }),
  /**
   * All clusters: first as they are, then what changes. A receiver that missed a change has to open the stream again.
   */
  'clusters.views': stream<ViewChange>()(v.object({}), { policy: 'drop-oldest', itemsMax: 4_096, inFlightMax: 128 }),
} as const
