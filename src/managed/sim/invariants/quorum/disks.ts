/**
 * Tracks what the disks of a Dynamo-style quorum group hold and have ever held, from their durable records. Shared by
 * the invariants of one run.
 *
 * A key's state has its sibling versions and a causal context (a version vector). `seen` joins all its contexts, and
 * `stamp` is its highest timestamp. A rebuild gives a node a new, empty disk.
 */
import { ByteReader } from '#core/base'
import { EMPTY_VECTOR, join, type Vector } from '#managed/core/clock'
import type { LeaderlessHost } from '#managed/core/machine'
import { highestStamp, type KeyState } from '#managed/core/replication/keys'
import { readEntry, RECORDS, type QuorumMachine } from '#managed/core/replication/quorum'
import type { Version } from '#managed/core/statemachine'
import type { NodeView, World } from '../../invariant'

export type Node = NodeView<LeaderlessHost<QuorumMachine>>

/** The history of a key on one disk. Tombstone collection does not change it. */
export interface KeyHistory {
  readonly seen: Vector
  readonly stamp: number
  readonly versions: readonly Version[]
}

export interface Stored {
  readonly name: string
  readonly before: KeyHistory
  readonly state: KeyState
}

export interface Write extends Version {
  readonly name: string
}

const NOTHING: KeyHistory = { seen: EMPTY_VECTOR, stamp: 0, versions: [] }
const SHARED = new WeakMap<object, Disks>()

export class Disks {
  /** What the last step made durable. */
  stored: Stored[] = []
  readonly #writes = new Map<string, Map<number, Write>>()
  readonly #keys = new Map<string, Map<string, KeyHistory>>()
  readonly #recordsRead = new Map<string, number>()

  static of({ nodes }: World): Disks {
    const disks = SHARED.get(nodes) ?? new Disks()
    SHARED.set(nodes, disks)
    return disks
  }

  /** The writes of a member by their numbers. */
  writes(id: string): Map<number, Write> {
    return innerMap(this.#writes, id)
  }

  /** The keys on the present disk of a node, or on an earlier one. */
  keys(node: Node, rebuilds = node.rebuilds ?? 0): Map<string, KeyHistory> {
    return innerMap(this.#keys, `${node.id} ${rebuilds}`)
  }

  /** The states that have become durable since the last step of the node. */
  unread({ id, durable = [] }: Node): readonly Pick<Stored, 'name' | 'state'>[] {
    return durable
      .slice(this.#recordsRead.get(id) ?? 0)
      .filter(({ type }) => type === RECORDS.state)
      .map(({ payload }) => {
        const reader = new ByteReader(payload)
        // Skip the record's number.
        reader.varint()
        return readEntry(reader)
      })
  }

  step(node: Node): void {
    const count = node.durable?.length ?? 0
    this.stored = []
    if (this.#recordsRead.get(node.id) === count) return
    for (const { name, state } of this.unread(node)) this.#record(node, name, state)
    this.#recordsRead.set(node.id, count)
  }

  /** Records that were not yet known to be durable may have survived the crash. */
  restart(node: Node): void {
    const { keys } = node.machine.store.member.replica
    this.stored = []
    this.#recordsRead.set(node.id, node.durable?.length ?? 0)
    for (const name of keys.names()) this.#record(node, name, keys.get(name))
  }

  #record(node: Node, name: string, state: KeyState): void {
    const keys = this.keys(node)
    const before = keys.get(name) ?? NOTHING
    keys.set(name, {
      seen: join(before.seen, state.context),
      stamp: Math.max(before.stamp, highestStamp(state)),
      versions: state.versions,
    })
    this.stored.push({ name, before, state })
  }
}

function innerMap<Key, Value>(maps: Map<string, Map<Key, Value>>, name: string): Map<Key, Value> {
  const map = maps.get(name) ?? new Map<Key, Value>()
  maps.set(name, map)
  return map
}
