import { describe, expect, it } from 'vitest'
import { raftGroup, votersAt, type RaftGroup } from '#test/group/raft'

/** A group whose leader has compacted entries that c needs. */
function farBehind(): RaftGroup {
  const group = raftGroup(['a', 'b', 'c'])
  group.elect('a')
  group.propose('a', 'one')
  group.isolate('c')
  for (let i = 0; i < 10; i++) group.propose('a', `command-${i}`)
  group.node('a').snapshot()
  return group
}

describe('a follower that needs compacted entries', () => {
  it('catches up despite occasional loss of each message kind', () => {
    for (const kind of ['snapshot-chunk', 'snapshot-response', 'append-response'] as const) {
      const group = farBehind()
      let count = 0
      group.loses = (packet) => packet.kind === kind && ++count % 3 === 1
      group.heal()
      group.run(600)
      expect(group.node('c').state.commands).toEqual(group.node('a').state.commands)
    }
  })

  it('starts over after a restart during the transfer', () => {
    const group = farBehind()
    group.heal()
    let chunks = 0
    group.loses = ({ to, kind }) => to === 'c' && kind === 'snapshot-chunk' && ++chunks > 4
    group.run(12)
    group.node('c').crash()
    group.run(5)
    group.node('c').restart()
    group.loses = () => false
    group.run(40)
    expect(group.node('c').state.commands).toEqual(group.node('a').state.commands)
  })

  it('gets the newer snapshot if the old one is replaced during the transfer', () => {
    const group = farBehind()
    group.heal()
    let chunks = 0
    group.loses = ({ to, kind }) => to === 'c' && kind === 'snapshot-chunk' && ++chunks > 4
    group.run(12)
    for (let i = 0; i < 10; i++) group.propose('a', `newer-${i}`)
    group.node('a').snapshot()
    group.loses = () => false
    group.run(40)
    expect(group.node('c').driver.statistics().snapshots.installed).toBe(1)
    expect(group.node('c').state.commands).toEqual(group.node('a').state.commands)
  })

  it('and is a witness gets a newer header if the log is compacted again', () => {
    const group = raftGroup(['a', 'b', 'c'], {}, 1, ['c'])
    group.elect('a')
    group.isolate('c')
    const proposeAndSnapshot = (name: string): void => {
      for (let i = 0; i < 10; i++) group.propose('a', `${name}-${i}`)
      group.node('a').snapshot()
    }
    proposeAndSnapshot('first')
    group.heal()
    group.loses = ({ from, kind }) => from === 'c' && kind === 'append-response'
    group.run(12)
    expect(group.node('c').machine.status().lastIndex).toBe(11)
    proposeAndSnapshot('second')
    group.loses = () => false
    group.run(40)
    expect(group.node('c').machine.status().lastIndex).toBe(group.node('a').machine.status().lastIndex)
  })

  it('recovers after a restart, although stale entries of another term precede the snapshot on disk', () => {
    const group = raftGroup(['a', 'b', 'c'])
    group.elect('c')
    group.isolate('c')
    for (let i = 0; i < 20; i++) group.propose('c', `lost-${i}`)
    group.run(30)
    group.elect('a')
    for (let i = 0; i < 10; i++) group.propose('a', `kept-${i}`)
    group.node('a').snapshot()
    group.heal()
    group.run(40)
    expect(group.node('c').driver.statistics().snapshots.installed).toBe(1)
    group.propose('a', 'behind')
    group.node('c').crash()
    group.node('c').restart()
    group.run(10)
    expect(group.node('c').state.commands).toEqual(group.node('a').state.commands)
    group.node('a').crash()
    group.run(40)
    group.propose(group.leader.id, 'and on')
    group.run()
    expect(group.node('c').state.commands.at(-1)).toBe('and on')
    expect(group.node('c').state.commands).toEqual(group.node('b').state.commands)
  })
})

describe('a compacted log', () => {
  it('retains the trailing entries, also across a restart', () => {
    const group = raftGroup(['a'])
    group.elect('a')
    for (let i = 0; i < 9; i++) group.propose('a', `c${i}`)
    group.node('a').snapshot()
    group.propose('a', 'last')
    const { firstIndex, lastIndex } = group.node('a').machine.status()
    expect([firstIndex, lastIndex]).toEqual([9, 11])
    group.node('a').crash()
    group.node('a').restart()
    group.run(20)
    expect(group.node('a').machine.status()).toMatchObject({ lastIndex: 12, isLeader: true })
    expect(group.node('a').state.commands).toHaveLength(10)
  })

  it('records the members as of the snapshot index, not the current ones', () => {
    const group = raftGroup(['a', 'b', 'c'])
    group.elect('a')
    group.propose('a', 'x')
    group.node('b').snapshot()
    group.control('a', { kind: 'change-members', mode: 'auto', changes: [{ kind: 'remove', id: 'c' }] })
    group.run(5)
    expect(votersAt(group, 'b')).toEqual(['a', 'b'])
    group.node('b').snapshot()
    group.node('b').crash()
    group.node('b').restart()
    expect(votersAt(group, 'b')).toEqual(['a', 'b'])
  })
})
