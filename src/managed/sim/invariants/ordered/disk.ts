/** Reconstructs the epoch and log on a primary-backup or chain member's disk from its durable records. */
import type { LogRecord } from '#managed/core/machine'
import { decodeRecord, type OrderedMachine } from '#managed/core/replication/ordered'
import type { NodeView } from '../../invariant'

export type Member = NodeView<OrderedMachine>

interface Disk {
  /** How many records were read. */
  read: number
  epoch: number
  /** The epoch of each entry by its index. */
  readonly entries: number[]
}

/** Each start of a node makes a new list of records. */
const DISKS = new WeakMap<readonly LogRecord[], Disk>()

export function diskOf({ durable = [] }: Member): Disk {
  const disk = DISKS.get(durable) ?? { read: 0, epoch: 0, entries: [] }
  if (disk.read === 0) DISKS.set(durable, disk)
  while (disk.read < durable.length) {
    const written = decodeRecord(durable[disk.read++] as LogRecord)
    if (written?.kind === 'configuration') disk.epoch = written.configuration.epoch
    else if (written?.kind === 'cut') disk.entries.length = written.index + 1
    else if (written?.kind === 'entries') {
      disk.entries.length = written.index
      for (const { term } of written.entries) disk.entries.push(term)
    }
  }
  return disk
}

/** Whether the entry is on the node's disk. Entries before the start of the log are in a durable snapshot. */
export const hasDurableEntry = (node: Member, index: number, epoch: number | undefined): boolean =>
  index < node.machine.inspect.log.firstIndex || diskOf(node).entries[index] === epoch
