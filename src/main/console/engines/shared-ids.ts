/** Shares the ids of members (attach/member-ids.ts) and their trusted certificates between highly available servers. */
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import { nodeId } from '#contract/fields'
import type { OpenSharedList, SharedList } from '#contract/ha'
import type { NodeObservation } from '#core/observation'
import type { Engines } from '.'
import { every } from '../platform/time/beat'
import { AGREED_MAX, withAgreedIds, withOwnIds, type AgreedIds } from './attach/member-ids'
import { tlsRecordSchema, trustedPartOf, type TlsRecord } from './connection/tls-trust'

const SYNC_MS = 1_000

const entrySchema = v.object({
  id: v.string(),
  clusterId: v.string(),
  members: v.pipe(v.array(v.tuple([v.string(), nodeId])), v.maxLength(AGREED_MAX)),
  trust: v.exactOptional(tlsRecordSchema),
})
type Entry = v.InferOutput<typeof entrySchema>

interface SharedIdsPorts {
  readonly ha: { readonly openList: OpenSharedList; role(): string | null }
  readonly engines: () => Engines
  readonly declaredIds: () => readonly string[]
  readonly isOperating: (clusterId: string) => boolean
  readonly observationsOf: (clusterId: string) => readonly NodeObservation[]
  /** Called before the ids of a cluster's members change. */
  readonly beforeChange: (clusterId: string) => void
}

export class SharedIds {
  readonly #ports: SharedIdsPorts
  readonly #list: SharedList<Entry>
  /** By cluster: the shared trust that this server has already taken over, or has written itself. */
  readonly #knownTrust = new Map<string, TlsRecord>()
  readonly #stopSyncing = every(SYNC_MS, () => this.#sync())

  constructor(ports: SharedIdsPorts) {
    this.#ports = ports
    this.#list = ports.ha.openList('member-ids', v.array(entrySchema))
  }

  /** The members that only other servers have seen. */
  unseenIn(clusterId: string): string[] {
    const own = this.#ports.engines().attached(clusterId)?.observed.expected ?? []
    const agreed = this.#list.get().find((each) => each.clusterId === clusterId)?.members ?? []
    return agreed.flatMap(([, id]) => (own.some((each) => each.id === id) ? [] : id))
  }

  forget(clusterId: string): void {
    if (this.#ports.ha.role() === 'active')
      this.#list.set(this.#list.get().filter((each) => each.clusterId !== clusterId))
  }

  close(): void {
    this.#stopSyncing()
  }

  #sync(): void {
    const { ha, declaredIds, engines } = this.#ports
    const role = ha.role()
    if (role === null) return
    const entries = new Map(this.#list.get().map((each) => [each.clusterId, each]))
    let hasChanged = false
    for (const clusterId of declaredIds()) {
      const { id = clusterId, members: agreed = [], trust: shared = {} } = entries.get(clusterId) ?? {}
      if (agreed.length > 0) this.#adopt(clusterId, agreed)
      this.#adoptTrust(clusterId, shared)
      const record = role === 'active' ? engines().recordOf(clusterId) : null
      const members = record ? withOwnIds(agreed, record.membership) : agreed
      const trust = record?.trust ? trustedPartOf(record.trust) : shared
      if (isDeepStrictEqual([members, trust], [agreed, shared])) continue
      entries.set(clusterId, { id, clusterId, members, trust })
      this.#knownTrust.set(clusterId, trust)
      hasChanged = true
    }
    if (hasChanged) this.#list.set([...entries.values()])
  }

  #adoptTrust(clusterId: string, shared: TlsRecord): void {
    const attachment = this.#ports.engines().attachment(clusterId)
    if (attachment === undefined || isDeepStrictEqual(shared, this.#knownTrust.get(clusterId))) return
    this.#knownTrust.set(clusterId, shared)
    const waiting = Object.keys(shared).filter((endpoint) => attachment.trust.changeAt(endpoint))
    attachment.trust.adopt(shared)
    // New connections do not wait after the logins that were refused.
    if (waiting.some((endpoint) => !attachment.trust.changeAt(endpoint)))
      attachment.replaceMembership(attachment.record.membership)
  }

  #adopt(clusterId: string, agreed: AgreedIds): void {
    const { ha, engines, isOperating, observationsOf, beforeChange } = this.#ports
    const before = engines().recordOf(clusterId)?.membership
    // The steps of a run name its members.
    if (before === undefined || (isOperating(clusterId) && ha.role() !== 'standby')) return
    const silent = observationsOf(clusterId).flatMap((each) => (each.reachability === 'ok' ? [] : each.nodeId))
    const membership = withAgreedIds(before, agreed, silent)
    if (membership === before) return
    beforeChange(clusterId)
    engines().replaceMembership(clusterId, membership)
  }
}
