/**
 * Safety invariants of primary-backup (PacificA) and chain replication, whose epochs follow Vertical Paxos.
 *
 * An entry's `term` is its epoch. In a member's `epoch`, `first` is the primary or head, `sender` its predecessor, and
 * `matched` the index up to which its log matches the first's. `log.version` rises at each truncation. Checks run after
 * a simulated node's step, and return a description of the violation, or null. `LastSeen.replace` stores a node's value
 * and returns the previous one, or undefined after a restart.
 */
import type { Entry } from '#managed/core/log'
import type { OrderedMachine } from '#managed/core/replication/ordered'
import { eachStep, LastSeen, type Invariant, type World } from '../../invariant'
import { fingerprint } from '../../trace-hash'
import { diskOf, hasDurableEntry, type Member } from './disk'

const PACIFICA = 'Lin and others 2008 (PacificA), section 2'
const CHAIN = 'van Renesse and Schneider 2004, section 3'
const VERTICAL = 'Lamport, Malkhi and Zhou 2009 (Vertical Paxos)'

const nodeOf = (world: World<OrderedMachine>, id: string | null): Member | undefined =>
  world.nodes.find((node) => node.id === id)

/**
 * A committed entry is on the disk of every member. Proposed configurations are checked too, so a bad proposal is
 * caught even if it loses.
 */
const heldByAll = eachStep<OrderedMachine>('Held by All', PACIFICA, (world) => {
  let newest = { index: 0, epoch: 0, by: '' }
  let checked: readonly string[] | null = null
  return (node) => {
    const { log } = node.machine.inspect
    if (log.committed > newest.index) {
      newest = { index: log.committed, epoch: log.term(log.committed) ?? 0, by: node.id }
      checked = null
    }
    const members = world.configuration?.possibleMembers ?? []
    const lacking = (members === checked ? [node] : world.nodes).find(
      (each) => members.includes(each.id) && !hasDurableEntry(each, newest.index, newest.epoch),
    )
    checked = members
    return lacking
      ? `${newest.by} has committed entry ${newest.index}. It is not on the disk of ${lacking.id}, which is a member or was proposed as one.`
      : null
  }
})

/** Chain replication: a member's log is a prefix of its predecessor's durable log. */
const prefix = eachStep<OrderedMachine>('Prefix', CHAIN, (world) => (node) => {
  const { log, epoch } = node.machine.inspect
  const before = nodeOf(world, epoch.sender)
  const index = log.lastTerm === epoch.number ? log.lastIndex : epoch.matched
  if (before?.machine.inspect.epoch.number !== epoch.number || hasDurableEntry(before, index, log.term(index)))
    return null
  return `${node.id} has entry ${index} in epoch ${epoch.number}, and the disk of ${before.id} before it has not.`
})

/** Defines an invariant on each entry that a node appended in a step. `epoch` is the node's epoch before the step. */
const eachAppended = (
  name: string,
  source: string,
  begin: () => (node: Member, entry: Entry, epoch: number) => string | null,
): Invariant<OrderedMachine> =>
  eachStep(name, source, () => {
    const check = begin()
    const seen = new LastSeen<{ readonly last: number; readonly version: number; readonly epoch: number }>()
    return (node) => {
      const { log, epoch } = node.machine.inspect
      const before = seen.replace(node, { last: log.lastIndex, version: log.version, epoch: epoch.number }) ?? {
        last: 0,
        version: 0,
        epoch: 0,
      }
      for (
        let index = Math.min(before.last + 1, before.version === log.version ? Infinity : log.replacedFrom);
        index <= log.lastIndex;
        index++
      ) {
        const entry = log.inMemory(index)
        const failure = entry && check(node, entry, before.epoch)
        if (failure) return failure
      }
      return null
    }
  })

const oneCommandPerIndex = eachAppended('One Place, One Command', PACIFICA, () => {
  const commands: number[][] = []
  return (node, { term, index, data }) => {
    const command = fingerprint(data)
    return ((commands[term] ??= [])[index] ??= command) === command
      ? null
      : `${node.id} has a second command for entry ${index} of epoch ${term}.`
  }
})

/** Only an epoch's primary or head creates entries in it, starting with a no-op. */
const oneWriter = eachAppended('One Writer', VERTICAL, () => {
  const epochRanges = new Map<number, { readonly writer: string; readonly from: number; to: number }>()
  return ({ id, machine }, { term, index, kind }, epoch) => {
    if (term < epoch && index >= (epochRanges.get(epoch)?.from ?? 0))
      return `${id} appends entry ${index} of epoch ${term}, which the writer of its epoch ${epoch} does not have.`
    const range = epochRanges.get(term)
    if (range === undefined) {
      epochRanges.set(term, { writer: id, from: index, to: index })
      return machine.inspect.epoch.first === id && kind === 'no-op'
        ? null
        : `Epoch ${term} does not begin with an empty entry of its first member, but at ${id}.`
    }
    if (index <= range.to) return null
    range.to = index
    return range.writer === id ? null : `${id} and ${range.writer} both write in epoch ${term}.`
  }
})

const epochsMonotonic = eachStep<OrderedMachine>('Epochs Rise', VERTICAL, () => {
  const highest = new Map<string, number>()
  return (node) => {
    const { number } = node.machine.inspect.epoch
    const before = highest.get(node.id) ?? 0
    if (number === before) return null
    highest.set(node.id, number)
    if (number < before) return `${node.id} has gone back from epoch ${before} to ${number}.`
    return diskOf(node).epoch < number
      ? `${node.id} works in epoch ${number}, which is not on its disk: a crash would take it back.`
      : null
  }
})

/** A member that is excluded from the configuration truncates its uncommitted entries. */
const excludedMemberTruncates = eachStep<OrderedMachine>('Left Out, Cut Back', PACIFICA, () => {
  const seen = new LastSeen<boolean>()
  return (node) => {
    const { log, epoch } = node.machine.inspect
    const wasActive = seen.replace(node, epoch.isActive && log.term(log.committed) === epoch.number)
    return wasActive && !epoch.isMember && log.lastIndex > log.committed
      ? `${node.id} is left out and keeps entry ${log.lastIndex}, which may never be committed.`
      : null
  }
})

/**
 * Catches a stale read index even if no client reads the missing data. A read round of a superseded epoch may be stale,
 * since it is never confirmed.
 */
const readIndex = eachStep<OrderedMachine>('Linearizability: Read Index', PACIFICA, () => {
  let newest = { index: 0, epoch: 0 }
  return (node) => {
    const { log, epoch } = node.machine.inspect
    if (log.committed > newest.index) newest = { index: log.committed, epoch: epoch.number }
    const isStale = epoch.rounds.newest > 0 && log.committed < newest.index && epoch.number >= newest.epoch
    return isStale
      ? `${node.id} serves reads at entry ${log.committed}, although entry ${newest.index} is committed.`
      : null
  }
})

const COMMON = [epochsMonotonic, oneWriter, oneCommandPerIndex, heldByAll, excludedMemberTruncates, readIndex]

export const ORDERED_INVARIANTS = { 'primary-backup': COMMON, chain: [prefix, ...COMMON] }
