/**
 * All multi-primary updates of one run, read from the members' durable records. Shared by the invariants.
 *
 * A dot is an update's (writer, number), a vector is a version vector, and a `name` is a key with its data type.
 */
import { ByteReader } from '#core/base'
import { covers, EMPTY_VECTOR, join, withDot, type Dot, type Vector } from '#managed/core/clock'
import type { LeaderlessHost } from '#managed/core/machine'
import {
  decodeMessage,
  readUpdate,
  RECORDS,
  type MultiPrimaryMachine,
  type Update,
} from '#managed/core/replication/multi-primary'
import type { NodeView } from '../../invariant'

export type Node = NodeView<LeaderlessHost<MultiPrimaryMachine>>

export const replicaOf = (node: Node) => node.machine.store.member.replica

interface Disk {
  recordsRead: number
  vector: Vector
  /** Keys that have changed since the member last had everything persisted. */
  readonly touched: Set<string>
}

export class Journal {
  /** The updates that the last step made durable, each with what its member had applied before. */
  applied: { readonly update: Update; readonly before: Vector }[] = []
  /** The keys to check now: they have changed, and the member has no unpersisted updates. */
  settledKeys: readonly string[] = []
  /** By writer and number. */
  readonly #updates = new Map<string, Update[]>()
  readonly #byName = new Map<string, Update[]>()
  readonly #disks = new Map<string, Disk>()

  update(dot: Dot): Update | undefined {
    return this.#updates.get(dot.writer)?.[dot.number]
  }

  updatesOf(name: string, vector: Vector): Update[] {
    return this.#byName.get(name)?.filter(({ dot }) => covers(vector, dot)) ?? []
  }

  durable({ id }: Node): Vector {
    return this.#disks.get(id)?.vector ?? EMPTY_VECTOR
  }

  restart(node: Node): void {
    this.#disks.set(node.id, { recordsRead: 0, vector: replicaOf(node).applied, touched: new Set(this.#byName.keys()) })
    this.step(node)
    // Their order cannot be checked, since a snapshot contains an unknown subset of them.
    this.applied = []
  }

  /** Reads the node's new durable records, and sets `applied` and `settledKeys`. */
  step(node: Node): void {
    const { id, durable = [] } = node
    const disk = this.#disks.get(id) ?? { recordsRead: 0, vector: EMPTY_VECTOR, touched: new Set<string>() }
    this.#disks.set(id, disk)
    this.applied = []
    this.settledKeys = []
    for (let record; (record = durable[disk.recordsRead]); disk.recordsRead++) {
      const reader = new ByteReader(record.payload)
      // Skip the record's number and time.
      reader.varint()
      reader.varint()
      if (record.type === RECORDS.update) this.#record(disk, readUpdate(reader).update)
      // A chunk of a state transfer. The last one adds the sender's whole vector.
      const chunk = record.type === RECORDS.part ? decodeMessage(reader.raw(reader.left)) : null
      if (chunk?.kind !== 'state' || !chunk.isLast) continue
      disk.vector = join(disk.vector, chunk.vector)
      for (const name of this.#byName.keys()) disk.touched.add(name)
    }
    if (disk.touched.size === 0 || node.machine.status().persistedIndex < node.machine.status().lastIndex) return
    this.settledKeys = [...disk.touched]
    disk.touched.clear()
  }

  #record(disk: Disk, update: Update): void {
    this.applied.push({ update, before: disk.vector })
    disk.vector = withDot(disk.vector, update.dot)
    disk.touched.add(update.name)
    if (this.update(update.dot)) return
    const ofWriter = this.#updates.get(update.dot.writer) ?? []
    ofWriter[update.dot.number] = update
    this.#updates.set(update.dot.writer, ofWriter)
    this.#byName.set(update.name, [...(this.#byName.get(update.name) ?? []), update])
  }
}
