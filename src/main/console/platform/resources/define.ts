/** What a kind of resource is made of. Its YAML, export, backup, commands, HTTP routes and audit derive from this. */
import * as v from 'valibot'
import type { ClusterInfo } from '#contract/clusters'
import type { Access } from '#contract/define'
import type { OpenSharedList } from '#contract/ha'
import { marked } from '#contract/marks'
import type { Spec } from '#contract/resources'
import type { Result, Translations } from '#core/base'
import type { CallContext } from '#wire/handlers'
import { optional, type Source } from '#main/config/fields'
import type { Variables } from '#main/config/write'
import type { OpenDocument } from '../data-directory'

export interface StoredList<Entry> {
  /** True if the file did not exist. */
  readonly isNew?: boolean
  get(): readonly Entry[]
  set(entries: Entry[]): Result<null>
  /** Subscribes to the changes that other servers make. */
  onChange?(listener: () => void): unknown
}

/** A stored list. An entry belongs to the cluster of its `clusterId`, and does nothing while `enabled` is false. */
export interface CollectionDefinition<Entry extends object = object> {
  /** The singular noun, in commands, messages and the audit log. */
  readonly kind: string
  readonly stored: {
    /** In the data directory, without `.json`. */
    readonly file: string
  } & (
    | { readonly entry: v.GenericSchema<unknown, Entry> }
    /** For a file that is more than a list. */
    | { open(document: OpenDocument, openShared: OpenSharedList): StoredList<Entry> }
  )
  /** The identity, which a change keeps. A declared entry hides a stored one with the same key. */
  key(entry: Entry): string
  /** Default: the key. */
  name?(entry: Entry): string
  /** Of stored entries. */
  readonly countMax: number
  /** With `all-servers`, stored entries pass through etcd: they need an `id`, and hold no secret and no command. */
  readonly sharing: 'all-servers' | 'this-server'
  /** When an entry's cluster is detached. `with-history`: it stays for as long as that cluster's history does. */
  readonly onDetach: 'keep' | 'with-history' | 'remove'
}

/** Specs name clusters, and entries hold their ids. */
export interface Clusters {
  list(): readonly ClusterInfo[]
  idOf(name: string): string | null
  /** Also of a detached cluster. The id itself for an unknown one. */
  nameOf(clusterId: string): string
}

/** Where the configuration file holds a kind. */
export interface Section<Parsed> {
  /** Its top-level keys. */
  keys(source: Source): v.ObjectEntries
  /** Takes the entries from the parsed file. */
  read(config: Spec): readonly Parsed[]
  /** Returns its keys for an export, from the stored entries and the file as it is written. */
  write(stored: readonly Spec[], written: Spec, variables: Variables, context: ExportContext<Parsed>): Spec
}

interface ExportContext<Parsed> {
  /** The file's entries, parsed. */
  readonly declared: readonly Parsed[]
  readonly clusters: Clusters
  readonly document: OpenDocument
}

export interface Resource<Parsed = unknown, Entry extends object = object> extends CollectionDefinition<Entry> {
  readonly plural: string
  /** One sentence, for help and schemas. */
  readonly description: string
  /** Parses a spec, wherever it comes from. The marks of its fields decide what is audited, and who may set what. */
  schema(source: Source): v.GenericSchema<unknown, Parsed>
  /** The keys of the spec that a table shows. */
  readonly columns: readonly string[]
  readonly access: {
    readonly read: Access
    readonly write: Access
    /** For a caller that is limited to some clusters: it gets the entries of those, or nothing. */
    readonly scope: 'cluster' | 'console'
  }
  /** Its schema then has `enabledKey`. */
  readonly canDisable: boolean
  /** With the user's consent, the desktop window may name the file of a secret. The prompt shows its addresses. */
  readonly asksForSecretFiles?: true
  /** The words for `remove`, if it does not delete the entry. `done` is a verb in the past tense. */
  readonly removal?: { readonly done: string; readonly help: string }
  /** A change starts or stops processes, which the console of a single command otherwise never does. */
  readonly startsProcesses?: boolean
  /** Whether these changes need approval where the entry's cluster asks for that. Null: its removal. */
  approval?(changes: Spec | null): boolean
  /**
   * For a spec of independent parts: the other keys that a change of these has to parse. The rest may then hold a lost
   * secret or a missing file. Default: all.
   */
  relatedKeys?(changed: readonly string[]): readonly string[]
  /** Default: a list under `plural`. Null: the file has no place for it. */
  readonly section?: Section<Parsed> | null
  /** Null if its cluster is not attached. Without this, the kind's module declares the entries itself. */
  entryOf?(parsed: Parsed, clusters: Clusters): Entry | null
  /** The reverse of `schema` and `entryOf`. A secret is a `KeptSecret`, or the reference that it came from. */
  specOf(entry: Entry, clusters: Clusters): Spec
}

export interface Saved<Entry> {
  readonly entry: Entry
  /** A secret that was made for it. */
  readonly issued?: string
  /** What else the change affects. */
  readonly notes?: readonly Translations[]
}

export interface ChangeContext extends CallContext {
  /** The fields of the spec that differ, as a merge patch. It may hold secrets. */
  readonly changes: Spec
}

type Outcome<Value> = Result<Value> | Promise<Result<Value>>

/** What the calls do with a kind. By default they act on its collection; a domain overrides what takes more. */
export interface Controller<Parsed = unknown, Entry extends object = object> {
  all(): readonly Entry[]
  /** Finds an entry that `all` leaves out, because it has only defaults. */
  implied?(name: string): Entry | undefined
  isDeclared(entry: Entry): boolean
  /** Adds, or replaces `previous`. A failure changes nothing. */
  put(parsed: Parsed, previous: Entry | undefined, context: ChangeContext): Outcome<Saved<Entry>>
  /** Takes a change of only `enabled` instead of `put`, so that it works while a secret or a peer is unavailable. */
  setEnabled?(entry: Entry, enabled: boolean, context: CallContext): Outcome<Entry>
  remove(entry: Entry, context: CallContext): Outcome<unknown>
}

export const defineCollection = <Entry extends object>(definition: CollectionDefinition<Entry>) => definition
export const defineResource = <Parsed, Entry extends object>(resource: Resource<Parsed, Entry>) => resource

/** To spread into the schemas of a spec and of a stored entry. */
export const enabledKey = {
  enabled: optional(marked(v.boolean(), 'audited'), 'False: it is kept, but does nothing. Default: true.'),
}

export const isEnabled = (entry: object): boolean => Reflect.get(entry, 'enabled') !== false
export const clusterOf = (entry: object): string | null =>
  'clusterId' in entry && typeof entry.clusterId === 'string' ? entry.clusterId : null
export const nameOf = <Entry extends object>(definition: CollectionDefinition<Entry>, entry: Entry): string =>
  definition.name?.(entry) ?? definition.key(entry)

/** A section that is one key with a list. */
export const listSection = <Parsed>(
  key: string,
  description: string,
  list: (source: Source) => v.GenericSchema<unknown, readonly Parsed[]>,
): Section<Parsed> => ({
  keys: (source) => ({ [key]: optional(list(source), description) }),
  read: (config) => (config[key] ?? []) as Parsed[],
  write: (stored, written) => ({ [key]: [written[key] ?? [], stored].flat() }),
})

export const sectionOf = <Parsed, Entry extends object>(resource: Resource<Parsed, Entry>): Section<Parsed> | null =>
  resource.section === undefined
    ? listSection(resource.plural, resource.description, (source) =>
        v.pipe(v.array(resource.schema(source)), v.maxLength(resource.countMax)),
      )
    : resource.section
