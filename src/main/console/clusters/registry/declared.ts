/**
 * The clusters of the configuration file, and what was discovered about them. That is saved shortly after each change,
 * since a thousand clusters may report their members at once.
 */
import * as v from 'valibot'
import { clusterFields, type RegistryDocument, type StoredCluster } from './stored'

const SAVE_DELAY_MS = 300
const FORMER_MAX = 2_000

const { id, name, kind, engine, createdAtMs } = clusterFields
/** `declared.json`. A cluster that was removed from the configuration file has no record. */
export const declaredSchema = v.array(
  v.object({ id, name, kind, engine, createdAtMs, record: v.exactOptional(v.unknown()) }),
)
export type RememberedCluster = v.InferOutput<typeof declaredSchema>[number]

const remembered = (cluster: StoredCluster): RememberedCluster => v.parse(declaredSchema.item, cluster)

const byId = <Entry extends { readonly id: string }>(entries: readonly Entry[]): Map<string, Entry> =>
  new Map(entries.map((each) => [each.id, each]))

export class DeclaredClusters {
  readonly #document: RegistryDocument<RememberedCluster[]>
  readonly #onLabelChange: () => void
  #current = new Map<string, StoredCluster>()
  /** Declared earlier, oldest first. Their history is retained. */
  #former: Map<string, RememberedCluster>
  #timer: NodeJS.Timeout | undefined
  #hasNewLabel = false

  constructor(document: RegistryDocument<RememberedCluster[]>, onLabelChange: () => void) {
    this.#document = document
    this.#onLabelChange = onLabelChange
    this.#former = byId(document.get())
  }

  /** By id, in the file's order. A new map after each `replace`. */
  get current(): ReadonlyMap<string, StoredCluster> {
    return this.#current
  }

  get former(): ReadonlyMap<string, RememberedCluster> {
    return this.#former
  }

  get all(): RememberedCluster[] {
    return [...this.#former.values(), ...Array.from(this.#current.values(), remembered)]
  }

  replace(clusters: readonly StoredCluster[]): void {
    const next = byId(clusters)
    // Without its record, a cluster that is declared again is discovered anew, as one that was rebuilt must be.
    this.#former = byId(
      this.all.flatMap(({ record: _record, ...each }) => (next.has(each.id) ? [] : [each])).slice(-FORMER_MAX),
    )
    this.#current = next
    this.#saveSoon()
  }

  update(cluster: StoredCluster): void {
    this.#hasNewLabel ||= this.#current.get(cluster.id)?.engine !== cluster.engine
    this.#current.set(cluster.id, cluster)
    this.#saveSoon()
  }

  forget(clusterId: string): void {
    if (this.#former.delete(clusterId)) this.#saveSoon()
  }

  /** A write that fails is repeated with the next change. Until then, only a restart would have to discover again. */
  flush(): void {
    if (this.#timer === undefined) return
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#document.set(this.all)
    if (this.#hasNewLabel) this.#onLabelChange()
    this.#hasNewLabel = false
  }

  #saveSoon(): void {
    this.#timer ??= setTimeout(() => this.flush(), SAVE_DELAY_MS + this.#current.size).unref()
  }
}
