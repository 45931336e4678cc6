import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import { isSameName, type Result } from '../../../core/base'
import { fail, ok } from '../../../core/base'
import type { ClusterInfo } from '../../../contract/clusters'
import { clusterId, clusterName, nodeId } from '../../../contract/fields'
import { zoneName } from '../../../contract/system'

/** Storage for the cluster list. A data directory document satisfies it. */
export interface RegistryDocument<Content = RegistryContent> {
  get(): Content
  set(content: Content): Result<null, string>
}

const ENGINE_CHARACTERS_MAX = 100
const DETACHED_MAX = 200

const clusterFields = {
  id: clusterId,
  name: clusterName,
  kind: v.pipe(v.string(), v.maxLength(40)),
  engine: v.pipe(v.string(), v.maxLength(ENGINE_CHARACTERS_MAX)),
  critical: v.boolean(),
  group: v.nullable(v.pipe(v.string(), v.maxLength(60))),
  createdAtMs: v.number(),
  /** The zones that the user assigned to members. */
  zones: v.exactOptional(v.array(v.tuple([nodeId, zoneName]))),
}

export const registrySchema = v.object({
  version: v.literal(2),
  clusters: v.pipe(
    v.array(
      v.object({
        ...clusterFields,
        /** The engine's own record of the cluster, which the engine parses. */
        record: v.exactOptional(v.unknown()),
      }),
    ),
    v.maxLength(1_000),
  ),
})
/** `detached.json`: detached clusters whose history is retained in case they are attached again. */
export const detachedSchema = v.array(
  v.object({
    ...clusterFields,
    identity: v.object({
      engineClusterId: v.nullable(v.string()),
      via: v.exactOptional(v.string()),
      addresses: v.pipe(v.array(v.string()), v.readonly()),
    }),
  }),
)
type Detached = v.InferOutput<typeof detachedSchema>[number]
export type RegistryContent = v.InferOutput<typeof registrySchema>
type StoredCluster = RegistryContent['clusters'][number]

type Outcome<Code extends string = never> = Result<null, 'internal' | Code>

export type Registry = ReturnType<typeof createRegistry>

function inMemory(): RegistryDocument<Detached[]> {
  let content: Detached[] = []
  return { get: () => content, set: (next) => ((content = next), ok(null)) }
}

