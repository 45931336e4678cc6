/** What a probe needs of its cluster. */
import type { FromAgent, ToAgent } from '../../../contract/agent'
import type { ProbePlan } from '../../../contract/probe'
import type { Fault, SandboxState } from '../../../contract/sandbox'
import type { Result } from '../../../core/base'

/** The process of the clients. */
export interface Clients {
  post(message: ToAgent): void
  onMessage(listener: (message: FromAgent) => void): void
  onExit(listener: () => void): void
  signal(signal: 'SIGKILL'): Promise<unknown>
}

export interface Target {
  state(): SandboxState
  /** Null if no member leads. With shards: the leader of any group. */
  leader(): string | null
  startClients(plan: ProbePlan): Promise<Result<Clients>>
  /** Puts a fault in force, and returns the id that undoes it. */
  harm(
    fault: Fault | { readonly kind: 'kill' | 'pause'; readonly nodeId: string },
  ): Promise<Result<{ readonly faultId: string }>>
  undo(faultId: string): Promise<Result<null>>
  /** Writes a file into the folder of the cluster, and returns its path. */
  keep(file: string, text: string): Promise<Result<string>>
}
