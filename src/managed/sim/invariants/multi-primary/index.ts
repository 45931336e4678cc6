/**
 * Invariants of multi-primary replication: causal delivery and CRDT convergence. A dot is an update's (writer, number).
 * Client-visible guarantees are checked in sim/leaderless.
 *
 * An update's `after` is the version vector of its causes, `stamp` its timestamp, and a null `change` purges a
 * tombstone. The journal collects all updates from the members' disks, and `journal.applied` has those of the last
 * step. Checks run after a simulated node's step, and return a description of the violation, or null.
 */
import { toHex } from '#core/base'
import {
  covers,
  coversAll,
  dotText,
  EMPTY_VECTOR,
  join,
  memberOf,
  numberOf,
  vectorText,
  type Vector,
} from '#managed/core/clock'
import { isIn, keyOf, visibleVersions } from '#managed/core/replication/keys'
import type { Update } from '#managed/core/replication/multi-primary'
import { LastSeen, type Invariant, type InvariantCheck } from '../../invariant'
import { Journal, replicaOf, type Node } from './journal'
import { countAfter, elementsAfter, valuesAfter } from './model'

type Machine = Node['machine']
type Check = InvariantCheck<Machine>

const JOURNALS = new WeakMap<object, Journal>()

const invariant = (name: string, begin: (journal: Journal, nodes: readonly Node[]) => Check): Invariant<Machine> => ({
  name,
  source: 'docs/internals/protocols/multi-primary.md',
  begin: ({ nodes }) => {
    const journal = JOURNALS.get(nodes) ?? new Journal()
    JOURNALS.set(nodes, journal)
    return begin(journal, nodes)
  },
})

function firstOf<Item>(items: Iterable<Item>, check: (item: Item) => string | null): string | null {
  for (const item of items) {
    const failure = check(item)
    if (failure !== null) return failure
  }
  return null
}

const afterStepAndRestart = (check: Check['afterStep']): Check => ({ afterStep: check, afterRestart: check })

/** An invariant of each update at the time when a member applies it. */
const eachUpdate = (
  name: string,
  check: (node: Node, update: Update, before: Vector, journal: Journal) => string | null,
) =>
  invariant(name, (journal) => ({
    afterStep: (node) =>
      journal.applied.length === 0
        ? null
        : firstOf(journal.applied, ({ update, before }) => check(node, update, before, journal)),
  }))

/** Compares a member's value of each changed key with the model's result for the updates in the member's vector. */
const eachKey =
  (
    journal: Journal,
    space: Parameters<typeof isIn>[0],
    actualAndExpected: (node: Node, name: string, updates: readonly Update[]) => readonly [string, string],
  ) =>
  (node: Node): string | null => {
    for (const name of journal.settledKeys) {
      if (!isIn(space, name)) continue
      const [actual, expected] = actualAndExpected(node, name, journal.updatesOf(name, replicaOf(node).applied))
      if (actual !== expected)
        return `${node.id} shows [${actual}] for the ${space} ${keyOf(name)}; the updates that it has applied give [${expected}].`
    }
    return null
  }

/** Must run first, since it updates the journal for the other invariants. */
const durability = invariant('Durability', (journal) => ({
  afterStep: (node) => {
    journal.step(node)
    return null
  },
  afterRestart: (node) => {
    const before = journal.durable(node)
    journal.restart(node)
    const { applied } = replicaOf(node)
    return node.durable?.length === 0 || coversAll(applied, before)
      ? null
      : `${node.id} had ${vectorText(before)} on its disk, and starts with ${vectorText(applied)}.`
  },
}))

const dotsUnique = eachUpdate('Dots Unique', (_node, { dot, by, stamp }, _before, journal) => {
  const first = journal.update(dot)
  return first?.by === by && first.stamp === stamp ? null : `The dot ${dotText(dot)} names two updates.`
})

const noGaps = eachUpdate('No Gaps', ({ id }, { dot }, before) =>
  numberOf(before, dot.writer) === dot.number - 1
    ? null
    : `${id} applied ${dotText(dot)} after number ${numberOf(before, dot.writer)} of that writer.`,
)

const causalOrder = eachUpdate('Causal Order', ({ id }, update, before, journal) => {
  const { dot, after } = update
  if (!coversAll(before, after))
    return `${id} applied ${dotText(dot)}, which comes after ${vectorText(after)}, when it had only ${vectorText(before)}.`
  const isMadeHere = journal.update(dot) === update
  return !isMadeHere || coversAll(after, before)
    ? null
    : `${id} made ${dotText(dot)} after ${vectorText(before)}, and names only ${vectorText(after)} as its causes.`
})

