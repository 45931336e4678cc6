/**
 * Nothing refuses connections at the address of a container that has ended, so a member that is polled there directly
 * seems to hang. Its SSH host can tell the difference.
 */
import type { NodeObservation } from '#core/observation'
import { shellQuote } from '#main/ssh'
import type { Annotator } from '../../clusters/annotator'
import type { MemberHosts } from '../../hosts/member-hosts'

const READ_EVERY_MS = 5_000

export class EndedContainers implements Annotator {
  readonly #hosts: Pick<MemberHosts, 'serviceOf' | 'read'>
  /** By cluster and member, while it is silent. `dueAtMs` is on the monotonic clock. */
  readonly #silent = new Map<string, { hasEnded: boolean; dueAtMs: number }>()

  constructor(hosts: Pick<MemberHosts, 'serviceOf' | 'read'>) {
    this.#hosts = hosts
  }

  annotate(observation: NodeObservation): NodeObservation {
    const { clusterId, nodeId, reachability } = observation
    const key = `${clusterId} ${nodeId}`
    const service = reachability === 'timeout' ? this.#hosts.serviceOf(clusterId, nodeId) : null
    if (service?.container === undefined) {
      this.#silent.delete(key)
      return observation
    }
    const member = this.#silent.get(key) ?? { hasEnded: false, dueAtMs: 0 }
    this.#silent.set(key, member)
    if (performance.now() >= member.dueAtMs) {
      member.dueAtMs = performance.now() + READ_EVERY_MS
      const inspect = `docker container inspect -f '{{.State.Status}}' ${shellQuote(service.container)}`
      void this.#hosts
        .read(service, `${inspect} || as_user root ${inspect}`, { timeoutMs: READ_EVERY_MS })
        .then((read) => (member.hasEnded = read.ok && /^(exited|dead|restarting|created)$/m.test(read.value.output)))
    }
    return member.hasEnded ? { ...observation, reachability: 'refused' } : observation
  }
}
