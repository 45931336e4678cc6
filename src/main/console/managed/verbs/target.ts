/** What the verbs of a managed cluster act on. */
import type { Explanation } from '../../../../contract/plans'
import type { Operation } from '../../../../core/machine'
import { PROTOCOLS, supported } from '../../../../core/protocols'
import { text, type ClusterSnapshot, type Context, type Verb } from '../../operations/verb'
import type { Cluster } from '../cluster'
import type { MemberHandlers } from '../handlers'
import { explain, orThrow } from './failures'

export interface Target {
  /** Returns the current one: a change by another console replaces it. Throws if the cluster was deleted. */
  readonly cluster: () => Cluster
  readonly handlers: MemberHandlers
}

/** Keeps other changes, also those of other consoles, off the cluster from `acquire` until the run ends. */
export class RunLock {
  readonly #target: Target
  #holding: ReturnType<Cluster['operations']['hold']> | null = null
  #release = (): void => undefined

  constructor(target: Target) {
    this.#target = target
  }

  async acquire(): Promise<void> {
    if (this.#holding === null) {
      const { operations } = this.#target.cluster()
      const holding = (this.#holding = operations.hold())
      this.#release = () => void holding.then(async ({ ok }) => ok && (await operations.release()))
    }
    orThrow(await this.#holding)
  }

  close(): void {
    this.#release()
  }
}

export type ManagedVerb<Facts = unknown> = Verb<RunLock, Facts>

/** One lock serves all members. */
export const lockOf = (context: Context<RunLock>, { moment }: ClusterSnapshot): RunLock =>
  context.control(moment.expected[0]?.id ?? '')

/** Returns why the cluster offers no verb that needs this of its protocol, or null. */
export function whyUnavailable(cluster: Cluster, needed?: Operation): Explanation | null {
  const possible = needed === undefined ? null : supported(cluster.protocol, needed)
  if (possible?.ok === false) {
    const { message, advice } = explain(possible.error)
    const chinese = `${PROTOCOLS[cluster.protocol].title} 集群不支持此操作。`
    return { message: text(message.en, chinese), ...(advice && { advice }) }
  }
  if (cluster.phase === 'running') return null
  return cluster.phase === 'starting'
    ? explain(cluster.notRunningError('Wait until it has started.').error)
    : {
        message: text('The cluster is not running.', '集群未在运行。'),
        advice: text('Start it first.', '请先启动集群。'),
      }
}
