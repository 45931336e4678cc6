/** The interface between sessions of the production client and a simulation, sharded or not. */
import type { GroupRequest } from '../../core/shards'
import type { ClientReply } from '../../core/wire'
import type { InvariantFailure } from '../applied-log'
import type { Network } from '../network'
import type { NetworkPlan } from '../plan'
import type { Trace } from '../trace'

/** All keys of sessions lie in the slot of this tag, so that a plan can move them. */
export const SESSION_TAG = 'r0'

export interface Request extends Omit<GroupRequest, 'kind' | 'member'> {
  readonly kind: GroupRequest['kind'] | 'who-leads'
}

export interface SessionEnvironment {
  readonly cluster: {
    readonly plan: { readonly seed: number; readonly network: NetworkPlan }
    readonly nowMs: number
    readonly network: Network
    readonly trace: Trace
    call(atMs: number, run: () => void): void
    fail(failure: InvariantFailure, nodeId: null): void
  }
  readonly kind: 'leader' | 'quorum' | 'shards'
  readonly memberIds: readonly string[]
  /** Mean pause of a session between two bursts of requests. */
  readonly thinkMs: number
  /** Share of the bursts that a new process sends. It keeps only the position, as a command with `--session` does. */
  readonly restartShare: number
  /** True once sessions must start no more requests. */
  isStopped(): boolean
  /** A number that differs for each process of the member; null while it is down. */
  incarnationOf(nodeId: string): number | null
  /** Hands the request to the member, as its agent would. A process that ends never replies. */
  serve(nodeId: string, request: Request, reply: (reply: ClientReply) => void): void
}
