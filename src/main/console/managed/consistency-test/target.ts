/** The interface that a consistency test needs from its cluster. */
import type { FromAgent, ToAgent } from '#contract/agent'
import type { ConsistencyTestPlan } from '#contract/consistency-test'
import type { Fault, ManagedClusterState } from '#contract/managed'
import type { Result } from '#core/base'

/** The process that runs the test's clients. */
export interface ClientProcess {
  post(message: ToAgent): void
  onMessage(listener: (message: FromAgent) => void): void
  onExit(listener: () => void): void
  signal(signal: 'SIGKILL'): Promise<unknown>
}

export interface ConsistencyTestTarget {
  state(): ManagedClusterState
  /** Returns the leader, or null if there is none. In a sharded cluster, the leader of any group. */
  leader(): string | null
  startClients(plan: ConsistencyTestPlan): Promise<Result<ClientProcess>>
  /** Injects a fault and returns the id for `removeFault`. */
  injectFault(
    fault: Fault | { readonly kind: 'kill' | 'pause'; readonly nodeId: string },
  ): Promise<Result<{ readonly faultId: string }>>
  removeFault(faultId: string): Promise<Result<null>>
  /** Writes a file to the cluster's folder and returns its path. */
  saveFile(file: string, text: string): Promise<Result<string>>
}
