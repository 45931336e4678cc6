/**
 * Invariants of Dynamo-style quorum replication. A dot is a write's (writer, number). Client-visible guarantees are
 * checked in sim/leaderless.
 *
 * A replica's `holds` is the version vector of the writes that it reflects, and `floor` that of its purged tombstones.
 * `base(name)` is a key's state, with the floor as context if it is absent. `disks.stored` has the key states that the
 * last step made durable. A version's `by` identifies its client. Checks run after a simulated node's step, and return
 * a description of the violation, or null. `LastSeen.replace` stores a node's value and returns the previous one, or
 * undefined after a restart.
 */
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
import { isIn, keyOf, nameOfOperation, NO_STATE } from '#managed/core/replication/keys'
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
const afterStepAndRestart = (check: (node: Node) => string | null): InvariantCheck<Machine> => ({
  afterStep: check,
  afterRestart: check,
})

/** Must run first, since it reads the disks for the other invariants. */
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
      // Writes that only its lost disk held are void. Those that others hold are recorded again during the rebuild.
      if (node.durable?.length === 0) disks.writes(node.id).clear()
      disks.restart(node)
      return check()
    },
  }
})

/** An acknowledged write is on W disks, and its holders still have it whenever they resume serving. */
const nothingLost = invariant('Nothing Lost', (disks, nodes) => {
  const isOn = (node: Node, name: string, dot: Dot): boolean =>
    [0, node.rebuilds].some((disk) => covers(disks.keys(node, disk).get(name)?.seen ?? EMPTY_VECTOR, dot))
  const confirmed: { readonly name: string; readonly dot: Dot; readonly holders: readonly Node[] }[] = []
  const wasServing = new LastSeen<boolean>()
  return {
    afterAcknowledged: (node, operation, vector) => {
      const [name, dot] = [nameOfOperation(operation), { writer: node.id, number: numberOf(vector, node.id) }]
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
    // Checked whenever the node starts serving, after a restart or a rebuild.
    afterStep: (node) => {
      const { isServing } = node.machine.store.member
      if (wasServing.replace(node, isServing) === true || !isServing) return null
      const lost = confirmed.find(
        ({ name, dot, holders }) => holders.includes(node) && !covers(replicaOf(node).base(name).context, dot),
      )
      return lost
        ? `${node.id} serves without ${dotText(lost.dot)} of ${keyOf(lost.name)}, which it had confirmed.`
        : null
    },
  }
})

/** A member has every write that its version vector covers. */
const noGaps = invariant('No Gaps', (disks) => {
  const lastVectors = new LastSeen<Vector>()
  return afterStepAndRestart((node) => {
    const replica = replicaOf(node)
    const before =
      replica.stage === 'serving' ? (lastVectors.replace(node, replica.holds) ?? EMPTY_VECTOR) : replica.holds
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

const noResurrection = invariant('Convergence', (disks) =>
  afterStepAndRestart((node) => {
    for (const { name, before, state } of disks.stored) {
      const resurrected = state.versions.find(
        ({ dot }) =>
          covers(before.seen, dot) && !before.versions.some((version) => compareDots(version.dot, dot) === 0),
      )
      if (resurrected)
        return `${dotText(resurrected.dot)} of ${keyOf(name)} is back at ${node.id}, where it had been replaced or deleted.`
    }
    return null
  }),
)

/** A write has a later timestamp than every write of that key that its writer had seen. */
const timestampsFollowCausality = invariant('Seen Loses', (disks) => {
  const rebuiltUpTo = new Map<string, number>()
  return {
    afterStep: (node) => {
      for (const { name, before, state } of disks.stored) {
        const ownVersion = state.versions.find(({ dot }) => dot.writer === node.id && !covers(before.seen, dot))
        // A rebuilt member gets its old writes back.
        if (!ownVersion || (node.rebuilds && ownVersion.dot.number <= (rebuiltUpTo.get(node.id) ?? Infinity))) continue
        if (ownVersion.stamp <= before.stamp)
          return `${node.id} gave ${dotText(ownVersion.dot)} of ${keyOf(name)} a stamp that loses to a write that it had seen.`
      }
      if (node.rebuilds && node.machine.store.member.isServing && !rebuiltUpTo.has(node.id))
        rebuiltUpTo.set(node.id, node.machine.store.member.number)
      return null
    },
  }
})

/** A tombstone is collected only after all members hold it and the writes that it overrides. */
const tombstonesRetained = invariant('Forgotten Only When Held by All', (disks, nodes) => {
  const floors = new LastSeen<Vector>()
  return afterStepAndRestart((node) => {
    const { floor, keys } = replicaOf(node)
    if (floors.replace(node, floor) === floor) return null
    const laggard = nodes.find(
      (each) => replicaOf(each).stage === 'serving' && !coversAll(replicaOf(each).holds, floor),
    )
    if (laggard)
      return `${node.id} has forgotten deletions up to ${vectorText(floor)}, and ${laggard.id} holds only ${vectorText(replicaOf(laggard).holds) || 'nothing'}.`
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

/** A member changes its incarnation only when it has lost its disk. */
const oneIncarnationPerDisk = invariant('One Life for Each Disk', () => {
  const incarnations = new Map<string, number>()
  return afterStepAndRestart((node) => {
    const { isServing, incarnation } = node.machine.store.member
    const disk = `${node.id} ${node.rebuilds ?? 0}`
    if (isServing && !incarnations.has(disk)) incarnations.set(disk, incarnation)
    return (incarnations.get(disk) ?? incarnation) === incarnation
      ? null
      : `${node.id} found that it has lost data, although its disk is whole.`
  })
})

export const QUORUM_INVARIANTS = [
  dotsUnique,
  nothingLost,
  noResurrection,
  tombstonesRetained,
  noGaps,
  timestampsFollowCausality,
  oneIncarnationPerDisk,
]
