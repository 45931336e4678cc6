/** The entries of one kind: those that the configuration file declares, over those that are stored. */
import { isDeepStrictEqual } from 'node:util'
import { declaredError } from '#contract/declared'
import type { CommonErrorCode } from '#contract/define'
import { failAs } from '#contract/failure'
import { fail, ok, t, type Result, type Text } from '#core/base'
import { createTopic } from '#wire/topic'
import { clusterOf, isEnabled, nameOf, type CollectionDefinition, type StoredList } from './define'
import { subjectOf } from './subject'

export const staleError = (what: Text): Result<never, 'stale'> =>
  fail('stale', t`${what} has changed since it was read. Nothing was saved.`, t`Reload it, and repeat the change.`)

type Origin = 'call' | 'file' | 'peer'

interface Merged<Entry> {
  readonly from: readonly Entry[]
  readonly all: readonly Entry[]
  readonly byKey: ReadonlyMap<string, Entry>
}

export class Collection<Entry extends object = object> {
  readonly #definition: CollectionDefinition<Entry>
  readonly #list: StoredList<Entry>
  readonly #changes = createTopic<Origin>()
  #file = ''
  #declared: readonly Entry[] = []
  #declaredKeys: ReadonlySet<string> = new Set()
  #merged: Merged<Entry> | undefined

  constructor(definition: CollectionDefinition<Entry>, list: StoredList<Entry>) {
    this.#definition = definition
    this.#list = list
    list.onChange?.(() => this.#changes.publish('peer'))
  }

  /** True if nothing was ever stored. */
  get isNew(): boolean {
    return this.#list.isNew === true
  }

  /** The declared ones first. */
  all(): readonly Entry[] {
    return this.#merge().all
  }

  /** Also those that declared ones hide. */
  stored(): readonly Entry[] {
    return this.#list.get()
  }

  enabled(): readonly Entry[] {
    return this.all().filter(isEnabled)
  }

  get(key: string): Entry | undefined {
    return this.#merge().byKey.get(key)
  }

  isDeclared(entry: Entry): boolean {
    return this.#declaredKeys.has(this.#definition.key(entry))
  }

  /** The listener follows each change, by a call, a reload or another server. Returns the unsubscribe function. */
  watch(listener: (origin: Origin) => void): () => void {
    return this.#changes.subscribe(listener)
  }

  /** Replaces the declared entries. `absent` are keys for which the file declares that there is no entry. */
  declare(file: string, entries: readonly Entry[], absent: Iterable<string> = []): void {
    const keys = new Set([...entries.map((each) => this.#definition.key(each)), ...absent])
    this.#file = file
    if (isDeepStrictEqual([entries, keys], [this.#declared, this.#declaredKeys])) return
    ;[this.#declared, this.#declaredKeys, this.#merged] = [entries, keys, undefined]
    this.#changes.publish('file')
  }

  /** Why `put` would fail now, or null. For a domain that acts before it stores. */
  refusal(entry: Entry, previous?: Entry): Result<never, CommonErrorCode | 'name-taken' | 'stale'> | null {
    const key = this.#definition.key(entry)
    if (previous !== undefined && key !== this.#definition.key(previous))
      return fail(
        'invalid-input',
        t`${this.#subject(previous)} cannot be renamed.`,
        t`Add a new one, and remove this one.`,
      )
    const refusal = this.#whyNotSet(entry)
    if (refusal !== null || isDeepStrictEqual(this.get(key), previous)) return refusal
    return previous === undefined
      ? fail(
          'name-taken',
          t`${this.#subject(entry)} already exists.`,
          t`Choose another name, or edit the existing one.`,
        )
      : staleError(this.#subject(previous))
  }

  /** Adds an entry, or replaces `previous` if that is still the current one. */
  put(entry: Entry, previous?: Entry): Result<Entry, CommonErrorCode | 'name-taken' | 'stale'> {
    return this.refusal(entry, previous) ?? this.set(entry)
  }

  /** Stores an entry, whatever its key held. */
  set(entry: Entry): Result<Entry, CommonErrorCode> {
    const [stored, key] = [this.#list.get(), this.#definition.key(entry)]
    const index = stored.findIndex((each) => this.#definition.key(each) === key)
    const saved = this.#whyNotSet(entry) ?? this.#save(index < 0 ? [...stored, entry] : stored.with(index, entry))
    return saved.ok ? ok(entry) : saved
  }

  /** Stores the entry of a key, or with null removes it. */
  assign(key: string, entry: Entry | null): Result<null, CommonErrorCode> {
    const current = this.get(key)
    const saved = entry ? this.set(entry) : this.remove(...(current ? [current] : []))
    return saved.ok ? ok(null) : saved
  }

  /** Returns a function that brings back what is stored now. */
  checkpoint(): () => Result<null, 'internal'> {
    const before = this.#list.get()
    return () => (this.#list.get() === before ? ok(null) : this.#save([...before]))
  }

  /** Removes all of these, or none. */
  remove(...entries: readonly Entry[]): Result<null, CommonErrorCode> {
    const declared = entries.find((each) => this.isDeclared(each))
    if (declared) return declaredError(this.#subject(declared), this.#file)
    const keys = new Set(entries.map((each) => this.#definition.key(each)))
    return this.update((stored) => stored.filter((each) => !keys.has(this.#definition.key(each))))
  }

  /** Changes many stored entries in one write, also those that declared ones hide. */
  update(change: (stored: readonly Entry[]) => Entry[]): Result<null, 'internal'> {
    const next = change(this.#list.get())
    return isDeepStrictEqual(next, this.#list.get()) ? ok(null) : this.#save(next)
  }

  forget(clusterId: string, keepsHistory: boolean): void {
    const { onDetach } = this.#definition
    if (onDetach === 'remove' || (onDetach === 'with-history' && !keepsHistory))
      this.update((stored) => stored.filter((each) => clusterOf(each) !== clusterId))
  }

  #subject(entry: Entry): Text {
    return subjectOf(this.#definition.kind, nameOf(this.#definition, entry))
  }

  #whyNotSet(entry: Entry): Result<never, CommonErrorCode> | null {
    const { kind, countMax } = this.#definition
    if (this.isDeclared(entry)) return declaredError(this.#subject(entry), this.#file)
    return this.get(this.#definition.key(entry)) === undefined && this.#list.get().length >= countMax
      ? fail('too-large', t`Cannot add another ${kind}: the limit is ${countMax}.`, t`Remove one first.`)
      : null
  }

  #merge(): Merged<Entry> {
    const from = this.#list.get()
    if (this.#merged?.from === from) return this.#merged
    const all = [...this.#declared, ...from.filter((each) => !this.isDeclared(each))]
    this.#merged = { from, all, byKey: new Map(all.map((each) => [this.#definition.key(each), each])) }
    return this.#merged
  }

  #save(entries: Entry[]): Result<null, 'internal'> {
    const saved = this.#list.set(entries)
    // Also after a failure: a shared change takes effect once it is queued.
    this.#changes.publish('call')
    return saved.ok ? saved : failAs('internal', saved.error)
  }
}
