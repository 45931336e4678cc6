/**
 * The shared lists. etcd holds one key for each entry, and a local file caches each list. A server sends only its own
 * changes, each once, so its stale cache cannot bring back what another has removed. A user's edit applies only to the
 * entry that it was made on, so it cannot undo another's edit either.
 */
import { randomBytes } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import type { OpenSharedList, SharedList } from '#contract/ha'
import { fieldsOf } from '#contract/marks'
import type { Log } from '#contract/ports'
import { fromJson, ok, toJson, type Result } from '#core/base'
import { createTopic, type Topic } from '#wire/topic'
import type { Write } from './ports'
import type { Replica } from './replica'
import { decode, encode } from './values'

const LISTS = 'lists/'
/** For each server, the number of its last change that etcd has applied. */
const WRITERS = 'writers/'
/** For each list. Beyond it, the oldest changes are dropped. */
const PENDING_MAX = 5_000
/** Lists that earlier versions did not share. A server that joined then has yet to contribute its entries. */
const FORMERLY_LOCAL = ['alert-rules']

const changeSchema = v.object({
  number: v.number(),
  key: v.string(),
  /** Null removes the entry. */
  entry: v.unknown(),
  isNew: v.boolean(),
  /** The entry that a user's edit was made on; null if there was none. Without it, the last writer wins. */
  base: v.optional(v.unknown()),
})
type Change = v.InferOutput<typeof changeSchema>

/** `writer` is null until the server first reaches etcd. */
export const haStateSchema = v.object({
  writer: v.nullable(v.string()),
  pending: v.array(changeSchema),
  /** Those of `FORMERLY_LOCAL` that it has contributed. */
  contributed: v.optional(v.array(v.string())),
})
type State = v.InferOutput<typeof haStateSchema>

interface Stored<Content> {
  readonly isNew: boolean
  readonly holdsInMemory?: boolean
  get(): Content
  set(content: Content): Result<null>
}

/** A declared cluster has the same name on every server, but its id may differ. Null for any other cluster. */
export interface ClusterNames {
  nameOf(clusterId: string): string | null
  idOf(name: string): string | null
}

const valueSchema = v.object({
  entry: v.record(v.string(), v.unknown()),
  /** The name that the entry's `clusterId` stands for. */
  cluster: v.nullable(v.string()),
  /** An edit has given it to another cluster. Otherwise a new `cluster` only means a rename. */
  wasMoved: v.optional(v.boolean()),
})

export interface ListsPorts {
  readonly replica: Replica
  readonly serverName: string
  readonly state: Stored<State>
  readonly openFile: <Entry>(name: string, schema: v.GenericSchema<unknown, Entry[]>) => Stored<Entry[]>
  readonly log: Log
  readonly clusters: ClusterNames
  /** An edit of this server gave way to that of another. `entry` is its name, or else its id. */
  readonly onConflict: (list: string, entry: string) => void
}

type Identified = { readonly id: string }

interface List<Entry extends Identified = Identified> {
  readonly name: string
  readonly isEdited: boolean
  /** Of its keys. */
  readonly prefix: string
  readonly schema: v.GenericSchema<unknown, Entry[]>
  readonly file: Stored<Entry[]>
  readonly changes: Topic<void>
  entries: readonly Entry[]
}

const keyOf = (prefix: string, { id }: Identified): string =>
  // A lone surrogate would throw; the round trip replaces it.
  prefix + encodeURIComponent(Buffer.from(id).toString())
const byKey = (prefix: string, entries: readonly Identified[]): Map<string, Identified> =>
  new Map(entries.map((each) => [keyOf(prefix, each), each]))
const isEqual = (one: unknown, other: unknown): boolean => one === other || toJson(one) === toJson(other)

const fieldOf = (entry: unknown, key: string): unknown => Reflect.get(Object(entry), key)

/** Whether another server would read `entry` as `read`. */
function readsAs({ schema }: List, entry: unknown, read: unknown): boolean {
  const parsed = v.safeParse(schema, fromJson(toJson([entry])))
  return parsed.success && isDeepStrictEqual(parsed.output[0], read)
}

