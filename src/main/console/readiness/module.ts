/** Whether the next failover or restart will work: findings, parameters and backups. */
import type { Finding, Readiness, Unchecked } from '../../../contract/readiness'
import type { Module, Modules } from '../module'

/** Further findings of a cluster. */
export interface FindingSource {
  /** Called for a check that a user asked for. Never throws. */
  refresh?(clusterId: string): Promise<unknown>
  /** Called at every read, so it answers from memory. */
  current(clusterId: string): { readonly findings: readonly Finding[]; readonly unchecked?: readonly Unchecked[] }
}

export class ReadinessModule implements Module {
  readonly sources: FindingSource[] = []

  constructor(_modules: Modules) {}

  handlers() {
    return {}
  }

  /** Returns the last check, or makes one if there is none or `isFresh`. */
  async get(clusterId: string, isFresh = false): Promise<Readiness> {
    if (isFresh) await Promise.all(this.sources.map(async (each) => each.refresh?.(clusterId)))
    const findings = this.sources.flatMap((each) => each.current(clusterId).findings)
    return { clusterId, checkedAtMs: null, failovers: [], findings, unchecked: [], passed: 0 }
  }
}
