import { describe, expect, it } from 'vitest'
import type { MemberChange } from '../machine'
import { decodeMessage } from './codec'
import { raftProtocol } from './machine'
import { raftGroup, votersAt, type RaftGroup } from '#test/group/raft'

const set = (id: string, member: 'voter' | 'learner' | 'witness', promote = false): MemberChange => ({
  kind: 'set',
  id,
  address: `memory:${id}`,
  member,
  promote,
})
const remove = (id: string): MemberChange => ({ kind: 'remove', id })
const groupWithLeader = (ids = ['a', 'b', 'c']): RaftGroup => {
  const group = raftGroup(ids)
  group.elect('a')
  group.propose('a', 'one', 'two')
  return group
}

describe('a change of members', () => {
  it('does not promote a learner before it has caught up', () => {
    const group = groupWithLeader()
    group.join('d', ['a', 'b', 'c'])
    group.loses = ({ to, kind }) => to === 'd' && kind === 'append-request'
    group.control('a', { kind: 'change-members', mode: 'auto', changes: [set('d', 'learner', true)] })
    group.run(30)
    expect(votersAt(group, 'a')).toEqual(['a', 'b', 'c'])
    group.loses = () => false
    group.run(10)
    expect(votersAt(group, 'a')).toEqual(['a', 'b', 'c', 'd'])
  })

  it('needs a majority of both halves while it is joint', () => {
    const group = groupWithLeader()
    for (const id of ['d', 'e']) group.join(id, ['a', 'b', 'c'])
    group.isolate('b')
    group.isolate('c')
    group.control('a', { kind: 'change-members', mode: 'joint', changes: [set('d', 'voter'), set('e', 'voter')] })
    const [proposal = 0] = group.propose('a', 'three')
    expect(group.outcomes.get(proposal)).toBeUndefined()
    group.heal()
    group.run(12)
    expect(group.outcomes.get(proposal)).toMatchObject({ kind: 'applied' })
  })

  it('reports the voters that are in only one half while it is joint', () => {
    const group = groupWithLeader()
    group.join('d', ['a', 'b', 'c'])
    const halves = () => {
      const { members } = group.node('a').machine.describe()
      return 'unknown' in members ? [] : members.map(({ id, voter, half }) => [id, voter, half ?? 'both'])
    }
    group.isolate('b')
    group.isolate('c')
    group.control('a', { kind: 'change-members', mode: 'joint', changes: [set('d', 'voter'), remove('c')] })
    expect(halves()).toEqual([
      ['a', true, 'both'],
      ['b', true, 'both'],
      ['c', true, 'outgoing'],
      ['d', true, 'incoming'],
    ])
    group.heal()
    group.run(12)
    expect(halves()).toEqual([
      ['a', true, 'both'],
      ['b', true, 'both'],
      ['d', true, 'both'],
    ])
  })

  it('is completed by the outgoing voter if no other member can win', () => {
    for (const change of [remove('d'), set('d', 'learner')]) {
      const group = groupWithLeader(['a', 'b', 'c', 'd'])
      // Only d receives the change, and the survivors need d as voter or leader.
      group.loses = ({ from, to, kind }) => from === 'a' && to !== 'd' && kind === 'append-request'
      group.control('a', { kind: 'change-members', mode: 'auto', changes: [change] })
      group.node('a').crash()
      group.run(100)
      expect(votersAt(group, group.leader.id)).toEqual(['a', 'b', 'c'])
      expect(['b', 'c']).toContain(group.leader.id)
    }
  })

  it('assumes that a re-added member has an empty log', () => {
    const group = groupWithLeader()
    group.node('c').crash()
    group.control('a', { kind: 'change-members', mode: 'auto', changes: [remove('c')] })
    group.nodes.delete('c')
    group.join('c', ['a', 'b'])
    group.control('a', { kind: 'change-members', mode: 'auto', changes: [set('c', 'learner', true)] })
    group.run(20)
    expect(votersAt(group, 'a')).toEqual(['a', 'b', 'c'])
    expect(group.node('c').state.commands).toEqual(['one', 'two'])
  })

  it('is refused while another is in flight, before a commit in this term, and if no quorum would remain', () => {
    const group = groupWithLeader()
    const change = (changes: MemberChange[], mode: 'auto' | 'single' = 'auto'): unknown =>
      group.outcomes.get(group.control('a', { kind: 'change-members', mode, changes }))
    expect(change([remove('x')])).toMatchObject({ code: 'no-such-member' })
    expect(change([set('b', 'voter')])).toMatchObject({ code: 'nothing-to-do' })
    expect(change([set('d', 'voter'), set('e', 'voter')], 'single')).toMatchObject({ code: 'not-supported' })
    expect(change([set('b', 'witness')])).toMatchObject({ code: 'not-supported' })
    expect(change([remove('a'), remove('b'), remove('c')])).toMatchObject({ code: 'would-lose-quorum' })
    group.isolate('b')
    group.run(25)
    expect(change([remove('c')])).toMatchObject({ code: 'would-lose-quorum' })
    group.isolate('c')
    expect(change([remove('b')])).toBeUndefined()
    expect(change([set('d', 'learner')])).toMatchObject({ code: 'change-in-flight' })
  })
})

