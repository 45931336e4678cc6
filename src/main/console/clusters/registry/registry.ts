import { isDeepStrictEqual } from 'node:util'
import { fail, isSameName, nameKey, ok, type Result } from '../../../../core/base'
import type { ClusterInfo } from '../../../../contract/clusters'
import { CLUSTER_NAME_CHARACTERS_MAX } from '../../../../contract/fields'
import { DeclaredClusters, type RememberedCluster } from './declared'
import { ENGINE_CHARACTERS_MAX, type Detached, type RegistryDocument, type StoredCluster } from './stored'

const DETACHED_MAX = 200
/** Shown after the name of a stored cluster while the configuration file declares another of that name. */
const NAMESAKE_SUFFIX = ' (stored)'
const UNKNOWN_IDENTITY: Detached['identity'] = { engineClusterId: null, addresses: [] }

type Outcome<Code extends string = never> = Result<null, 'internal' | Code>

export type Registry = ReturnType<typeof createRegistry>

function inMemory<Entry>(): RegistryDocument<Entry[]> {
  let content: Entry[] = []
  return { get: () => content, set: (next) => ((content = next), ok(null)) }
}

/** The stored clusters that no declared one hides, by id. */
function visibleOf(
  stored: readonly StoredCluster[],
  declared: DeclaredClusters['current'],
): Map<string, StoredCluster> {
  const taken = new Set(Array.from(declared.values(), ({ name }) => nameKey(name)))
  const renamed = (cluster: StoredCluster): StoredCluster => ({
    ...cluster,
    name: cluster.name.slice(0, CLUSTER_NAME_CHARACTERS_MAX - NAMESAKE_SUFFIX.length) + NAMESAKE_SUFFIX,
  })
  return new Map(
    stored
      .filter(({ id }) => !declared.has(id))
      .map((each) => [each.id, taken.has(nameKey(each.name)) ? renamed(each) : each]),
  )
}

export function createRegistry(
  document: RegistryDocument,
  onChange: () => void,
  detachedDocument = inMemory<Detached>(),
  declaredDocument = inMemory<RememberedCluster>(),
) {
  const paused = new Set<string>()
  const declared = new DeclaredClusters(declaredDocument, onChange)
  const storedClusters = (): readonly StoredCluster[] => document.get().clusters
  let index = { of: [] as readonly StoredCluster[], under: declared.current, byId: new Map<string, StoredCluster>() }
  /** Indexed, because every poll of every cluster needs several lookups. */
  const visible = (): ReadonlyMap<string, StoredCluster> => {
    const [of, under] = [storedClusters(), declared.current]
    if (index.of !== of || index.under !== under) index = { of, under, byId: visibleOf(of, under) }
    return index.byId
  }
  const find = (id: string): StoredCluster | undefined => declared.current.get(id) ?? visible().get(id)
  const listed = (): StoredCluster[] => [...declared.current.values(), ...visible().values()]
  const info = ({ record, zones: _zones, ...stored }: StoredCluster): ClusterInfo => ({
    ...stored,
    isManaged: record === undefined,
    paused: paused.has(stored.id),
    ...(declared.current.has(stored.id) && { isDeclared: true }),
  })
  const nameTaken = (name: string, exceptId?: string): boolean =>
    listed().some((each) => each.id !== exceptId && isSameName(each.name, name))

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
    /** Also lists the clusters that were once declared. */
    detached: (): Detached[] => [
      ...detached(),
      ...[...declared.former.values()].flatMap(({ record: _record, ...each }) =>
        find(each.id) || detachedDocument.get().some(({ id }) => id === each.id)
          ? []
          : [{ ...each, critical: false, group: null, identity: UNKNOWN_IDENTITY }],
      ),
    ],
    /** Returns what is known of a cluster that is no longer listed. */
    former: (id: string): Pick<ClusterInfo, 'name' | 'kind' | 'engine'> | undefined =>
      declared.former.get(id) ?? detachedDocument.get().find((each) => each.id === id),
    known: () => ({ stored: storedClusters(), declared: declared.all }),
    /** Replaces the clusters of the configuration file. One with the id of a stored cluster hides that. */
    declare: (clusters: readonly StoredCluster[]): void => {
      declared.replace(clusters)
      onChange()
    },
    /** Saves what was discovered about the declared clusters. */
    close: (): void => declared.flush(),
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
    list: (): readonly ClusterInfo[] => listed().map(info),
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
      if (declared.current.has(id)) {
        declared.update({ ...existing, ...updates })
        return ok(null)
      }
      return isDeepStrictEqual(existing, { ...existing, ...updates })
        ? ok(null)
        : save(storedClusters().map((each) => (each.id === id ? { ...each, ...updates } : each)))
    },
    /** Returns the engine's record of a cluster, or null if there is none. */
    recordOf: (id: string): unknown => find(id)?.record ?? null,
    /** Removes a cluster, also from the detached clusters. */
    remove: (id: string): Outcome => {
      declared.forget(id)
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
    setCritical: (id: string, critical: boolean, approval?: boolean) =>
      change(id, ({ approval: before, ...stored }) => ({
        ...stored,
        critical,
        ...(critical && (approval ?? before) && { approval: true }),
      })),
    zonesOf: (id: string): ReadonlyMap<string, string> => new Map(find(id)?.zones),
    /** Reorders the stored clusters. Omitted IDs follow the given ones, in their current order. */
    order: (ids: readonly string[]): Outcome => {
      const byId = new Map(storedClusters().map((each) => [each.id, each]))
      const first = [...new Set(ids)].flatMap((id) => byId.get(id) ?? [])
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
