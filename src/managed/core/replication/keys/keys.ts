/**
 * The in-memory key table of a leaderless member, indexed by name (namespace and key). It maintains the state hash, the
 * tombstones and the list of conflicts incrementally, and serves local queries.
 */
import type { ByteReader, ByteWriter } from '#core/base'
import {
  Fingerprint,
  FingerprintSum,
  LIST_BYTES_MAX,
  OrderedKeys,
  type Pair,
  type Print,
  type Query,
  type Reply,
} from '../../statemachine'
import { answerOf, nameAsked } from './answers'
import { Conflicts } from './conflicts'
import {
  isGone,
  isIn,
  keyOf,
  lastWrite,
  nameOf,
  NO_STATE,
  printOf,
  readKeyState,
  readName,
  shown,
  writeKeyState,
  writeName,
  type KeyRules,
  type KeyState,
} from './key-state'

export class Keys {
  readonly rules: KeyRules
  readonly conflicts: Conflicts
  readonly #states = new Map<string, { readonly state: KeyState; readonly print: Print }>()
  readonly #names = new OrderedKeys()
  readonly #gone = new Set<string>()
  readonly #sum = new FingerprintSum()

  constructor(rules: KeyRules) {
    this.rules = rules
    this.conflicts = new Conflicts(rules.conflicts)
  }

  /** The number of keys, excluding tombstones. */
  get size(): number {
    return this.#states.size - this.#gone.size
  }

  /** Names of the tombstones that are not purged yet, oldest first. */
  get gone(): ReadonlySet<string> {
    return this.#gone
  }

  get(name: string): KeyState {
    return this.#states.get(name)?.state ?? NO_STATE
  }

  /** Iterates over the names >= `from`, in order. */
  names(from = ''): Iterable<string> {
    return this.#names.from(from)
  }

  /** `NO_STATE` purges the key. `nowMs`, in whole milliseconds, is the start time of any conflict that this opens. */
  set(name: string, state: KeyState, nowMs: number): void {
    const old = this.#states.get(name)
    if (isIn('register', name)) this.conflicts.note(keyOf(name), old?.state ?? NO_STATE, state, nowMs)
    if (old) this.#sum.subtract(old.print)
    this.#gone.delete(name)
    if (state === NO_STATE) {
      this.#states.delete(name)
      this.#names.delete(name)
      return
    }
    const print = printOf(name, state)
    this.#states.set(name, { state, print })
    this.#sum.add(print)
    if (!old) this.#names.add(name)
    if (isGone(state, this.rules.conflicts)) this.#gone.add(name)
  }

  /** Evaluates a query on this member's local state. */
  answer(query: Query): Reply {
    switch (query.kind) {
      case 'get':
      case 'versions':
      case 'count':
      case 'elements':
        return answerOf(this.get(nameAsked(query)), query, this.rules)
      case 'list':
        return this.#scan({ ...query, kind: 'scan', prefix: '', to: null })
      case 'scan':
        return this.#scan(query)
      case 'conflicts':
        return this.conflicts.list(query.prefix, query.limit)
      // A leaderless group has no locks, so there are no sessions to expire.
      case 'sessions':
        return { kind: 'sessions', sessions: [] }
      case 'place':
        return { kind: 'number', value: 0 }
      case 'lock':
      case 'peek':
      case 'length':
        return { kind: 'needs-agreement' }
    }
  }

  /** A key with siblings is listed with its latest value. */
  #scan({ prefix, from, to, limit }: Extract<Query, { kind: 'scan' }>): Reply {
    const pairs: Pair[] = []
    let bytes = 0
    for (const name of this.names(nameOf('register', from < prefix ? prefix : from))) {
      const key = keyOf(name)
      if (!isIn('register', name) || !key.startsWith(prefix) || (to !== null && key >= to)) break
      const value = lastWrite(
        shown(this.get(name), this.rules.conflicts).filter((version) => version.value !== null),
      )?.value
      if (!value) continue
      bytes += key.length + value.length
      if (pairs.length >= limit || (pairs.length > 0 && bytes > LIST_BYTES_MAX))
        return { kind: 'pairs', pairs, more: true }
      pairs.push({ key, value })
    }
    return { kind: 'pairs', pairs, more: false }
  }

  /** Equal at two members that hold the same versions; 16 hexadecimal digits. */
  hash(): string {
    const print = new Fingerprint()
    this.#sum.addTo(print)
    return print.finish().toString()
  }

  save(out: ByteWriter): void {
    out.list([...this.names()], (name) => writeKeyState(writeName(out, name), this.get(name)))
    this.conflicts.save(out)
  }

  /** Loads a snapshot. The table must be empty. */
  load(reader: ByteReader): void {
    for (const { name, state } of reader.list(() => ({ name: readName(reader), state: readKeyState(reader) })))
      this.set(name, state, lastWrite(state.versions)?.atMs ?? 0)
    this.conflicts.load(reader)
  }
}
