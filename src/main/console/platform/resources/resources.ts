/** Every collection of the console, and what happens to all of them: a reload, a detach, an export. */
import * as v from 'valibot'
import type { ClusterInfo } from '#contract/clusters'
import type { OpenSharedList } from '#contract/ha'
import type { Spec } from '#contract/resources'
import { fail, isSameName, ok, t } from '#core/base'
import type { Variables } from '#main/config/write'
import type { OpenDocument } from '../data-directory'
import { Collection } from './collection'
import {
  clusterOf,
  nameOf,
  sectionOf,
  type Clusters,
  type CollectionDefinition,
  type Controller,
  type Resource,
  type StoredList,
} from './define'
import { exported } from './spec'

export interface ResourcesPorts {
  readonly kinds: readonly Resource[]
  readonly document: OpenDocument
  readonly openShared: OpenSharedList
  readonly clusters: () => readonly ClusterInfo[]
  /** Also of a detached cluster. */
  readonly clusterName: (clusterId: string) => string | undefined
}

/** The parsed configuration file, whose other keys the sections read. */
interface Config {
  readonly file: string
}

export class Resources {
  readonly kinds: readonly Resource[]
  readonly clusters: Clusters
  readonly #ports: ResourcesPorts
  readonly #collections = new Map<CollectionDefinition, Collection>()
  readonly #controllers = new Map<Resource, Partial<Controller>>()
  #config: Config | undefined

  constructor(ports: ResourcesPorts) {
    this.#ports = ports
    this.kinds = ports.kinds
    this.clusters = {
      list: ports.clusters,
      idOf: (name) => ports.clusters().find((each) => isSameName(each.name, name))?.id ?? null,
      nameOf: (clusterId) => ports.clusterName(clusterId) ?? clusterId,
    }
    // A shared list must be open before the server joins its peers.
    for (const each of ports.kinds) if (each.entryOf) this.of(each)
  }

  get configFile(): string {
    return this.#config?.file ?? 'the configuration file'
  }

  /** The one collection of a definition. */
  of<Entry extends object>(definition: CollectionDefinition<Entry>): Collection<Entry> {
    const collection = this.#collections.get(definition) ?? new Collection<object>(definition, this.#open(definition))
    this.#collections.set(definition, collection)
    return collection as Collection<Entry>
  }

  control<Parsed, Entry extends object>(
    resource: Resource<Parsed, Entry>,
    overrides: Partial<Controller<Parsed, Entry>>,
  ): void {
    this.#controllers.set(resource, overrides)
  }

  controllerOf(resource: Resource): Controller {
    return {
      all: () => this.of(resource).all(),
      isDeclared: (entry) => this.of(resource).isDeclared(entry),
      put: (parsed, previous) => {
        const entry = resource.entryOf?.(parsed, this.clusters)
        const saved = entry ? this.of(resource).put(entry, previous) : fail('not-found', t`There is no such cluster.`)
        return saved.ok ? ok({ entry: saved.value }) : saved
      },
      remove: (entry) => this.of(resource).remove(entry),
      ...this.#controllers.get(resource),
    }
  }

  /** The file may name a cluster that is attached later. Deferred, since a reload changes the clusters first. */
  clustersChanged(): void {
    setImmediate(() => this.#config && this.configure(this.#config))
  }

  /** Call it once the clusters are declared. */
  configure(config: Config): void {
    this.#config = config
    for (const resource of this.kinds.filter((each) => 'entryOf' in each)) {
      const declared = sectionOf(resource)?.read({ ...config }) ?? []
      const entries = declared.flatMap((each) => resource.entryOf?.(each, this.clusters) ?? [])
      this.of(resource).declare(config.file, entries)
    }
  }

  forget(clusterId: string, keepsHistory: boolean): void {
    for (const each of this.#collections.values()) each.forget(clusterId, keepsHistory)
  }

  /** Returns the sections of a configuration file. It leaves out what belongs to a managed or detached cluster. */
  export(written: Spec, variables: Variables): Spec {
    const owners = new Set([null, ...this.clusters.list().flatMap(({ id, isManaged }) => (isManaged ? [] : id))])
    const sections = this.kinds.flatMap((resource) => {
      const [section, controller] = [sectionOf(resource), this.controllerOf(resource)]
      if (section === null) return []
      const stored = controller
        .all()
        .filter((each) => !controller.isDeclared(each) && owners.has(clusterOf(each)))
        .map((each) => exported(resource.specOf(each, this.clusters), nameOf(resource, each), variables))
      const declared = section.read({ ...this.#config })
      const context = { declared, clusters: this.clusters, document: this.#ports.document }
      return Object.entries(section.write(stored, written, variables, context))
    })
    return Object.fromEntries(sections)
  }

  #open({ stored, sharing }: CollectionDefinition): StoredList<object> {
    const { document, openShared } = this.#ports
    if ('open' in stored) return stored.open(document, openShared)
    return sharing === 'all-servers'
      ? openShared(stored.file, v.array(stored.entry as v.GenericSchema<unknown, { id: string }>), { isEdited: true })
      : document(`${stored.file}.json`, v.array(stored.entry), [])
  }
}
