/** Planted bugs of the driver, which runs every protocol. They are tested under Raft. */
export const PLANTED_DRIVER_BUGS = [
  {
    id: 'driver/sends-before-durable',
    protocol: 'raft',
    what: 'Messages that depend on a write are sent before it is durable.',
    violates:
      'Election safety and leader completeness: after a crash a vote is given twice and an acknowledged entry is lost.',
    edits: [
      {
        file: 'src/managed/runtime/driver/driver.ts',
        text: 'this.#appends++',
        run: 'this.#appends++; this.#send(persist.thenSend)',
      },
    ],
  },
  {
    id: 'driver/reads-before-applied',
    protocol: 'raft',
    what: 'A safe read is answered from the state as it is, without waiting for its index to be applied.',
    violates: 'Linearizability: a read misses a write that was acknowledged before it.',
    edits: [{ file: 'src/managed/runtime/driver/reads.ts', text: 'index <= appliedIndex', instead: 'true' }],
  },
  {
    id: 'driver/snapshot-before-durable',
    protocol: 'raft',
    what: 'A snapshot counts as durable when its write begins, and the log before it is released.',
    violates: 'Durability: after a crash neither the snapshot nor the log before it is there.',
    edits: [
      {
        file: 'src/managed/runtime/driver/snapshots.ts',
        text: 'for (const location of at.slice(0, own)) locations.push(location)',
        run: 'for (const location of at.slice(0, own)) locations.push(location); if (writing.isEnded) this.#finish(writing)',
      },
    ],
  },
  {
    id: 'driver/releases-what-is-needed',
    protocol: 'raft',
    what: 'Everything before a snapshot is released, with the entries that the protocol still reads.',
    violates: 'An evicted entry is in storage: the read of a released record stops the node.',
    edits: [
      {
        file: 'src/managed/runtime/driver/snapshots.ts',
        text: 'Math.min(oldest, machine.oldestNeeded() ?? oldest)',
        instead: 'oldest',
      },
    ],
  },
] as const

/** Planted bugs of the log on disk. */
export const PLANTED_DISK_BUGS = [
  {
    id: 'disk/last-flush-not-written-again',
    protocol: 'raft',
    what: 'A restarting node trusts a flush that had failed, because the page cache still has it.',
    violates: 'Durability: after a power loss acknowledged entries are gone, or the log has a hole.',
    profile: 'disk',
    edits: [{ file: 'src/managed/runtime/wal/open.ts', text: 'file.write(lastFlush.data, lastFlush.from)', run: '' }],
  },
  {
    id: 'disk/mark-not-checked',
    protocol: 'raft',
    what: 'Corruption of the last durable batch is mistaken for a torn write.',
    violates: 'Durability: a member forgets what it had acknowledged, and votes.',
    profile: 'disk',
    edits: [
      {
        file: 'src/managed/runtime/wal/recover.ts',
        text: 'mark.value > locationOf(tail.segment, tail.offset)',
        instead: 'false',
      },
    ],
  },
] as const
