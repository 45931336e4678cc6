/** A group of one on a disk that is in the hands of the test, and what another member would send it. */
import { present, utf8Encode } from '#core/base'
import type { Protocol, ReceivedSnapshot, SnapshotSource } from '#managed/core/machine'
import {
  decodeEnd,
  SNAPSHOT_RECORD_TYPES,
  type Driver,
  type DriverLimits,
  type ProposalOutcome,
} from '#managed/runtime/driver'
import { Group, type GroupNode } from '../../group/group'
import { ListMachine } from '../../group/list-machine'
import type { MemoryDisk } from '../../group/memory-disk'
import { journalProtocol, type JournalMachine, type JournalOptions } from './journal-machine'

/** Tiny, so that every snapshot has several chunks, every chunk its own write, and the log is short. */
export const SMALL: Partial<DriverLimits> = {
  snapshotChunkBytes: 7,
  snapshotWriteBytesMax: 10,
  snapshotAfterEntries: 4,
  snapshotExpansion: 0,
  trailingEntriesMax: 2,
}

export class JournalNode {
  stoppedBy: string | null = null
  /** The indexes of the snapshots that its state was replaced by. */
  readonly restored: number[] = []
  readonly #node: GroupNode<JournalMachine>
  #snapshots: SnapshotSource | null = null

  constructor(limits: Partial<DriverLimits> = SMALL, options: JournalOptions = {}, recordsPerSegment = 1) {
    const journal = journalProtocol(options)
    const protocol: Protocol<JournalMachine> = {
      ...journal,
      recover: (config) => {
        this.#snapshots = config.snapshots
        return journal.recover(config)
      },
    }
    this.#node = new Group({
      ids: ['a'],
      protocol: () => protocol,
      limits,
      recordsPerSegment,
      onRestored: (_id, index) => void this.restored.push(index),
      onStopped: (_id, code) => {
        this.stoppedBy = code
      },
    }).node('a')
  }

  get driver(): Driver<JournalMachine> {
    return this.#node.driver
  }

  get disk(): MemoryDisk {
    return this.#node.disk
  }

  get state(): ListMachine {
    return this.#node.state
  }

  /** What the protocol reads the snapshots of this node by. */
  get snapshots(): SnapshotSource {
    return present(this.#snapshots, 'the node was opened')
  }

  flush(): void {
    while (this.#node.isFlushDue) this.#node.flush()
  }

  settle(): void {
    for (this.flush(); this.disk.pendingWrites > 0; this.flush()) this.disk.sync(1)
  }

  propose(command: string, done: (outcome: ProposalOutcome) => void = () => undefined): void {
    this.driver.propose(utf8Encode(command), done)
  }

  write(count: number, name = 'c'): void {
    for (let i = 0; i < count; i++) {
      this.propose(`${name}${i}`)
      this.settle()
    }
  }

  offer(snapshot: ReceivedSnapshot): void {
    this.driver.machine.offered = snapshot
    this.driver.receive('b', new Uint8Array(1))
  }

  /** Dies and comes back. */
  crash(kept = 0): void {
    this.#node.crash(kept)
    this.#node.restart()
  }

  ends(): number[] {
    return this.disk
      .records()
      .flatMap(({ type, payload }) =>
        type === SNAPSHOT_RECORD_TYPES.end ? [decodeEnd(payload)?.head.index ?? -1] : [],
      )
  }
}

/** What another member would send of a state. */
export function snapshotOf(commands: readonly string[], chunkBytes = 5): ReceivedSnapshot {
  const state = new ListMachine()
  for (const command of commands) state.apply(utf8Encode(command))
  const bytes = state.snapshot()
  const chunks: Uint8Array[] = []
  for (let at = 0; at === 0 || at < bytes.length; at += chunkBytes) chunks.push(bytes.subarray(at, at + chunkBytes))
  return {
    head: {
      index: commands.length,
      meta: utf8Encode('theirs'),
      stateBytes: bytes.length,
      stateHash: state.hash(),
      chunks: chunks.length,
    },
    chunks,
  }
}

export const numbered = (count: number, name: string): string[] =>
  Array.from({ length: count }, (_, i) => `${name}${i}`)
