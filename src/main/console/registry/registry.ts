import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import type { Result } from '../../../core/base'
import { fail, ok } from '../../../core/base'
import type { ClusterInfo } from '../../../contract/clusters'
import { clusterId, clusterName, nodeId } from '../../../contract/fields'
import { zoneName } from '../../../contract/system'

/** Where the list is kept; the data directory's document fits. */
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
  /** The zones that the user gave to members. */
  zones: v.exactOptional(v.array(v.tuple([nodeId, zoneName]))),
}

export const registrySchema = v.object({
  /** Version 1 had no records: those of attached clusters lay in a file of their own. */
  version: v.pipe(
    v.picklist([1, 2]),
    v.transform(() => 2 as const),
  ),
  clusters: v.pipe(
    v.array(
      v.object({
        ...clusterFields,
        /** What the engine keeps of the cluster, and parses itself. */
        record: v.exactOptional(v.unknown()),
      }),
    ),
    v.maxLength(1_000),
  ),
})
/** `detached.json`: clusters whose history waits for them to be attached again. */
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
/** `engines.json` of version 0.1.0. */
export const oldRecordsSchema = v.object({
  engines: v.pipe(
    v.array(
      v.looseObject({
        clusterId,
        name: clusterName,
        engine: v.pipe(v.string(), v.maxLength(ENGINE_CHARACTERS_MAX)),
        createdAtMs: v.number(),
      }),
    ),
    v.maxLength(1_000),
  ),
})
export type RegistryContent = v.InferOutput<typeof registrySchema>
type Kept = RegistryContent['clusters'][number]

type Outcome<Code extends string = never> = Result<null, 'internal' | Code>

export type Registry = ReturnType<typeof createRegistry>

function inMemory(): RegistryDocument<Detached[]> {
  let content: Detached[] = []
  return { get: () => content, set: (next) => ((content = next), ok(null)) }
}

export function createRegistry(document: RegistryDocument, onChange: () => void, detachedDocument = inMemory()) {
  const paused = new Set<string>()
  const known = (): readonly Kept[] => document.get().clusters
  let index = { of: [] as readonly Kept[], byId: new Map<string, Kept>() }
  /** Each round of each cluster looks it up several times. */
  const find = (id: string): Kept | undefined => {
    if (index.of !== known()) index = { of: known(), byId: new Map(known().map((each) => [each.id, each])) }
    return index.byId.get(id)
  }
  const info = ({ record, zones: _zones, ...kept }: Kept): ClusterInfo => ({
    ...kept,
    isManaged: record === undefined,
    paused: paused.has(kept.id),
  })
  const plain = (name: string): string => name.normalize('NFC').trim().toLowerCase()
  /** Names are compared as people read them: without regard to case. */
  const nameTaken = (name: string, exceptId?: string): boolean =>
    known().some((each) => each.id !== exceptId && plain(each.name) === plain(name))

  const keep = (clusters: readonly Kept[]): Outcome => {
    const written = document.set({ version: 2, clusters: [...clusters] })
    if (!written.ok) return fail('internal', written.error.message, written.error.hint)
    onChange()
    return ok(null)
  }
  const change = (id: string, edit: (kept: Kept) => Kept): Outcome<'not-found'> =>
    find(id)
      ? keep(known().map((each) => (each.id === id ? edit(each) : each)))
      : fail('not-found', 'There is no such cluster.')
  /** The file still has the entry of a cluster that was attached again. */
  const detached = (): Detached[] => detachedDocument.get().filter(({ id }) => find(id) === undefined)
  const keepDetached = (clusters: Detached[]): Outcome => {
    const written = detachedDocument.set(clusters)
    return written.ok ? written : fail('internal', written.error.message, written.error.hint)
  }
  const unlist = (id: string): Outcome => {
    paused.delete(id)
    return find(id) ? keep(known().filter((each) => each.id !== id)) : ok(null)
  }

  return {
    nameTaken,
    detached,
    /** Returns the ids of the detached clusters that had to make room. */
    detach: (id: string, identity: Detached['identity']): Result<readonly string[], 'internal'> => {
      const leaving = known().flatMap(({ record: _record, ...kept }) => (kept.id === id ? [{ ...kept, identity }] : []))
      const all = [...detached(), ...leaving]
      const remembered = keepDetached(all.slice(-DETACHED_MAX))
      const removed = remembered.ok ? unlist(id) : remembered
      return removed.ok ? ok(all.slice(0, -DETACHED_MAX).map((each) => each.id)) : removed
    },
    list: (): readonly ClusterInfo[] => known().map(info),
    get: (id: string): ClusterInfo | null => {
      const kept = find(id)
      return kept ? info(kept) : null
    },
    /**
     * A cluster that is listed already keeps its name and its place; its engine and its record are brought up to date.
     * A detached one gets its marks back.
     */
    add: ({ id, name, kind, engine, critical, group, createdAtMs }: ClusterInfo, record?: unknown): Outcome => {
      const existing = find(id)
      // A member tells the version. With one that is too long, the whole list would be set aside at the next start.
      const fresh = { engine: engine.slice(0, ENGINE_CHARACTERS_MAX), ...(record === undefined ? {} : { record }) }
      if (existing === undefined) {
        const { identity: _identity, ...former } = detached().find((each) => each.id === id) ?? { identity: null }
        return keep([...known(), { id, kind, critical, group, createdAtMs, ...former, name, ...fresh }])
      }
      return isDeepStrictEqual(existing, { ...existing, ...fresh })
        ? ok(null)
        : keep(known().map((each) => (each.id === id ? { ...each, ...fresh } : each)))
    },
    /** Null if nothing is kept of it. */
    recordOf: (id: string): unknown => find(id)?.record ?? null,
    /** Also from the detached clusters. */
    remove: (id: string): Outcome => {
      const others = detachedDocument.get().filter((each) => each.id !== id)
      const dropped = others.length < detachedDocument.get().length ? keepDetached(others) : ok(null)
      return dropped.ok ? unlist(id) : dropped
    },
    rename: (id: string, name: string): Outcome<'not-found' | 'name-taken'> => {
      if (nameTaken(name, id)) return fail('name-taken', `A cluster is called ${name} already.`, 'Choose another name.')
      return change(id, (kept) => ({ ...kept, name }))
    },
    group: (id: string, group: string | null) => change(id, (kept) => ({ ...kept, group })),
    mark: (id: string, critical: boolean) => change(id, (kept) => ({ ...kept, critical })),
    zonesOf: (id: string): ReadonlyMap<string, string> => new Map(find(id)?.zones),
    zone: (id: string, member: string, zone: string | null) =>
      change(id, (kept) => {
        const others = (kept.zones ?? []).filter(([each]) => each !== member)
        return { ...kept, zones: zone === null ? others : [...others, [member, zone]] }
      }),
    /** Ids left out keep their order, after those named. */
    order: (ids: readonly string[]): Outcome => {
      const first = [...new Set(ids)].flatMap((id) => find(id) ?? [])
      return keep([...first, ...known().filter((each) => !first.includes(each))])
    },
    /** Stopped on purpose; not kept. */
    pause: (id: string, value: boolean): void => {
      if (paused.has(id) === value) return
      if (value) paused.add(id)
      else paused.delete(id)
      onChange()
    },
  }
}