export function createRegistry(document: RegistryDocument, onChange: () => void, detachedDocument = inMemory()) {
  const paused = new Set<string>()
  const storedClusters = (): readonly StoredCluster[] => document.get().clusters
  let index = { of: [] as readonly StoredCluster[], byId: new Map<string, StoredCluster>() }
  /** Indexed, because every poll of every cluster needs several lookups. */
  const find = (id: string): StoredCluster | undefined => {
    if (index.of !== storedClusters())
      index = { of: storedClusters(), byId: new Map(storedClusters().map((each) => [each.id, each])) }
    return index.byId.get(id)
  }
  const info = ({ record, zones: _zones, ...stored }: StoredCluster): ClusterInfo => ({
    ...stored,
    isManaged: record === undefined,
    paused: paused.has(stored.id),
  })
  const nameTaken = (name: string, exceptId?: string): boolean =>
    storedClusters().some((each) => each.id !== exceptId && isSameName(each.name, name))

  const save = (clusters: readonly StoredCluster[]): Outcome => {
    const written = document.set({ version: 2, clusters: [...clusters] })
    if (!written.ok) return fail('internal', written.error.message, written.error.hint)
    onChange()
    return ok(null)
  }
  const change = (id: string, edit: (stored: StoredCluster) => StoredCluster): Outcome<'not-found'> =>
    find(id)
      ? save(storedClusters().map((each) => (each.id === id ? edit(each) : each)))
      : fail('not-found', 'There is no such cluster.')
  /** Returns the detached clusters. The file may still list one that was attached again. */
  const detached = (): Detached[] => detachedDocument.get().filter(({ id }) => find(id) === undefined)
  const saveDetached = (clusters: Detached[]): Outcome => {
    const written = detachedDocument.set(clusters)
    return written.ok ? written : fail('internal', written.error.message, written.error.hint)
  }
  const unregister = (id: string): Outcome => {
    paused.delete(id)
    return find(id) ? save(storedClusters().filter((each) => each.id !== id)) : ok(null)
  }

  return {
    nameTaken,
    detached,
    /** Detaches a cluster. Returns the IDs of the detached clusters that were evicted to make room. */
    detach: (id: string, identity: Detached['identity']): Result<readonly string[], 'internal'> => {
      const leaving = storedClusters().flatMap(({ record: _record, ...stored }) =>
        stored.id === id ? [{ ...stored, identity }] : [],
      )
      const all = [...detached(), ...leaving]
      const saved = saveDetached(all.slice(-DETACHED_MAX))
      const removed = saved.ok ? unregister(id) : saved
      return removed.ok ? ok(all.slice(0, -DETACHED_MAX).map((each) => each.id)) : removed
    },
    list: (): readonly ClusterInfo[] => storedClusters().map(info),
    get: (id: string): ClusterInfo | null => {
      const stored = find(id)
      return stored ? info(stored) : null
    },
    /**
     * Adds a cluster. A registered one retains its name and position, and only its engine and record are updated. A
     * detached one gets its earlier settings back.
     */
    add: ({ id, name, kind, engine, critical, group, createdAtMs }: ClusterInfo, record?: unknown): Outcome => {
      const existing = find(id)
      // The version comes from a member. An overlong one would fail validation at the next start, and the cluster
      // would be ignored.
      const updates = { engine: engine.slice(0, ENGINE_CHARACTERS_MAX), ...(record === undefined ? {} : { record }) }
      if (existing === undefined) {
        const { identity: _identity, ...former } = detached().find((each) => each.id === id) ?? { identity: null }
        return save([...storedClusters(), { id, kind, critical, group, createdAtMs, ...former, name, ...updates }])
      }
      return isDeepStrictEqual(existing, { ...existing, ...updates })
        ? ok(null)
        : save(storedClusters().map((each) => (each.id === id ? { ...each, ...updates } : each)))
    },
    /** Returns the engine's record of a cluster, or null if there is none. */
    recordOf: (id: string): unknown => find(id)?.record ?? null,
    /** Removes a cluster, also from the detached clusters. */
    remove: (id: string): Outcome => {
      const others = detachedDocument.get().filter((each) => each.id !== id)
      const dropped = others.length < detachedDocument.get().length ? saveDetached(others) : ok(null)
      return dropped.ok ? unregister(id) : dropped
    },
    rename: (id: string, name: string): Outcome<'not-found' | 'name-taken'> => {
      if (nameTaken(name, id))
        return fail('name-taken', `A cluster named ${name} already exists.`, 'Choose another name.')
      return change(id, (stored) => ({ ...stored, name }))
    },
    group: (id: string, group: string | null) => change(id, (stored) => ({ ...stored, group })),
    setCritical: (id: string, critical: boolean) => change(id, (stored) => ({ ...stored, critical })),
    zonesOf: (id: string): ReadonlyMap<string, string> => new Map(find(id)?.zones),
    zone: (id: string, member: string, zone: string | null) =>
      change(id, (stored) => {
        const others = (stored.zones ?? []).filter(([each]) => each !== member)
        return { ...stored, zones: zone === null ? others : [...others, [member, zone]] }
      }),
    /** Reorders the clusters. Omitted IDs follow the given ones, in their current order. */
    order: (ids: readonly string[]): Outcome => {
      const first = [...new Set(ids)].flatMap((id) => find(id) ?? [])
      return save([...first, ...storedClusters().filter((each) => !first.includes(each))])
    },
    /** Marks a cluster as deliberately stopped. Not persisted. */
    pause: (id: string, value: boolean): void => {
      if (paused.has(id) === value) return
      if (value) paused.add(id)
      else paused.delete(id)
      onChange()
    },
  }
}
