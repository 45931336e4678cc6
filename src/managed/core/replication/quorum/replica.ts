/**
 * The durable state of a quorum member. Every change writes a log record, which is replayed by the same code that made
 * the change.
 *
 * A _dot_ (writer, sequence number) identifies one write, and a version vector _covers_ the dots up to its number for
 * each writer. A key's state is its _versions_ (the writes not yet superseded) and its _context_ (a version vector of
 * all writes seen). A _name_ is a key prefixed with its type: register, counter or set. A _stamp_ is a hybrid logical
 * clock timestamp. An _incarnation_ identifies one disk of a member.
 */
import { ByteReader, ByteWriter } from '#core/base'
import {
  coversAll,
  dotText,
  EMPTY_VECTOR,
  HybridClock,
  join,
  readVector,
  vectorText,
  writeVector,
  type Vector,
} from '../../clock'
import type { LogRecord } from '../../machine'
import { Fingerprint } from '../../statemachine'
import { highestStamp, isIn, Keys, merge, NO_STATE, readName, writeName, type KeyRules, type KeyState } from '../keys'
import { HashTree } from './hash-tree'
import { readEntry, writeEntry, type Entry, type Page, type Range } from './messages'

/** Record types of the disk format. `forgotten` purges tombstones, and `lives` stores the incarnations. */
export const RECORDS = { state: 1, holds: 2, forgotten: 3, lives: 4 } as const
/** Encoded by index. `new` and `filling` (rebuilding) members serve no requests: see incarnations.ts. */
const STAGES = ['new', 'filling', 'serving'] as const
export type Stage = (typeof STAGES)[number]

/** The maximum number of tombstones purged at a time. */
const PURGE_KEYS_MAX = 1024
/** An upper bound on the size of a version without its value. */
const VERSION_BYTES = 128

export const bytesOf = ({ name, state }: Entry): number =>
  state.versions.reduce((sum, { value }) => sum + VERSION_BYTES + (value?.length ?? 0), VERSION_BYTES + name.length)

/**
 * A key's 48-bit digest for the hash tree: equal for states that reflect the same writes, and 0 for no state. Removing
 * a set element leaves no version, so a set's context is hashed too.
 */
export function digestOf(name: string, state: KeyState): number {
  if (state === NO_STATE) return 0
  const digest = new Fingerprint().text(name).text(isIn('set', name) ? vectorText(state.context) : '')
  for (const { dot, stamp } of state.versions) digest.text(dot.writer).number(dot.number).number(stamp)
  const { a, b } = digest.finish()
  return (a >>> 0) * 2 ** 16 + (b >>> 16) || 1
}

export class Replica {
  readonly keys: Keys
  readonly tree = new HashTree()
  /**
   * Has observed every timestamp ever stored here, so a new write also beats a tombstone that is purged here but not
   * elsewhere.
   */
  readonly clock = new HybridClock()
  /** The keys reflect every write that this vector covers. */
  holds = EMPTY_VECTOR
  /** The highest sequence number of each writer in any state ever stored here. */
  highest = EMPTY_VECTOR
  /** The causal context that replaces all purged tombstones. Every member has the writes that it covers. */
  floor = EMPTY_VECTOR
  /** The incarnation of each member, including this one. */
  incarnations = EMPTY_VECTOR
  stage: Stage = 'new'
  readonly #onReused: (writer: string) => void
  readonly #write: (record: LogRecord) => void

  constructor(rules: KeyRules, write: (record: LogRecord) => void, onReused: (writer: string) => void) {
    this.keys = new Keys(rules)
    this.#write = write
    this.#onReused = onReused
  }

  /**
   * Returns the state that a change builds on. An absent key has the floor as its context, so a late message cannot
   * resurrect it.
   */
  base(name: string): KeyState {
    const state = this.keys.get(name)
    return state === NO_STATE ? { context: this.floor, versions: [] } : state
  }

  merge(entries: readonly Entry[], nowMs: number): void {
    for (const { name, state } of entries) {
      const before = this.base(name)
      const after = merge(this.#resolveReusedDots(before, state), state)
      if (after !== before) this.put({ name, state: after }, nowMs)
    }
  }

  /**
   * A member started on a stale copy of its directory may have used one dot for two writes. Every member picks the
   * later one, so that they converge.
   */
  #resolveReusedDots(own: KeyState, other: KeyState): KeyState {
    const others = new Map(other.versions.map((version) => [dotText(version.dot), version]))
    const versions = own.versions.map((version) => {
      const duplicate = others.get(dotText(version.dot)) ?? version
      if (duplicate.stamp !== version.stamp) this.#onReused(version.dot.writer)
      return duplicate.stamp > version.stamp ? duplicate : version
    })
    return versions.every((version, i) => version === own.versions[i]) ? own : { ...own, versions }
  }