describe('a witness', () => {
  const withWitness = (): RaftGroup => {
    const group = raftGroup(['a', 'b', 'w'], {}, 1, ['w'])
    group.elect('a')
    return group
  }

  it('is never ahead of all electable members when its leader leaves the group', () => {
    const group = withWitness()
    group.propose('a', 'one')
    // b gets only the removal, but the witness could get more. The removal commits when the witness responds.
    group.loses = ({ from, to, bytes }) => {
      const message = decodeMessage(bytes)
      return (
        (from === 'w' && message?.kind === 'append-response') ||
        (to === 'b' && message?.kind === 'append-request' && message.entries.some(({ kind }) => kind === 'command'))
      )
    }
    const token = group.control('a', { kind: 'change-members', mode: 'single', changes: [remove('a')] })
    group.propose('a', 'two')
    group.loses = ({ to, kind }) => to === 'b' && kind === 'append-request'
    group.runOnly(['a'], 6)
    expect(group.outcomes.get(token)).toEqual({ kind: 'done' })
    expect(group.node('a').machine.status().isLeader).toBe(false)
    group.loses = () => false
    group.run(60)
    expect(group.leader.id).toBe('b')
  })

  it('follows the log after a snapshot without receiving the state', () => {
    const group = withWitness()
    group.isolate('w')
    for (let i = 0; i < 10; i++) group.propose('a', `command-${i}`)
    group.node('a').snapshot()
    group.heal()
    group.run(30)
    group.propose('a', 'more')
    group.run(3)
    expect(group.node('w').state.commands).toEqual([])
    expect(group.node('w').machine.status()).toMatchObject({ lastIndex: group.node('a').machine.status().lastIndex })
    group.node('w').crash()
    group.node('w').restart()
    group.isolate('b')
    const [token = 0] = group.propose('a', 'still')
    group.run(10)
    expect(group.outcomes.get(token)).toMatchObject({ kind: 'applied' })
  })
})

describe('a group that lost its majority', () => {
  it('recovers from one survivor with forced members, only once', () => {
    const group = groupWithLeader(['a', 'b', 'c', 'd', 'e'])
    for (const id of ['a', 'b', 'c']) group.node(id).crash()
    group.run(50)
    const survivor = group.node('d')
    const { lastIndex } = survivor.machine.status()
    survivor.crash()
    const members = ['d', 'e'].map((id) => ({ id, name: id, address: `memory:${id}`, voter: id === 'd' }))
    survivor.protocol = raftProtocol({ forcedMembers: { members, lastIndex, acceptDataLoss: true } })
    survivor.restart()
    group.run(60)
    expect(group.leader.id).toBe('d')
    expect(votersAt(group, 'd')).toEqual(['d', 'e'])
    group.propose('d', 'on')
    group.run(5)
    expect(group.node('e').state.commands).toEqual(['one', 'two', 'on'])
    const { term } = survivor.machine.status()
    survivor.crash()
    const { protocol } = survivor
    for (const wrong of [
      { lastIndex: lastIndex - 1 },
      { lastIndex: lastIndex + 50 },
      { members: members.map((member) => ({ ...member, voter: true })) },
    ]) {
      survivor.protocol = raftProtocol({ forcedMembers: { members, lastIndex, acceptDataLoss: true, ...wrong } })
      expect(() => {
        survivor.restart()
      }).toThrow(/ends at|only voter/)
    }
    survivor.protocol = protocol
    survivor.restart()
    group.run(60)
    expect(votersAt(group, 'd')).toEqual(['d', 'e'])
    expect(group.leader.machine.status().term).toBeLessThan(term + 10)
  })
  it('does not recover from a witness, which has no data', () => {
    const group = raftGroup(['a', 'b', 'w'], {}, 1, ['w'])
    group.elect('a')
    group.propose('a', 'one')
    group.run(3)
    for (const id of ['a', 'b', 'w']) group.node(id).crash()
    const witness = group.node('w')
    const { lastIndex } = witness.machine.status()
    witness.protocol = raftProtocol({
      forcedMembers: {
        members: [{ id: 'w', name: 'w', address: 'memory:w', voter: true }],
        lastIndex,
        acceptDataLoss: true,
      },
    })
    expect(() => {
      witness.restart()
    }).toThrow(/keeps no data/)
  })
})
