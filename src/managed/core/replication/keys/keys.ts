/**
 * The in-memory key table of a leaderless member, indexed by name (namespace and key). It maintains the state hash, the
 * tombstones and the list of conflicts incrementally, and serves local queries.
 *
 * A _tombstone_ is the state of a deleted key, retained so that older writes cannot reappear.
 */
import type { ByteReader, ByteWriter } from '#core/base'
import {
  Fingerprint,
  FingerprintSum,
  LIST_BYTES_MAX,
  OrderedKeys,
  type Pair,
  type Digest,
  type Query,
  type Reply,
} from '../../statemachine'
import { replyToQuery, nameOfQuery } from './replies'
import { Conflicts } from './conflicts'
import {
  isTombstone,
  isIn,
  keyOf,
  lastWrite,
  nameOf,
  NO_STATE,
  digestOf,
  readKeyState,
  readName,
  visibleVersions,
  writeKeyState,
  writeName,
  type KeyRules,
  type KeyState,
} from './key-state'

export class Keys {
  readonly rules: KeyRules
  readonly conflicts: Conflicts
  readonly #states = new Map<string, { readonly state: KeyState; readonly digest: Digest }>()
  readonly #names = new OrderedKeys()
  readonly #tombstones = new Set<string>()
  /** The order-independent sum of all keys' digests. */
  readonly #sum = new FingerprintSum()

  constructor(rules: KeyRules) {
    this.rules = rules
    this.conflicts = new Conflicts(rules.conflicts)
  }

  /** The number of keys, excluding tombstones. */
  get size(): number {
    return this.#states.size - this.#tombstones.size
  }

  /** Names of the tombstones that are not purged yet, oldest first. */
  get tombstones(): ReadonlySet<string> {
    return this.#tombstones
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
    if (isIn('register', name)) this.conflicts.recordChange(keyOf(name), old?.state ?? NO_STATE, state, nowMs)
    if (old) this.#sum.subtract(old.digest)
    this.#tombstones.delete(name)
    if (state === NO_STATE) {
      this.#states.delete(name)
      this.#names.delete(name)
      return
    }
    const digest = digestOf(name, state)
    this.#states.set(name, { state, digest })
    this.#sum.add(digest)
    if (!old) this.#names.add(name)
    if (isTombstone(state, this.rules.conflicts)) this.#tombstones.add(name)
  }

  /** Evaluates a query on this member's local state. */
  answer(query: Query): Reply {
    switch (query.kind) {
      case 'get':
      case 'versions':
      case 'count':
      case 'elements':
        return replyToQuery(this.get(nameOfQuery(query)), query, this.rules)
      case 'list':
        return this.#scan({ ...query, kind: 'scan', prefix: '', to: null })
      case 'scan':
        return this.#scan(query)
      case 'conflicts':
        return this.conflicts.list(query.prefix, query.limit)
      // A leaderless group has no locks, so there are no sessions to expire.
      case 'sessions':
        return { kind: 'sessions', sessions: [] }
      // `place` requests the logical clock of the session table, which a leaderless group does not have.
      case 'place':
        return { kind: 'number', value: 0 }
      // Locks and queues need consensus.
      case 'lock':
      case 'peek':
      case 'length':
        return { kind: 'needs-agreement' }
    }
  }

  /** Lists the registers in a range. A key with concurrent versions (siblings) is listed with its latest value. */
  #scan({ prefix, from, to, limit }: Extract<Query, { kind: 'scan' }>): Reply {
    const pairs: Pair[] = []
    let bytes = 0
    for (const name of this.names(nameOf('register', from < prefix ? prefix : from))) {
      const key = keyOf(name)
      if (!isIn('register', name) || !key.startsWith(prefix) || (to !== null && key >= to)) break
      const value = lastWrite(
        visibleVersions(this.get(name), this.rules.conflicts).filter((version) => version.value !== null),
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
    const digest = new Fingerprint()
    this.#sum.addTo(digest)
    return digest.finish().toString()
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
