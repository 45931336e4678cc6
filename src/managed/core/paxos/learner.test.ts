import { describe, expect, it } from 'vitest'
import { MemoryDisk } from '#test/group/memory-disk'
import { ABC, groupWithLeader, paxosGroup, type PaxosGroup } from '#test/group/paxos'

function withOneBehind(writes: number, limits = {}): { group: PaxosGroup; leader: string; behind: string } {
  const {
    group,
    leader,
    others: [behind],
  } = groupWithLeader({ limits })
  group.partition(
    [behind],
    ABC.filter((id) => id !== behind),
  )
  for (let i = 0; i < writes; i++) {
    group.propose(leader, `k${i % 7}=${i}`)
    group.run(1)
  }
  return { group, leader, behind }
}

describe('a member that missed slots', () => {
  it('requests them and catches up from the log, in memory or on disk', () => {
    const { group, leader, behind } = withOneBehind(120)
    group.heal()
    group.run(60)
    expect(group.node(behind).driver.statistics().snapshots.installed).toBe(0)
    expect(group.node(behind).state.commands).toEqual(group.node(leader).state.commands)
  })

  it('receives a snapshot if the log is trimmed, and then the slots after it', () => {
    const { group, leader, behind } = withOneBehind(60)
    for (const id of ABC) if (id !== behind) group.node(id).snapshot()
    group.settle()
    expect(group.node(leader).machine.status().firstIndex).toBeGreaterThan(40)
    group.propose(leader, 'late=1', 'late=2')
    group.heal()
    group.run(60)
    const node = group.node(behind)
    expect(node.driver.statistics().snapshots.installed).toBe(1)
    expect(node.state.commands).toEqual(group.node(leader).state.commands)
    // The state survives a restart.
    node.crash()
    node.restart()
    group.run(30)
    expect(node.state.commands).toEqual(group.node(leader).state.commands)
  })

  it('starts over if the snapshot is replaced during the transfer', () => {
    const { group, leader, behind } = withOneBehind(60)
    for (const id of ABC) if (id !== behind) group.node(id).snapshot()
    group.settle()
    group.heal()
    let replaced = 0
    group.loses = ({ kind }) => {
      if (kind === 'snapshot-chunk' && replaced++ === 0) {
        group.propose(leader, 'k0=replaced')
        for (let i = 0; i < 20; i++) group.propose(leader, `k1=${i}`)
      }
      return false
    }
    for (let i = 0; i < 60; i++) {
      group.run(1)
      if (replaced > 0 && i < 30) for (const id of ABC) if (id !== behind) group.node(id).snapshot()
    }
    expect(group.node(behind).driver.statistics().snapshots.installed).toBeGreaterThan(0)
    expect(group.node(behind).state.valueOf('k0')).toBe('replaced')
    expect(group.node(behind).state.commands).toEqual(group.node(leader).state.commands)
  })

  it('resumes from its disk after crashes during catch-up', () => {
    const { group, leader, behind } = withOneBehind(50)
    group.heal()
    for (let i = 0; i < 8; i++) {
      group.run(2)
      group.node(behind).crash(1)
      group.node(behind).restart()
    }
    group.run(40)
    expect(group.node(behind).state.commands).toEqual(group.node(leader).state.commands)
  })

  it('retains a membership change that it learns while an older snapshot is being written', () => {
    const {
      group,
      leader,
      others: [source, behind],
    } = groupWithLeader({ options: { alpha: 2 }, limits: { logWindowBytesMax: 1_000_000 } })
    group.partition([behind], [leader, source])
    for (let i = 0; i < 20; i++) group.propose(leader, `x=${i}`)
    group.run(5)
    group.node(source).snapshot()
    group.settle()
    // Only the member that has trimmed its log is reachable.
    group.heal()
    group.cutLink(leader, behind)
    const { disk } = group.node(behind)
    const turn = (): void => {
      for (const node of group.nodes.values()) node.tick()
      for (let i = 0; i < 20; i++) {
        group.deliverAll()
        for (const node of group.nodes.values()) {
          node.flush()
          if (node.id !== behind) node.sync()
        }
      }
    }
    for (let i = 0; i < 12; i++) turn()
    expect([group.node(behind).driver.statistics().snapshots.installed, disk.pendingWrites > 0]).toEqual([0, true])
    // The leader is back with all slots, and the change among them, before the snapshot is durable.
    group.heal()
    group.join('d')
    group.control(leader, {
      kind: 'change-members',
      changes: [{ kind: 'set', id: 'd', address: 'memory:d', member: 'voter', promote: false }],
      mode: 'auto',
    })
    for (let i = 0; i < 20; i++) turn()
    expect(group.node(behind).machine.status().committedIndex).toBeGreaterThan(20)
    group.node(behind).sync()
    expect(group.node(behind).driver.statistics().snapshots.installed).toBe(1)
    const votersAt = (id: string): readonly string[] =>
      group.node(id).machine.inspect.history.newest.configuration.quorum.voters
    expect(votersAt(behind)).toEqual(votersAt(leader))
    group.run(20)
    expect(group.node(behind).state.commands).toEqual(group.node(leader).state.commands)
  })

  it('recovers a value that it accepted but never saw chosen', () => {
    const {
      group,
      leader,
      others: [successor, third],
    } = groupWithLeader()
    group.propose(leader, 'x=1')
    group.run(1)
    // The followers accept in the old ballot, but never learn that the value is chosen.
    group.propose(leader, 'x=2')
    group.node(leader).flush()
    group.deliverAll()
    for (const id of [successor, third]) {
      group.node(id).flush()
      group.node(id).sync()
    }
    group.packets = []
    group.node(leader).crash()
    group.run(60)
    expect(group.node(successor).state.valueOf('x')).toBe('2')
    expect(group.node(third).state.valueOf('x')).toBe('2')
  })
})

