/** Stores the primary of each cluster without elections, and the histories that its answer has left. */
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import type { SharedList } from '#contract/ha'
import { ok, type Result } from '#core/base'
import type { ClusterMoment } from '#core/observation'
import { AUTHORITIES, type Resolution } from '#core/observe'
import type { Remembered } from './recall'

const FORMER_MAX = 32
const ABANDONED_MAX = 256
/** Each write stores the whole list. So in a long one, the first looks at clusters share a write. */
const FIRST_LOOKS = { sharedAbove: 50, intervalMs: 2_000 } as const

/** Another server, or a later process, may know a member under another id. It is then found by its endpoint. */
const memberSchema = v.object({ id: v.string(), endpoint: v.string(), address: v.nullable(v.string()) })
type Member = v.InferOutput<typeof memberSchema>

const incumbentSchema = v.object({
  /** The cluster's id, or its name if the servers share it. */
  id: v.string(),
  clusterId: v.string(),
  authority: v.nullable(v.picklist(AUTHORITIES)),
  member: memberSchema,
  epoch: v.nullable(v.pipe(v.string(), v.regex(/^\d{1,40}$/))),
  sinceMs: v.number(),
  /** Newest first. */
  former: v.array(v.object({ member: memberSchema, sinceMs: v.number() })),
  abandoned: v.array(memberSchema),
  /** The last promotion by an operation that has taken effect, or has been overtaken. */
  settledPromotion: v.nullable(v.string()),
})
export type Incumbent = v.InferOutput<typeof incumbentSchema>
export const incumbentsSchema = v.array(incumbentSchema)

export interface IncumbentPorts {
  readonly storedIncumbents: Pick<SharedList<Incumbent>, 'get' | 'set'>
  /** Null unless other servers may have the cluster. */
  readonly sharedNameOf: (clusterId: string) => string | null
}

const idIn = ({ expected }: ClusterMoment, { id, endpoint }: Member): string =>
  (expected.find((each) => each.id === id) ?? expected.find((each) => endpoint !== '' && each.endpoint === endpoint))
    ?.id ?? id

/** Returns the incumbent of a past moment. The answer did not move then, so other claimants count as abandoned. */
export function recallPast(incumbent: Incumbent | undefined, moment: ClusterMoment): Remembered | null {
  const then = incumbent && [incumbent, ...incumbent.former].find(({ sinceMs }) => sinceMs <= moment.atMs)
  if (incumbent === undefined || then === undefined) return null
  const last = { id: idIn(moment, then.member), epoch: then === incumbent ? incumbent.epoch : null }
  const abandonedIds = moment.observations.flatMap(({ nodeId, groups }) =>
    nodeId !== last.id && groups.some(({ leaderId }) => leaderId === nodeId) ? nodeId : [],
  )
  return { authority: incumbent.authority, last, abandonedIds, address: then.member.address }
}

/** The later move wins. A first look is no move, and yields to an earlier one. */
const rankOf = ({ former, sinceMs }: Incumbent): number => (former.length === 0 ? -sinceMs : sinceMs)

const indexOf = (all: readonly Incumbent[]) => ({
  all,
  byId: new Map(all.map((each) => [each.id, each] as const).reverse()),
  byCluster: new Map(all.map((each) => [each.clusterId, each] as const).reverse()),
})

export class Incumbents {
  readonly #ports: IncumbentPorts
  /** By cluster id. It outlasts a failed write, and the late write of a server that was isolated. */
  readonly #known = new Map<string, Incumbent>()
  /** Servers may reach a member at different addresses. Each writes its own once, so that they do not take turns. */
  readonly #written = new WeakSet<Incumbent>()
  /** The clusters whose first look waits for the next write. */
  readonly #deferred = new Set<string>()
  #writtenAtMs = -Infinity
  #index = indexOf([])

  constructor(ports: IncumbentPorts) {
    this.#ports = ports
  }

