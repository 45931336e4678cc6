/**
 * The durable state of a multi-primary member. Each change writes a log record, which `replay` applies after a restart.
 *
 * An _update_ is one replicated write. A _dot_ (writer, sequence number) identifies one write, and a version vector
 * _covers_ the dots up to its number for each writer. A key's state is its _versions_ (the writes not yet superseded)
 * and its _context_ (a version vector of all writes seen). A _name_ is a key prefixed with its type: register, counter
 * or set. A _stamp_ is a hybrid logical clock timestamp.
 */
import { ByteWriter, readWhole, utf8Decode, utf8Encode, type ByteReader } from '#core/base'
import { covers, EMPTY_VECTOR, HybridClock, join, numberOf, readVector, withDot, writeVector } from '../../clock'
import type { LogRecord, LeaderlessConfig, LeaderlessOutput } from '../../machine'
import { applyChange, Keys, merge, NO_STATE, type ConflictPolicy, type KeyState } from '../keys'
import { Backlog } from './backlog'
import { decodeMessage, encodeMessage, readUpdate, type EncodedUpdate, type StateChunk } from './messages'
import { mergeRosters, readRoster, rosterBytes, type Roster } from './roster'

/**
 * Record types of the disk format; `part` is one chunk of a state transfer. Every record begins with the wall time at
 * which it was written.
 */
export const RECORDS = { update: 1, part: 2, roster: 3, writer: 4 } as const

export class Replica {
  readonly keys: Keys
  readonly clock = new HybridClock()
  /**
   * Applied updates, retained for peers that may lack them. Not in snapshots: such a peer then gets a state transfer.
   */
  readonly backlog = new Backlog()
  /** The version vector of all updates applied here. */
  applied = EMPTY_VECTOR
  /** The membership list, including removed members. */
  roster: Roster
  /** The writer name in this member's dots. Empty until the member is initialized. */
  writer = ''
  readonly #config: LeaderlessConfig
  readonly #out: LeaderlessOutput
  /** State chunks read during replay. They are merged only if the last chunk is in the log too. */
  #replayedChunks: StateChunk[] = []

  constructor(config: LeaderlessConfig, out: LeaderlessOutput, conflicts: ConflictPolicy) {
    this.#config = config
    this.#out = out
    // `lineage` ties the causal contexts that clients get to this cluster.
    this.keys = new Keys({ conflicts, lineage: config.groupId })
    this.roster = config.members.map(({ id, address }) => ({ id, address, stage: 'member' }))
  }

  #writeRecord(type: number, bytes: Uint8Array): void {
    this.#out.write({ type, payload: new ByteWriter().varint(this.#config.wallMs()).raw(bytes).bytes })
  }

  /** Logs and applies an update. Its causal dependencies must be applied already. */
  apply(update: EncodedUpdate): void {
    this.#writeRecord(RECORDS.update, update.bytes)
    this.#apply(update, this.#config.wallMs())
  }

  /**
   * Applies an update in memory. Its `after` is the vector that its writer had applied. An update without a `change`
   * purges a tombstone: it removes the versions that `after` covers, and adds none.
   */
  #apply(encoded: EncodedUpdate, nowMs: number): void {
    const { update } = encoded
    const { name, change, after } = update
    const state = this.keys.get(name)
    this.#set(
      name,
      change
        ? applyChange(state, change, update, after)
        : { ...state, versions: state.versions.filter(({ dot }) => !covers(after, dot)) },
      nowMs,
    )
    this.applied = withDot(this.applied, update.dot)
    this.clock.observe(update.stamp)
    this.backlog.add(encoded)
    this.backlog.trim(this.#config.limits.logWindowBytesMax)
  }

  /** Stores a key's state, or removes the key if it has no versions: `applied` prevents old writes from reappearing. */
  #set(name: string, state: KeyState, nowMs: number): void {
    this.keys.set(name, state.versions.length === 0 ? NO_STATE : state, nowMs)
  }

  /** Logs and merges a state transfer: all keys of another member, as of the version vector in its chunks. */
  merge(chunks: readonly StateChunk[]): void {
    for (const chunk of chunks) this.#writeRecord(RECORDS.part, encodeMessage(chunk))
    this.#merge(chunks, this.#config.wallMs())
  }

  #merge(chunks: readonly StateChunk[], nowMs: number): void {
    const { vector, stamp } = chunks[0] as StateChunk
    const remoteStates = new Map(chunks.flatMap(({ entries }) => entries.map(({ name, state }) => [name, state])))
    for (const name of new Set([...this.keys.names(), ...remoteStates.keys()])) {
      const [local, remote] = [this.keys.get(name), remoteStates.get(name) ?? NO_STATE]
      // Each member's whole vector serves as the context, so that versions which one of them has purged stay removed.
      const { versions } = merge(
        { context: this.applied, versions: local.versions },
        { context: vector, versions: remote.versions },
      )
      const isUnchanged =
        versions.length === local.versions.length && versions.every((version, i) => version === local.versions[i])
      if (!isUnchanged) this.#set(name, { context: join(local.context, remote.context), versions }, nowMs)
    }
    // Updates that arrived only as state cannot be relayed, so the backlog skips past them.
    for (const [writer, number] of vector)
      if (number > numberOf(this.applied, writer)) this.backlog.purge(writer, number)
    this.applied = join(this.applied, vector)
    this.clock.observe(stamp)
  }

  /** Merges and persists a roster. Returns false if nothing changed. */
  mergeRoster(roster: Roster): boolean {
    const merged = mergeRosters(this.roster, roster)
    if (merged === this.roster) return false
    this.roster = merged
    this.#writeRecord(RECORDS.roster, rosterBytes(merged))
    return true
  }

  setWriter(writer: string): void {
    this.writer = writer
    this.#writeRecord(RECORDS.writer, utf8Encode(writer))
  }

  /** Reapplies a log record at startup. Returns false if it is malformed. */
  replay({ type, payload }: LogRecord): boolean {
    return (
      readWhole(payload, (reader) => {
        const nowMs = reader.varint()
        if (type === RECORDS.update) this.#apply(readUpdate(reader), nowMs)
        else if (type === RECORDS.roster) this.roster = mergeRosters(this.roster, readRoster(reader))
        else if (type === RECORDS.writer) this.writer = utf8Decode(reader.raw(reader.left)) ?? ''
        else {
          const chunk = decodeMessage(reader.raw(reader.left))
          if (type !== RECORDS.part || chunk?.kind !== 'state') return false
          if (chunk.from === 0) this.#replayedChunks = []
          this.#replayedChunks.push(chunk)
          if (chunk.isLast) this.#merge(this.#replayedChunks.splice(0), nowMs)
        }
        return true
      }) === true
    )
  }

  /** Writes a snapshot, which `load` restores. */
  save(out: ByteWriter): void {
    this.keys.save(
      writeVector(out.text(this.writer).varint(this.clock.last), this.applied).raw(rosterBytes(this.roster)),
    )
  }

  load(reader: ByteReader): void {
    this.writer = reader.text()
    this.clock.observe(reader.varint())
    this.applied = readVector(reader)
    this.roster = mergeRosters(this.roster, readRoster(reader))
    this.keys.load(reader)
    for (const [writer, number] of this.applied) this.backlog.purge(writer, number)
  }
}
