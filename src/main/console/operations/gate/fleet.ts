/** What the gate needs of the other domains: everything around a cluster. */
import type { Service } from '#contract/operation-settings'
import type { ProcessSignature } from '#core/host'
import type { Evidence, LeadershipHistory } from '#core/leadership'
import type { ImpactSubject } from '#core/observe'
import type { ClusterSnapshot, Newcomer } from '../verb'
import type { Server, Situation } from './situation'

export interface Fleet {
  /** Resolves once every cluster has been polled and this one resolved, or they have had their time. */
  readonly settled: (clusterId: string) => Promise<unknown>
  readonly successionOf: (clusterId: string) => ClusterSnapshot['succession']
  readonly leadershipOf: (clusterId: string) => LeadershipHistory
  readonly addEvidence: (clusterId: string, evidence: Evidence) => void
  readonly subjectOf: (clusterId: string) => ImpactSubject
  readonly outIn: (clusterId: string) => Situation['out']
  readonly routesOf: (clusterId: string) => Situation['routes']
  readonly dependentsOf: (clusterId: string) => Promise<Situation['dependents']>
  readonly lacksStore: (clusterId: string) => Promise<boolean>
  /** The attached members on a member's host, itself included. */
  readonly serversBeside: (clusterId: string, memberId: string) => readonly Server[]
  /** The same for a server that is no member yet. */
  readonly serversBesideNew: (clusterId: string, newcomer: Newcomer) => readonly Server[]
  /** True if the daemon of a member in a container says that nothing runs there. */
  readonly isContainerDown: (clusterId: string, memberId: string, service: Service) => Promise<boolean>
  /** By engine id. */
  readonly signatures: () => Promise<ReadonlyMap<string, ProcessSignature>>
}