  put(entry: Entry, nowMs: number): void {
    this.#set(entry, nowMs)
    this.#write({ type: RECORDS.state, payload: writeEntry(new ByteWriter(), entry).varint(nowMs).bytes })
  }

  /** Records that the keys now reflect every write that `vector` covers. */
  markHeld(vector: Vector): void {
    if (coversAll(this.holds, vector)) return
    this.holds = join(this.holds, vector)
    this.#write({ type: RECORDS.holds, payload: writeVector(new ByteWriter(), vector).bytes })
  }

  /** Purges the oldest tombstones, as far as `stable` covers them. */
  purgeTombstones(stable: Vector): void {
    const names: string[] = []
    for (const name of this.keys.tombstones) {
      if (names.length >= PURGE_KEYS_MAX || !coversAll(stable, this.keys.get(name).context)) break
      names.push(name)
    }
    if (names.length > 0) this.raiseFloor(stable, names)
  }

  /** Raises the floor, and purges the tombstones in `names`. */
  raiseFloor(floor: Vector, names: readonly string[] = []): void {
    const out = writeVector(new ByteWriter(), floor)
    this.#applyAndWrite(
      RECORDS.forgotten,
      out.list(names, (name) => writeName(out, name)),
    )
  }

  setIncarnation(id: string, incarnation: number, stage = this.stage): void {
    this.#applyAndWrite(
      RECORDS.lives,
      this.#writeIncarnations(new ByteWriter(), new Map(this.incarnations).set(id, incarnation), stage),
    )
  }

  /** Returns the entries of these names, as far as they fit. One entry always fits. */
  page(names: Iterable<string>, bytesMax: number, countMax = Infinity): Page {
    const entries: Entry[] = []
    let bytes = 0
    for (const name of names) {
      const entry = { name, state: this.keys.get(name) }
      if (entry.state === NO_STATE) continue
      bytes += bytesOf(entry)
      if (entries.length >= countMax || (bytes > bytesMax && entries.length > 0)) return { entries, next: name }
      entries.push(entry)
    }
    return { entries, next: '' }
  }

  /** Returns one page of a range. A limit of 0 selects only the name `from`. */
  read(range: Range, bytesMax: number): Page {
    return range.limit === 0 ? this.page([range.from], bytesMax) : this.page(this.#names(range), bytesMax, range.limit)
  }

  *#names({ prefix, from }: Range): Generator<string> {
    for (const name of this.keys.names(from)) {
      if (!name.startsWith(prefix)) return
      yield name
    }
  }

  /** Applies a log record. Returns false if it is malformed. */
  replay({ type, payload }: LogRecord): boolean {
    const reader = new ByteReader(payload)
    if (type === RECORDS.state) this.#set(readEntry(reader), reader.varint())
    else if (type === RECORDS.holds) this.holds = join(this.holds, readVector(reader))
    else if (type === RECORDS.lives) this.#readIncarnations(reader)
    else if (type === RECORDS.forgotten) {
      this.floor = join(this.floor, readVector(reader))
      for (const name of reader.list(readName)) this.#set({ name, state: NO_STATE }, 0)
    } else reader.fail()
    return reader.finished
  }

  save(out: ByteWriter): void {
    for (const vector of [this.holds, this.highest, this.floor]) writeVector(out, vector)
    this.keys.save(this.#writeIncarnations(out, this.incarnations, this.stage))
  }

  /** Loads a snapshot. The replica must be empty. */
  load(reader: ByteReader): void {
    this.holds = readVector(reader)
    this.highest = readVector(reader)
    this.floor = readVector(reader)
    this.#readIncarnations(reader)
    this.keys.load(reader)
    for (const name of this.keys.names()) this.tree.change(name, 0, digestOf(name, this.keys.get(name)))
  }

  #applyAndWrite(type: number, { bytes: payload }: ByteWriter): void {
    this.replay({ type, payload })
    this.#write({ type, payload })
  }

  #set({ name, state }: Entry, nowMs: number): void {
    this.tree.change(name, digestOf(name, this.keys.get(name)), digestOf(name, state))
    this.keys.set(name, state, nowMs)
    this.clock.observe(highestStamp(state))
    this.highest = join(this.highest, state.context)
  }

  #writeIncarnations(out: ByteWriter, incarnations: Vector, stage: Stage): ByteWriter {
    return writeVector(out, incarnations).byte(STAGES.indexOf(stage)).varint(this.clock.last)
  }

  #readIncarnations(reader: ByteReader): void {
    this.incarnations = readVector(reader)
    this.stage = STAGES[reader.byte()] ?? 'filling'
    this.clock.observe(reader.varint())
  }
}
