/** The invariants of a quorum cluster. What clients may be told is checked for all stores, in sim/stores. */
import {
  compareDots,
  covers,
  coversAll,
  dotText,
  EMPTY_VECTOR,
  numberOf,
  vectorText,
  type Dot,
  type Vector,
} from '#managed/core/clock'
import { isIn, keyOf, nameChanged, NO_STATE } from '#managed/core/replication/keys'
import { LastSeen, type Invariant, type InvariantCheck } from '../../invariant'
import { Disks, type Node } from './disks'

type Machine = Node['machine']

const replicaOf = (node: Node) => node.machine.store.member.replica
const invariant = (
  name: string,
  begin: (disks: Disks, nodes: readonly Node[]) => InvariantCheck<Machine>,
): Invariant<Machine> => ({
  name,
  source: 'docs/internals/protocols/quorum.md',
  begin: (world) => begin(Disks.of(world), world.nodes),
})
const always = (check: (node: Node) => string | null): InvariantCheck<Machine> => ({
  afterStep: check,
  afterRestart: check,
})

/** It comes first, since it reads the disks for the others. */
const dotsUnique = invariant('Dots Unique', (disks) => {
  const check = (): string | null => {
    for (const { name, state } of disks.stored) {
      for (const version of state.versions) {
        const { dot, by } = version
        const first = disks.writes(dot.writer).get(dot.number)
        if (first === undefined) disks.writes(dot.writer).set(dot.number, { ...version, name })
        else if (first.by !== by)
          return `The dot ${dotText(dot)} names two writes, of the keys ${keyOf(first.name)} and ${keyOf(name)}.`
      }
    }
    return null
  }
  return {
    afterStep: (node) => {
      disks.step(node)
      return check()
    },
    afterRestart: (node) => {
      // What only its lost disk held never was. What others hold is noted again while it is filled.
      if (node.durable?.length === 0) disks.writes(node.id).clear()
      disks.restart(node)
      return check()
    },
  }
})

const nothingLost = invariant('Nothing Lost', (disks, nodes) => {
  const isOn = (node: Node, name: string, dot: Dot): boolean =>
    [0, node.refills].some((disk) => covers(disks.keys(node, disk).get(name)?.seen ?? EMPTY_VECTOR, dot))
  const confirmed: { readonly name: string; readonly dot: Dot; readonly holders: readonly Node[] }[] = []
  const served = new LastSeen<boolean>()
  return {
    afterAcknowledged: (node, operation, vector) => {
      const [name, dot] = [nameChanged(operation), { writer: node.id, number: numberOf(vector, node.id) }]
      if (dot.number === 0) return null
      const holders = nodes.filter(
        (each) =>
          isOn(each, name, dot) ||
          disks.unread(each).some((entry) => entry.name === name && covers(entry.state.context, dot)),
      )
      if (holders.length > 1) confirmed.push({ name, dot, holders })
      return holders.length >= node.machine.store.member.quorums.write
        ? null
        : `${node.id} acknowledged ${dotText(dot)} of ${keyOf(name)}, which only ${holders.length} disks hold.`
    },
    // Whenever it begins to serve, after a restart or a refill.
    afterStep: (node) => {
      const { isServing } = node.machine.store.member
      if (served.replace(node, isServing) === true || !isServing) return null
      const lost = confirmed.find(
        ({ name, dot, holders }) => holders.includes(node) && !covers(replicaOf(node).base(name).context, dot),
      )
      return lost
        ? `${node.id} serves without ${dotText(lost.dot)} of ${keyOf(lost.name)}, which it had confirmed.`
        : null
    },
  }
})

const noGaps = invariant('No Gaps', (disks) => {
  const held = new LastSeen<Vector>()
  return always((node) => {
    const replica = replicaOf(node)
    const before = replica.stage === 'serving' ? (held.replace(node, replica.holds) ?? EMPTY_VECTOR) : replica.holds
    if (before === replica.holds) return null
    for (const [writer, upTo] of replica.holds) {
      for (let number = numberOf(before, writer) + 1; number <= upTo; number++) {
        const write = disks.writes(writer).get(number)
        if (write && !covers(replica.base(write.name).context, write.dot))
          return `${node.id} says that it holds ${vectorText(replica.holds)}, and lacks ${dotText(write.dot)} of ${keyOf(write.name)}.`
      }
    }
    return null
  })
})

const nothingBack = invariant('Convergence', (disks) =>
  always((node) => {
    for (const { name, before, state } of disks.stored) {
      const back = state.versions.find(
        ({ dot }) =>
          covers(before.seen, dot) && !before.versions.some((version) => compareDots(version.dot, dot) === 0),
      )
      if (back)
        return `${dotText(back.dot)} of ${keyOf(name)} is back at ${node.id}, where it had been replaced or deleted.`
    }
    return null
  }),
)

const seenLoses = invariant('Seen Loses', (disks) => {
  const filledUpTo = new Map<string, number>()
  return {
    afterStep: (node) => {
      for (const { name, before, state } of disks.stored) {
        const own = state.versions.find(({ dot }) => dot.writer === node.id && !covers(before.seen, dot))
        // A refilled member gets its old writes back.
        if (!own || (node.refills && own.dot.number <= (filledUpTo.get(node.id) ?? Infinity))) continue
        if (own.stamp <= before.stamp)
          return `${node.id} gave ${dotText(own.dot)} of ${keyOf(name)} a stamp that loses to a write that it had seen.`
      }
      if (node.refills && node.machine.store.member.isServing && !filledUpTo.has(node.id))
        filledUpTo.set(node.id, node.machine.store.member.number)
      return null
    },
  }
})

const forgottenLast = invariant('Forgotten Only When Held by All', (disks, nodes) => {
  const floors = new LastSeen<Vector>()
  return always((node) => {
    const { floor, keys } = replicaOf(node)
    if (floors.replace(node, floor) === floor) return null
    const behind = nodes.find((each) => replicaOf(each).stage === 'serving' && !coversAll(replicaOf(each).holds, floor))
    if (behind)
      return `${node.id} has forgotten deletions up to ${vectorText(floor)}, and ${behind.id} holds only ${vectorText(replicaOf(behind).holds) || 'nothing'}.`
    for (const [name, { stamp }] of disks.keys(node)) {
      if (keys.get(name) !== NO_STATE || !isIn('register', name)) continue
      const loser = nodes
        .flatMap(({ id }) => [...disks.writes(id).values()])
        .find((write) => write.name === name && write.stamp < stamp && !covers(floor, write.dot))
      if (loser)
        return `${node.id} has forgotten the deletion of ${keyOf(name)} before it met ${dotText(loser.dot)}, which loses to it.`
    }
    return null
  })
})

const oneLife = invariant('One Life for Each Disk', () => {
  const lives = new Map<string, number>()
  return always((node) => {
    const { isServing, life } = node.machine.store.member
    const disk = `${node.id} ${node.refills ?? 0}`
    if (isServing && !lives.has(disk)) lives.set(disk, life)
    return (lives.get(disk) ?? life) === life
      ? null
      : `${node.id} found that it has lost data, although its disk is whole.`
  })
})

export const QUORUM_INVARIANTS = [dotsUnique, nothingLost, nothingBack, forgottenLast, noGaps, seenLoses, oneLife]
