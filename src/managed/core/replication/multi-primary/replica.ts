/**
 * The durable state of a multi-primary member. Each change writes a log record, which `replay` applies after a restart.
 */
import { ByteWriter, readWhole, utf8Decode, utf8Encode, type ByteReader } from '#core/base'
import { covers, EMPTY_VECTOR, HybridClock, join, numberOf, readVector, withDot, writeVector } from '../../clock'
import type { LogRecord, LeaderlessConfig, LeaderlessOutput } from '../../machine'
import { applyChange, Keys, merge, NO_STATE, type ConflictPolicy, type KeyState } from '../keys'
import { Backlog } from './backlog'
import { decodeMessage, encodeMessage, readUpdate, type EncodedUpdate, type StateChunk } from './messages'
import { mergeRosters, readRoster, rosterBytes, type Roster } from './roster'

/** Record types of the disk format. Every record begins with the wall time at which it was written. */
export const RECORDS = { update: 1, part: 2, roster: 3, writer: 4 } as const

export class Replica {
  readonly keys: Keys
  readonly clock = new HybridClock()
  /** Not included in snapshots: a peer that is behind a snapshot gets a state transfer. */
  readonly backlog = new Backlog()
  applied = EMPTY_VECTOR
  roster: Roster
  /** The writer name in this member's dots. Empty until the member is initialized. */
  writer = ''
  readonly #config: LeaderlessConfig
  readonly #out: LeaderlessOutput
  /** State chunks read during replay. They are merged only if the last chunk is in the log too. */
  #replayed: StateChunk[] = []

  constructor(config: LeaderlessConfig, out: LeaderlessOutput, conflicts: ConflictPolicy) {
    this.#config = config
    this.#out = out
    this.keys = new Keys({ conflicts, lineage: config.groupId })
    this.roster = config.members.map(({ id, address }) => ({ id, address, stage: 'member' }))
  }

  #write(type: number, bytes: Uint8Array): void {
    this.#out.write({ type, payload: new ByteWriter().varint(this.#config.wallMs()).raw(bytes).bytes })
  }

  /** Logs and applies an update. Its causal dependencies must be applied already. */
  apply(update: EncodedUpdate): void {
    this.#write(RECORDS.update, update.bytes)
    this.#apply(update, this.#config.wallMs())
  }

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

  /** A key without versions needs no context: `applied` prevents its old writes from reappearing. */
  #set(name: string, state: KeyState, nowMs: number): void {
    this.keys.set(name, state.versions.length === 0 ? NO_STATE : state, nowMs)
  }

  /** Merges the whole state of another member into this one. */
  merge(chunks: readonly StateChunk[]): void {
    for (const chunk of chunks) this.#write(RECORDS.part, encodeMessage(chunk))
    this.#merge(chunks, this.#config.wallMs())
  }

  #merge(chunks: readonly StateChunk[], nowMs: number): void {
    const { vector, stamp } = chunks[0] as StateChunk
    const theirs = new Map(chunks.flatMap(({ entries }) => entries.map(({ name, state }) => [name, state])))
    for (const name of new Set([...this.keys.names(), ...theirs.keys()])) {
      const [own, other] = [this.keys.get(name), theirs.get(name) ?? NO_STATE]
      const { versions } = merge(
        { context: this.applied, versions: own.versions },
        { context: vector, versions: other.versions },
      )
      const isSame =
        versions.length === own.versions.length && versions.every((version, i) => version === own.versions[i])
      if (!isSame) this.#set(name, { context: join(own.context, other.context), versions }, nowMs)
    }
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
    this.#write(RECORDS.roster, rosterBytes(merged))
    return true
  }

  setWriter(writer: string): void {
    this.writer = writer
    this.#write(RECORDS.writer, utf8Encode(writer))
  }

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
          if (chunk.from === 0) this.#replayed = []
          this.#replayed.push(chunk)
          if (chunk.isLast) this.#merge(this.#replayed.splice(0), nowMs)
        }
        return true
      }) === true
    )
  }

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