export class SharedLists {
  readonly #ports: ListsPorts
  readonly #lists: List[] = []
  #writer: string | null
  #contributed: string[]
  /** By key, oldest first. */
  #pending: Map<string, Change>
  #lastNumber: number
  /** The last change that was sent unaltered, until its outcome is known. */
  #sent: Change | null = null
  #flushing: Promise<void> | null = null

  constructor(ports: ListsPorts) {
    this.#ports = ports
    const { writer, pending, contributed = [] } = ports.state.get()
    this.#contributed = contributed
    this.#writer = writer
    this.#pending = new Map(pending.map((each) => [each.key, each]))
    this.#lastNumber = pending.at(-1)?.number ?? 0
    ports.replica.attached.subscribe(() => this.#join())
    ports.replica.changes.subscribe((keys) => this.#refresh(keys))
  }

  readonly open: OpenSharedList = <Entry extends Identified>(
    name: string,
    schema: v.GenericSchema<unknown, Entry[]>,
    { isEdited = false } = {},
  ): SharedList<Entry> => {
    const file = this.#ports.openFile(name, schema)
    const list: List<Entry> = {
      name,
      isEdited,
      prefix: `${LISTS}${name}/`,
      schema,
      file,
      changes: createTopic(),
      entries: file.get(),
    }
    this.#lists.push(list)
    return {
      isNew: file.isNew,
      get: () => list.entries,
      set: (entries) => this.#set(list, entries),
      onChange: (listener) => list.changes.subscribe(listener),
    }
  }

  /** Null until the server first reaches etcd. The name tells the copies of a data directory apart. */
  get identity(): string | null {
    return this.#writer && `${this.#writer} ${this.#ports.serverName}`
  }

  get #writerKey(): string {
    return keyOf(WRITERS, { id: this.identity ?? '' })
  }

  /** Reconciles the lists and the pending changes with etcd. */
  #join(): void {
    const { replica } = this.#ports
    const applied = decode(replica.get(this.#writerKey)?.value)
    this.#settle(applied === this.#sent?.number)
    if (typeof applied === 'number') {
      this.#lastNumber = Math.max(this.#lastNumber, applied)
      this.#pending = new Map([...this.#pending].filter(([, { number }]) => number > applied))
    }
    // A new server contributes what it has, and so does the first one to find etcd empty.
    const isFirst = this.#writer === null || replica.under(WRITERS).length === 0
    const due = FORMERLY_LOCAL.filter((name) => !this.#contributed.includes(name))
    for (const { prefix, entries } of this.#lists.filter(({ name }) => isFirst || due.includes(name)))
      for (const [key, entry] of byKey(prefix, entries)) if (!replica.get(key)) this.#enqueue(key, entry, true)
    this.#contributed = [...this.#contributed, ...due]
    this.#writer ??= randomBytes(8).toString('hex')
    this.#saveState()
    const cached = this.#lists.flatMap(({ prefix, entries }) => [...byKey(prefix, entries).keys()])
    this.#refresh([...cached, ...replica.under(LISTS).map(({ key }) => key)])
    this.shareRenames()
  }

  /** Gives etcd the present names of the entries' clusters, for the servers that have yet to read those entries. */
  shareRenames(): void {
    for (const { prefix, entries } of this.#ports.replica.isCurrent ? this.#lists : [])
      for (const [key, entry] of byKey(prefix, entries)) {
        const [shared, name] = [this.#valueAt(key)?.cluster, this.#clusterNameOf(entry)]
        if (shared && name && shared !== name && !this.#pending.has(key)) this.#enqueue(key, entry, false, entry)
      }
    void this.flush()
  }

  /** Resolves when all changes are sent, or sending has failed. The next connection retries. */
  flush(): Promise<void> {
    if (!this.#ports.replica.isCurrent || this.#pending.size === 0) return Promise.resolve()
    this.#flushing ??= this.#sendPending().finally(() => {
      this.#flushing = null
      void this.flush()
    })
    return this.#flushing
  }

  #set(list: List, entries: Identified[]): Result<null> {
    const saved = this.#writer === null ? ok(null) : this.#enqueueDifferences(list, entries)
    if (!saved.ok) return saved
    const cached = list.file.set(entries)
    // A change that is queued takes effect, even if it cannot be cached.
    if (cached.ok || this.#writer !== null) list.entries = entries
    void this.flush()
    return cached
  }

  /** Changes are queued from the first join on, so a command also queues them while the server is stopped. */
  #enqueueDifferences({ prefix, isEdited, file, entries: old }: List, entries: readonly Identified[]): Result<null> {
    const [before, after, pending] = [byKey(prefix, old), byKey(prefix, entries), new Map(this.#pending)]
    const changed = [...new Set([...before.keys(), ...after.keys()])].filter(
      (key) => !isEqual(before.get(key), after.get(key)),
    )
    if (changed.length === 0) return ok(null)
    for (const key of changed)
      this.#enqueue(key, after.get(key) ?? null, !before.has(key), isEdited ? (before.get(key) ?? null) : undefined)
    const queued = [...this.#pending.keys()].filter((key) => key.startsWith(prefix))
    for (const key of queued.slice(0, -PENDING_MAX)) this.#pending.delete(key)
    const saved = this.#saveState()
    if (saved.ok || file.holdsInMemory) return ok(null)
    this.#pending = pending
    return saved
  }

  #enqueue(key: string, entry: Identified | null, isNew: boolean, before?: Identified | null): void {
    const replaced = this.#pending.get(key)
    const base = replaced?.base === undefined ? before : replaced.base
    // By the clock, so that numbers still grow after a restart.
    this.#lastNumber = Math.max(this.#lastNumber + 1, Date.now())
    this.#pending.delete(key)
    this.#pending.set(key, {
      number: this.#lastNumber,
      key,
      entry,
      isNew: isNew || replaced?.isNew === true,
      ...(base !== undefined && { base }),
    })
  }

  async #sendPending(): Promise<void> {
    try {
      for (let [change] = this.#pending.values(); change !== undefined; [change] = this.#pending.values())
        await this.#send(change)
      this.#saveState()
    } catch {
      // The connection has ended. The next join finds out whether the change was applied.
    }
  }

  /** The change stays pending if its key is written meanwhile. */
  async #send(change: Change): Promise<void> {
    const [{ replica, log, onConflict }, { number, key }] = [this.#ports, change]
    const list = this.#lists.find(({ prefix }) => key.startsWith(prefix))
    const entry = this.#resolve(change, list)
    const value = entry === null || entry === undefined ? entry : this.#encode(entry, change)
    if (entry !== undefined && value === undefined) {
      this.#pending.delete(key)
      return log.warn(`${key} is too large to be shared with the other servers.`)
    }
    const appliedUpTo = (last: number): Write => ({ key: this.#writerKey, value: Buffer.from(String(last)) })
    this.#sent = entry === change.entry ? change : null
    const isApplied = await replica.transact({
      when: [{ key, revision: replica.get(key)?.revision ?? 0 }],
      writes: [...(value === undefined ? [] : [{ key, value }]), appliedUpTo(number)],
      // A write makes the replica catch up before the next attempt.
      otherwise: [appliedUpTo(number - 1)],
    })
    this.#settle(isApplied)
    if (!isApplied) return
    if (this.#pending.get(key) === change) this.#pending.delete(key)
    this.#refresh([key])
    if (list?.isEdited && entry !== change.entry)
      onConflict(list.name, String(fieldOf(change.entry, 'name') ?? fieldOf(change.entry, 'id')))
  }

  /** Returns what to write for a change, given what etcd holds now; undefined to leave that as it is. */
  #resolve({ key, entry, isNew, base }: Change, list: List | undefined): unknown {
    if (entry === null) return null
    if (this.#ports.replica.get(key) === undefined) return isNew ? entry : undefined
    if (list === undefined || base === undefined) return entry
    const current = this.#read(list, key)
    if (current === undefined || readsAs(list, base, current) || readsAs(list, entry, current)) return entry
    // Like a removal, disabling always takes effect: it may be the response to a leak.
    const disables = base !== null && fieldOf(base, 'enabled') !== false && fieldOf(entry, 'enabled') === false
    return disables ? { ...current, enabled: false } : undefined
  }

  /** Once a change is applied, it is the base of an edit that was made while it was in flight. */
  #settle(isApplied: boolean): void {
    const [sent, next] = [this.#sent, this.#pending.get(this.#sent?.key ?? '')]
    this.#sent = null
    if (!isApplied || sent === null || next?.base === undefined || next === sent) return
    this.#pending.set(next.key, { ...next, base: sent.entry, isNew: sent.entry === null })
  }

  /** Takes these keys from the replica, except those with a pending change. */
  #refresh(keys: readonly string[]): void {
    for (const list of this.#lists) {
      const own = keys.filter((key) => key.startsWith(list.prefix) && !this.#pending.has(key))
      if (own.length === 0) continue
      const entries = byKey(list.prefix, list.entries)
      let hasChanged = false
      for (const key of new Set(own)) {
        const entry = this.#read(list, key)
        if (isEqual(entry, entries.get(key))) continue
        hasChanged = true
        if (entry === undefined) entries.delete(key)
        else entries.set(key, entry)
      }
      if (!hasChanged) continue
      list.entries = [...entries.values()]
      const cached = list.file.set([...list.entries])
      if (!cached.ok) this.#ports.log.warn(cached.error.message)
      list.changes.publish()
    }
  }

  #read(list: List, key: string): Identified | undefined {
    const { prefix, schema } = list
    if (this.#ports.replica.get(key) === undefined) return undefined
    const parsed = v.safeParse(schema, [this.#decode(list, key)])
    const entry = parsed.success ? parsed.output[0] : undefined
    if (entry !== undefined && keyOf(prefix, entry) === key) return this.#withoutForeignFiles(list, entry)
    this.#ports.log.warn(`The entry ${JSON.stringify(key.slice(0, 200))} in etcd is invalid, and is ignored.`)
    return undefined
  }

  /** etcd never names a file or a command of this server. In place of such an entry, the server keeps its own. */
  #withoutForeignFiles({ name, isEdited, schema, entries }: List, entry: Identified): Identified | undefined {
    const localsOf = (each?: Identified): string[] =>
      fieldsOf(schema, [each]).flatMap(({ path, value, marks }) =>
        value && marks.includes('local') ? toJson([path, value]) : [],
      )
    const named = isEdited ? localsOf(entry) : []
    if (named.length === 0) return entry
    const own = entries.find(({ id }) => id === entry.id)
    if (named.every((each) => localsOf(own).includes(each))) return entry
    const subject = `The entry ${JSON.stringify(entry.id.slice(0, 200))} of the ${name} in etcd`
    this.#ports.log.warn(`${subject} names a local file, and is ignored. Declare it in the configuration file.`)
    return own
  }

  #valueAt(key: string): v.InferOutput<typeof valueSchema> | undefined {
    const value = decode(this.#ports.replica.get(key)?.value)
    return v.is(valueSchema, value) ? value : undefined
  }

  #clusterNameOf(entry: unknown): string | null {
    const clusterId = fieldOf(entry, 'clusterId')
    return typeof clusterId === 'string' ? this.#ports.clusters.nameOf(clusterId) : null
  }

  #encode(entry: unknown, { key, base }: Change): Buffer | undefined {
    const moves = Boolean(base) && fieldOf(base, 'clusterId') !== fieldOf(entry, 'clusterId')
    const wasMoved = moves || this.#valueAt(key)?.wasMoved
    return encode({ entry, cluster: this.#clusterNameOf(entry), ...(wasMoved && { wasMoved }) })
  }

  /** An entry that this server knows stays with its cluster, since the servers do not rename that at the same time. */
  #decode({ entries }: List, key: string): unknown {
    const value = this.#valueAt(key)
    if (!value?.cluster) return value?.entry
    const known = value.wasMoved ? undefined : entries.find(({ id }) => id === value.entry['id'])
    const clusterId = this.#clusterNameOf(known)
      ? fieldOf(known, 'clusterId')
      : this.#ports.clusters.idOf(value.cluster)
    return clusterId === null ? value.entry : { ...value.entry, clusterId }
  }

  #saveState(): Result<null> {
    return this.#ports.state.set({
      writer: this.#writer,
      pending: [...this.#pending.values()],
      contributed: this.#contributed,
    })
  }
}
