/** Shares the ids of members between highly available servers. See attach/member-ids.ts. */
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import { nodeId } from '../../../contract/fields'
import type { SharedList } from '../../../contract/ha'
import { isRunning } from '../../../contract/plans'
import type { Modules } from '../module'
import { AGREED_MAX, withAgreedIds, withOwnIds, type AgreedIds } from './attach/member-ids'

const SYNC_MS = 1_000

const entrySchema = v.object({
  id: v.string(),
  clusterId: v.string(),
  members: v.pipe(v.array(v.tuple([v.string(), nodeId])), v.maxLength(AGREED_MAX)),
})
type Entry = v.InferOutput<typeof entrySchema>

export class SharedIds {
  readonly #modules: Modules
  readonly #list: SharedList<Entry>
  readonly #timer = setInterval(() => this.#sync(), SYNC_MS).unref()

  constructor(modules: Modules) {
    this.#modules = modules
    this.#list = modules.platform.ha.openList('member-ids', v.array(entrySchema))
  }

  /** The members that only other servers have seen. */
  unseenIn(clusterId: string): string[] {
    const own = this.#modules.engines.engines.attached(clusterId)?.observed.expected ?? []
    const agreed = this.#list.get().find((each) => each.clusterId === clusterId)?.members ?? []
    return agreed.flatMap(([, id]) => (own.some((each) => each.id === id) ? [] : id))
  }

  forget(clusterId: string): void {
    if (this.#modules.platform.ha.role() === 'active')
      this.#list.set(this.#list.get().filter((each) => each.clusterId !== clusterId))
  }

  close(): void {
    clearInterval(this.#timer)
  }

  #sync(): void {
    const { platform, clusters, engines } = this.#modules
    const role = platform.ha.role()
    if (role === null) return
    const entries = new Map(this.#list.get().map((each) => [each.clusterId, each]))
    let hasChanged = false
    for (const { id: clusterId } of clusters.registry.list().filter(({ isDeclared }) => isDeclared)) {
      const { id = clusterId, members: agreed = [] } = entries.get(clusterId) ?? {}
      if (agreed.length > 0) this.#adopt(clusterId, agreed)
      const record = role === 'active' ? engines.engines.recordOf(clusterId) : null
      const members = record ? withOwnIds(agreed, record.membership) : agreed
      if (isDeepStrictEqual(members, agreed)) continue
      entries.set(clusterId, { id, clusterId, members })
      hasChanged = true
    }
    if (hasChanged) this.#list.set([...entries.values()])
  }

  #adopt(clusterId: string, agreed: AgreedIds): void {
    const { platform, clusters, engines, alerting } = this.#modules
    const [before, run] = [engines.engines.recordOf(clusterId)?.membership, alerting.evaluator.runOf(clusterId)]
    // The steps of a run name its members.
    if (before === undefined || (run && isRunning(run) && platform.ha.role() !== 'standby')) return
    const observations = clusters.live.lastPublishedView(clusterId)?.moment.observations ?? []
    const silent = observations.flatMap((each) => (each.reachability === 'ok' ? [] : each.nodeId))
    const membership = withAgreedIds(before, agreed, silent)
    if (membership === before) return
    // The primary's new id is no failover.
    clusters.live.remove(clusterId)
    alerting.incidents.recordPlannedChange(clusterId, platform.options.nowMs())
    engines.engines.replaceMembership(clusterId, membership)
  }
}