it('nobody learns from a member that returns with values which a majority has lost', () => {
  const {
    group,
    leader: oldLeader,
    others: [wiped, away],
  } = groupWithLeader()
  group.node(away).crash()
  for (let i = 0; i < 20; i++) group.propose(oldLeader, `lost=${i}`)
  group.run(10)
  for (const id of [oldLeader, wiped]) group.node(id).crash()
  group.node(wiped).disk = new MemoryDisk()
  for (const id of [wiped, away]) group.node(id).restart()
  group.run(60)
  group.node(oldLeader).restart()
  group.run(60)
  group.propose(group.leader.id, 'x=1')
  group.run(10)
  expect([oldLeader, wiped, away].map((id) => group.node(id).state.valueOf('lost') !== undefined)).toEqual([
    true,
    false,
    false,
  ])
  expect([wiped, away].map((id) => group.node(id).state.valueOf('x'))).toEqual(['1', '1'])
})

describe('the log', () => {
  it('is trimmed after a snapshot, except for the trailing entries', () => {
    const group = paxosGroup({ ids: ['a'], limits: { trailingEntriesMax: 10 } })
    const leader = group.elect()
    for (let i = 0; i < 40; i++) {
      group.propose(leader, `x=${i}`)
      group.run(1)
    }
    group.node(leader).snapshot()
    group.settle()
    const { firstIndex, appliedIndex } = group.node(leader).machine.status()
    expect([firstIndex, appliedIndex]).toEqual([31, 40])
    expect(
      group
        .node(leader)
        .machine.entries(1, 41)
        .map(({ index }) => index),
    ).toEqual(Array.from({ length: 10 }, (_, i) => 31 + i))
    group.node(leader).crash()
    group.node(leader).restart()
    expect(group.node(leader).state.valueOf('x')).toBe('39')
    expect(group.node(leader).machine.status()).toMatchObject({ committedIndex: 40, appliedIndex: 40 })
  })
  it('is freed on disk, and the group recovers after all members crash at once', () => {
    const { group, leader } = groupWithLeader({ limits: { snapshotAfterEntries: 20, snapshotExpansion: 0 } })
    for (let i = 0; i < 70; i++) {
      group.propose(leader, `x=${i}`)
      group.run()
    }
    expect(group.node(leader).disk.bytesUsed()).toBeLessThan(5_000)
    for (const node of group.all) node.crash()
    for (const node of group.all) node.restart()
    const read = group.read(group.elect())
    group.run(10)
    expect(group.outcomes.get(read)).toEqual({ kind: 'answered', reply: '70' })
    expect(group.all.map(({ state }) => state.valueOf('x'))).toEqual(['69', '69', '69'])
    expect(group.node(leader).driver.status().snapshotIndex).toBeGreaterThan(20)
  })
})