/** An update has a later timestamp than every update that its writer had seen. */
const timestampsFollowCausality = eachUpdate('Seen Loses', ({ id }, { dot, stamp, after }, _before, journal) =>
  memberOf(dot.writer) === id
    ? firstOf(after, ([writer, number]) =>
        stamp > (journal.update({ writer, number })?.stamp ?? 0)
          ? null
          : `${dotText(dot)} has no later stamp than ${writer}:${number}, which its writer had seen.`,
      )
    : null,
)

const everyChangeOnce = invariant('Every Change Once', (journal) =>
  afterStepAndRestart(
    eachKey(journal, 'counter', (node, name, updates) => {
      const reply = replicaOf(node).keys.answer({ kind: 'count', key: keyOf(name) })
      return [reply.kind === 'number' ? String(reply.value) : reply.kind, String(countAfter(updates))]
    }),
  ),
)

const addWins = invariant('Add Wins', (journal) =>
  afterStepAndRestart(
    eachKey(journal, 'set', (node, name, updates) => {
      const reply = replicaOf(node).keys.answer({ kind: 'elements', key: keyOf(name) })
      return [reply.kind === 'elements' ? reply.elements.map(toHex).join() : reply.kind, elementsAfter(updates).join()]
    }),
  ),
)

const convergence = invariant('Convergence', (journal) => {
  const hashes = new Map<string, string>()
  const registers = eachKey(journal, 'register', (node, name, updates) => {
    const { keys } = replicaOf(node)
    const values = visibleVersions(keys.get(name), keys.rules.conflicts).filter(({ value }) => value !== null)
    return [
      values
        .map(({ dot }) => dotText(dot))
        .sort()
        .join(),
      valuesAfter(updates, keys.rules.conflicts).join(),
    ]
  })
  return afterStepAndRestart((node) => {
    if (journal.settledKeys.length === 0) return null
    const [vector, hash] = [vectorText(replicaOf(node).applied), node.machine.store.hash()]
    const first = hashes.get(vector) ?? hash
    hashes.set(vector, first)
    return first === hash
      ? registers(node)
      : `At ${vector} one member was in state ${first}, and ${node.id} is in ${hash}.`
  })
})

/**
 * An update is retained until all members have held it. Convergence alone misses this, since a state transfer hides an
 * update that was dropped early. Only a member that applies something may have to evict.
 */
const retainedForAll = invariant('Kept for All', (journal, nodes) => {
  const last = new LastSeen<{ readonly applied: Vector; readonly count: number; readonly purged: Vector }>()
  const everDurable = new Map<string, Vector>()
  return afterStepAndRestart((node) => {
    const [previouslyDurable, durable] = [everDurable.get(node.id) ?? EMPTY_VECTOR, journal.durable(node)]
    if (previouslyDurable !== durable) everDurable.set(node.id, join(durable, previouslyDurable))
    const {
      applied,
      backlog: { count, purged },
    } = replicaOf(node)
    const before = last.replace(node, { applied, count, purged })
    const checkHeldByAll = (dot: Update['dot']): string | null =>
      firstOf(nodes, (other) =>
        other === node || covers(everDurable.get(other.id) ?? EMPTY_VECTOR, dot)
          ? null
          : `${node.id} forgot ${dotText(dot)}, which ${other.id} has never held.`,
      )
    // The backlog of updates for peers shrank although nothing was applied, so this was no forced eviction.
    if (before?.applied === applied && count < before.count)
      return firstOf(purged, ([writer, number]) =>
        number > numberOf(before.purged, writer) ? checkHeldByAll({ writer, number }) : null,
      )
    // A member may purge a tombstone only after all have held the key's earlier updates.
    return firstOf(journal.applied, ({ update: { change, name, after, dot } }) =>
      change || memberOf(dot.writer) !== node.id
        ? null
        : firstOf(journal.updatesOf(name, after), (each) => (each.change ? checkHeldByAll(each.dot) : null)),
    )
  })
})

export const MULTI_PRIMARY_INVARIANTS = [
  durability,
  dotsUnique,
  noGaps,
  causalOrder,
  timestampsFollowCausality,
  everyChangeOnce,
  addWins,
  convergence,
  retainedForAll,
]
