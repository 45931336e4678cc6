/**
 * The state machine of the configuration group: sessions, locks and the shard table. It stores no data, and redirects
 * data requests to the owning group.
 *
 * Keys hash to slots, and the shard table assigns each slot to a group. As an `Extension` of the base state machine, it
 * intercepts requests (null lets one pass), handles its own commands, and adds to snapshots and to the state hash
 * (`addTo`).
 */
import type { ByteReader, ByteWriter } from '#core/base'
import type { ShardTable } from '#core/observation'
import {
  BARE_REPLIES,
  encodeReply,
  keysOf,
  ReplicatedMachine,
  type Extension,
  type Fingerprint,
  type Operation,
  type Query,
  type SessionLimits,
} from '../statemachine'
import { CODES } from './codes'
import { slotOf } from '#core/observation/slots'
import { ownerOf } from './table'
import { changeTable } from './table-changes'
import { decodeTableChange, encodeChanged, encodeTable, readTable, UNREADABLE_CHANGE } from './table-codec'

class Configuration implements Extension {
  table: ShardTable
  #bytes: Uint8Array

  constructor(table: ShardTable) {
    this.table = table
    this.#bytes = encodeTable(table)
  }

  #set(table: ShardTable): void {
    this.table = table
    this.#bytes = encodeTable(table)
  }

  /** Encodes a redirect to the key's owner. Version 0 means that no particular move caused it. */
  #moved(key: string): Uint8Array {
    return encodeReply({ kind: 'moved', group: ownerOf(this.table, slotOf(key)), version: 0 })
  }

  interceptOperation(operation: Operation): Uint8Array | null {
    if (operation.kind === 'acquire' || operation.kind === 'release') return null
    return this.#moved(operation.kind === 'transact' ? (keysOf(operation.transaction)[0] ?? '') : operation.key)
  }

  interceptQuery(query: Query): Uint8Array | null {
    return 'key' in query && query.kind !== 'lock' ? this.#moved(query.key) : null
  }

  apply(command: Uint8Array): Uint8Array {
    if (command[0] !== CODES.table) return BARE_REPLIES.malformed
    const change = decodeTableChange(command)
    const changed = change ? changeTable(this.table, change) : UNREADABLE_CHANGE
    if (changed.ok) this.#set(changed.value)
    return encodeChanged(changed)
  }

  query(query: Uint8Array): Uint8Array {
    return query.length === 1 && query[0] === CODES.table ? this.#bytes : BARE_REPLIES.malformed
  }

  save(out: ByteWriter): void {
    out.raw(this.#bytes)
  }

  load(reader: ByteReader): void {
    this.#set(readTable(reader))
  }

  addTo(digest: Fingerprint): void {
    digest.bytes(this.#bytes)
  }
}

export class ConfigurationMachine extends ReplicatedMachine<Configuration> {
  /** `first` is the table that the cluster was created with, on every member and at every start. */
  constructor(first: ShardTable, limits: Partial<SessionLimits> = {}) {
    super(limits, () => new Configuration(first))
  }

  /** The same object until the table changes. */
  get table(): ShardTable {
    return this.extension.table
  }
}
