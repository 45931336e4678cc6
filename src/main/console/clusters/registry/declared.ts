/**
 * What was discovered about the clusters of the configuration file, present and past. It is saved shortly after each
 * change, since a thousand clusters may report their members at once.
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

export class Discoveries {
  readonly #document: RegistryDocument<RememberedCluster[]>
  readonly #onLabelChange: () => void
  /** Those that are no longer declared come first, by age. Their history is retained. */
  #byId: Map<string, RememberedCluster>
  #timer: NodeJS.Timeout | undefined
  #hasNewLabel = false

  constructor(document: RegistryDocument<RememberedCluster[]>, onLabelChange: () => void) {
    this.#document = document
    this.#onLabelChange = onLabelChange
    this.#byId = byId(document.get())
  }

  get all(): RememberedCluster[] {
    return [...this.#byId.values()]
  }

  of(clusterId: string): RememberedCluster | undefined {
    return this.#byId.get(clusterId)
  }

  replace(clusters: readonly StoredCluster[]): void {
    const next = byId(clusters)
    // Without its record, a cluster that is declared again is discovered anew, as one that was rebuilt must be.
    const former = this.all.flatMap(({ record: _record, ...each }) => (next.has(each.id) ? [] : [each]))
    this.#byId = byId([...former.slice(-FORMER_MAX), ...clusters.map(remembered)])
    this.#saveSoon()
  }

  update(cluster: StoredCluster): void {
    this.#hasNewLabel ||= this.of(cluster.id)?.engine !== cluster.engine
    this.#byId.set(cluster.id, remembered(cluster))
    this.#saveSoon()
  }

  forget(clusterId: string): void {
    if (this.#byId.delete(clusterId)) this.#saveSoon()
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
    this.#timer ??= setTimeout(() => this.flush(), SAVE_DELAY_MS + this.#byId.size).unref()
  }
}
