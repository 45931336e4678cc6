/**
 * The oracle's model of each key's value and each slot's owner. Checks that slot moves lose, resurrect and repeat no
 * write.
 *
 * Keys hash to slots. The shard table, stored by the configuration group, assigns slots to Raft groups, and a move
 * transfers some. The oracle is the checker that replays all groups' logs.
 */
import { utf8Decode } from '#core/base'
import { slotOf, SLOTS } from '#core/observation/slots'
import type { ShardMachine } from '#managed/core/shards'
import type { Operation, Transaction, TransactionWrite } from '#managed/core/statemachine'
import type { ShardCluster } from '../cluster'

export const SOURCE = 'docs/internals/simulator.md, shards'

/** A key, a counter and a queue of one name are different things. */
export type Name = `${'key' | 'counter' | 'queue'} ${string}`

export interface Change {
  readonly name: Name
  readonly before: string | null
  readonly after: string | null
}

/** Extracts the marks of a value: unique tokens that clients write once, `client.serial-` or `saga/step/direction-`. */
export const marksIn = (value: string | null): readonly string[] =>
  value?.match(/(?:\d+\.\d+|saga\d+\/\d+\/(?:un)?do)-/g) ?? []
export const keyIn = (name: Name): string => name.slice(name.indexOf(' ') + 1)
export const nameOf = ({ kind, key }: Exclude<Operation, { kind: 'transact' }> | TransactionWrite): Name =>
  `${kind === 'add' ? 'counter' : kind === 'enqueue' || kind === 'dequeue' ? 'queue' : 'key'} ${key}`
export const writtenBy = ({ write }: Transaction): readonly Name[] => write.map(nameOf)
export const textOf = (value: Uint8Array | null | undefined): string | null => (value ? utf8Decode(value) : null)

/** Reads an object directly, ignoring ownership and locks. Null if it is empty. */
export function read({ objects: { pairs, counters, queues } }: ShardMachine, name: Name): string | null {
  const key = keyIn(name)
  if (name.startsWith('key')) return textOf(pairs.get(key))
  if (name.startsWith('counter')) return counters.get(key) === 0 ? null : String(counters.get(key))
  return (
    Array.from({ length: queues.length(key) }, (_, at) => textOf(queues.item(key, queues.dequeued(key) + at + 1))).join(
      '',
    ) || null
  )
}

export class Contents {
  keysMoved = 0
  readonly #cluster: ShardCluster
  /** By slot; 0 while no group serves it. */
  readonly #owners = new Int32Array(SLOTS)
  readonly #expected = new Map<Name, { readonly slot: number; readonly value: string | null }>()
  readonly #marks = new Set<string>()

  constructor(cluster: ShardCluster) {
    this.#cluster = cluster
  }

  ownerOf(slot: number): number {
    return this.#owners[slot] ?? 0
  }

  /** Returns the marks that the change has written. */
  changed(group: number, { name, before, after }: Change): readonly string[] {
    const slot = slotOf(keyIn(name))
    if (this.ownerOf(slot) !== group)
      this.#fail('One Owner', `Group ${group} changes ${name}, and does not own its slot ${slot}.`)
    this.#compare(group, name, before)
    this.#expected.set(name, { slot, value: after })
    const written = [...marksIn(after)]
    for (const old of marksIn(before)) if (written.includes(old)) written.splice(written.indexOf(old), 1)
    for (const mark of written.filter((each) => !each.startsWith('saga'))) {
      if (this.#marks.has(mark))
        this.#fail('Exactly-Once', `Group ${group} writes ${mark} to ${name}, which was written before.`)
      this.#marks.add(mark)
    }
    return written
  }

  /** Records the slots that the group now owns, and returns the net number gained. */
  updateOwnership(machine: ShardMachine): number {
    const { group } = machine
    const gained = new Set<number>()
    let lost = 0
    for (let slot = 0; slot < SLOTS; slot++) {
      const [owner, owns] = [this.ownerOf(slot), machine.owns(slot)]
      if (owns === (owner === group)) continue
      if (owns && owner !== 0) this.#fail('One Owner', `Groups ${owner} and ${group} both own slot ${slot}.`)
      this.#owners[slot] = owns ? group : 0
      if (owns) gained.add(slot)
      else lost++
    }
    if (gained.size > 0)
      for (const [name, { slot }] of this.#expected)
        if (gained.has(slot)) this.#compare(group, name, read(machine, name))
    return gained.size - lost
  }

  /** Counts the keys of slots that have come to another group. */
  countMoved(slots: readonly number[]): void {
    const moved = new Set(slots)
    for (const { slot, value } of this.#expected.values()) if (value !== null && moved.has(slot)) this.keysMoved++
  }

  /** Compares all that the group owns. Returns an object that it still holds and does not own, or null. */
  audit(machine: ShardMachine): Name | null {
    let leftover: Name | null = null
    for (const [name, { slot }] of this.#expected) {
      const value = read(machine, name)
      if (this.ownerOf(slot) === machine.group) this.#compare(machine.group, name, value)
      else if (value !== null) leftover = name
    }
    return leftover
  }

  #compare(group: number, name: Name, value: string | null): void {
    const expected = this.#expected.get(name)?.value ?? null
    if (value === expected) return
    const isResurrected = value?.endsWith(expected ?? '') === true
    this.#fail(
      isResurrected ? 'Nothing Back' : 'Nothing Lost',
      `In group ${group}, ${name} holds ${value ?? 'nothing'}, and must hold ${expected ?? 'nothing'}.`,
    )
  }

  #fail(invariant: string, message: string): void {
    this.#cluster.fail({ invariant, source: SOURCE, message })
  }
}
