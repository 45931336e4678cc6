/** The parts of the documented JSON that are graded. They are written out, so that the grade cannot follow a change. */
import type { DurationBounds, NextStep } from '#contract/judgement'
import type { Cluster, Page } from './estate'

export type Step = Pick<NextStep, 'code' | 'clusterId' | 'member' | 'action'>

export interface Account {
  readonly id: string
  readonly clusterId: string
  readonly cluster: Cluster
  readonly title: string
  readonly writes: {
    readonly state: 'unaffected' | 'stopped' | 'resumed' | 'unknown'
    readonly isProvisional?: boolean
    readonly isStartUnknown?: boolean
    readonly aboutMs?: number
    readonly through?: { readonly address: string; readonly aboutMs: number }
    readonly downtime: DurationBounds | null
  }
  readonly loss: {
    readonly verdict: 'lost' | 'none-known' | 'unknown'
    readonly count: number | null
    readonly unit: 'transactions' | 'bytes' | null
    readonly isLowerBound: boolean
  } | null
  readonly failover?: { readonly from: string | null; readonly to: string } | null
}

export interface Incident extends Account {
  readonly untilMs: number | null
  readonly severity: string
  readonly what: string
  readonly nextStep: Step | null
  readonly subject?: { readonly kind: 'host'; readonly name: string } | { readonly kind: 'cluster' }
  readonly accounts?: readonly Account[]
}

export interface ClusterReport {
  readonly name: Cluster
  readonly availability: { readonly downMs: number; readonly partialMs: number } | null
  readonly incidents: readonly Incident[]
  readonly lostWrites: readonly { readonly sentence: string }[]
}

/** All that the operator gets about one event. */
export interface Received {
  readonly pages: readonly Page[]
  readonly incidents: readonly Incident[]
  readonly report: readonly ClusterReport[]
  /** In the mode `diagnose`: the incidents that the command printed for each cluster. */
  readonly diagnoses: readonly { readonly cluster: Cluster; readonly incidents: readonly Incident[] }[] | null
}

export const accountsOf = (incidents: readonly Incident[], cluster: Cluster): Account[] =>
  incidents.flatMap((incident) => incident.accounts ?? [incident]).filter((account) => account.cluster === cluster)