  get(clusterId: string): Incumbent | undefined {
    const [known, stored] = [this.#known.get(clusterId), this.#stored(clusterId)]
    return known && (stored === undefined || rankOf(known) > rankOf(stored)) ? known : stored
  }

  /** Returns the memory under the ids of this moment. */
  recall(moment: ClusterMoment): Remembered | null {
    const incumbent = this.get(moment.clusterId)
    if (incumbent === undefined) return null
    const { authority, member, epoch, abandoned } = incumbent
    const last = { id: idIn(moment, member), epoch }
    const abandonedIds = [...new Set(abandoned.map((each) => idIn(moment, each)))].filter((id) => id !== last.id).sort()
    return { authority, last, abandonedIds, address: member.address }
  }

  /** Writes only if something has changed. If that fails, the change is dropped unless `isKeptUnsaved`. */
  save(
    moment: ClusterMoment,
    resolution: Resolution,
    settledPromotion: string | null,
    isKeptUnsaved: boolean,
  ): Result<null> {
    const { clusterId } = moment
    // A cluster may have been converted to an engine's own elections.
    if (resolution.authority === 'election') this.forget(clusterId)
    const [next, stored] = [this.#after(moment, resolution, settledPromotion), this.#stored(clusterId)]
    if (next === undefined) return ok(null)
    const [{ storedIncumbents: list }, known] = [this.#ports, this.#known.get(clusterId)]
    if (known && this.#written.has(known) && stored?.sinceMs === next.sinceMs && isDeepStrictEqual(next, known))
      return ok(null)
    const isFirstLook = stored === undefined && isKeptUnsaved && next.former.length === 0
    const isTooSoon = performance.now() - this.#writtenAtMs < FIRST_LOOKS.intervalMs
    if (isFirstLook && isTooSoon && list.get().length > FIRST_LOOKS.sharedAbove) {
      this.#known.set(clusterId, next)
      this.#deferred.add(clusterId)
      return ok(null)
    }
    const saved = next === stored ? ok(null) : this.#write(next, stored)
    if (saved.ok) this.#written.add(next)
    if (saved.ok || isKeptUnsaved) this.#known.set(clusterId, next)
    return saved
  }

  forget(clusterId: string): void {
    const [{ storedIncumbents: list }, stored] = [this.#ports, this.#stored(clusterId)]
    this.#known.delete(clusterId)
    if (stored !== undefined) list.set(list.get().filter((each) => each !== stored))
  }

  #write(next: Incumbent, replaced: Incumbent | undefined): Result<null> {
    const { storedIncumbents: list } = this.#ports
    this.#deferred.delete(next.clusterId)
    const deferred = [...this.#deferred].flatMap((id) => (this.#stored(id) ? [] : (this.#known.get(id) ?? [])))
    this.#deferred.clear()
    const saved = list.set([...list.get().filter((each) => each !== replaced), ...deferred, next])
    if (saved.ok) this.#writtenAtMs = performance.now()
    return saved
  }

  #keyOf(clusterId: string): string {
    const name = this.#ports.sharedNameOf(clusterId)
    return name === null ? clusterId : `declared ${name}`
  }

  #stored(clusterId: string): Incumbent | undefined {
    const all = this.#ports.storedIncumbents.get()
    if (all !== this.#index.all) this.#index = indexOf(all)
    return this.#index.byId.get(this.#keyOf(clusterId)) ?? this.#index.byCluster.get(clusterId)
  }

  /** Returns the current entry itself if nothing has changed. */
  #after(moment: ClusterMoment, resolution: Resolution, settledPromotion: string | null): Incumbent | undefined {
    const { authority, last, abandonedIds, members } = resolution
    if (last === null || authority === 'election') return undefined
    const { clusterId, expected } = moment
    const before = this.get(clusterId)
    const known = before === undefined ? [] : [before.member, ...before.abandoned]
    const memberOf = (id: string): Member => {
      const stored = known.find((each) => idIn(moment, each) === id)
      return {
        id: stored?.id ?? id,
        endpoint: expected.find((each) => each.id === id)?.endpoint ?? stored?.endpoint ?? '',
        address: members.find((each) => each.id === id)?.address ?? stored?.address ?? null,
      }
    }
    const hasMoved = before !== undefined && idIn(moment, before.member) !== last.id
    const next: Incumbent = {
      id: this.#keyOf(clusterId),
      clusterId,
      authority,
      member: memberOf(last.id),
      epoch: last.epoch,
      sinceMs: hasMoved ? Math.max(moment.atMs, before.sinceMs + 1) : (before?.sinceMs ?? moment.atMs),
      former: hasMoved
        ? [{ member: before.member, sinceMs: before.sinceMs }, ...before.former].slice(0, FORMER_MAX)
        : (before?.former ?? []),
      abandoned: abandonedIds
        .map(memberOf)
        .sort((one, other) => (one.id < other.id ? -1 : 1))
        .slice(0, ABANDONED_MAX),
      settledPromotion,
    }
    return isDeepStrictEqual(next, before) ? before : next
  }
}
