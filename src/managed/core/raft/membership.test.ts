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
const led = (ids = ['a', 'b', 'c']): RaftGroup => {
  const group = raftGroup(ids)
  group.elect('a')
  group.propose('a', 'one', 'two')
  return group
}

describe('a change of members', () => {
  it('does not promote a learner before it has caught up', () => {
    const group = led()
    group.join('d', ['a', 'b', 'c'])
    group.loses = ({ to, kind }) => to === 'd' && kind === 'append-request'
    group.control('a', { kind: 'change-members', mode: 'auto', changes: [set('d', 'learner', true)] })
    group.run(30)
    expect(votersAt(group, 'a')).toEqual(['a', 'b', 'c'])
    group.loses = () => false
    group.run(10)
    expect(votersAt(group, 'a')).toEqual(['a', 'b', 'c', 'd'])
  })

  it('counts in both halves while it is joint', () => {
    const group = led()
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

  it('says of each voter whether it votes in one half only, while it is joint', () => {
    const group = led()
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

  it('is carried through by the one who is to be out by it, where no one else could win', () => {
    for (const change of [remove('d'), set('d', 'learner')]) {
      const group = led(['a', 'b', 'c', 'd'])
      // d alone hears of it, and the three that are left need its vote or its lead.
      group.loses = ({ from, to, kind }) => from === 'a' && to !== 'd' && kind === 'append-request'
      group.control('a', { kind: 'change-members', mode: 'auto', changes: [change] })
      group.node('a').crash()
      group.run(100)
      expect(votersAt(group, group.leader.id)).toEqual(['a', 'b', 'c'])
      expect(['b', 'c']).toContain(group.leader.id)
    }
  })

  it('takes one that was removed and comes back for one that holds nothing', () => {
    const group = led()
    group.node('c').crash()
    group.control('a', { kind: 'change-members', mode: 'auto', changes: [remove('c')] })
    group.nodes.delete('c')
    group.join('c', ['a', 'b'])
    group.control('a', { kind: 'change-members', mode: 'auto', changes: [set('c', 'learner', true)] })
    group.run(20)
    expect(votersAt(group, 'a')).toEqual(['a', 'b', 'c'])
    expect(group.node('c').state.commands).toEqual(['one', 'two'])
  })

  it('is refused while another is under way, before a commit of this term, and where no quorum would be left', () => {
    const group = led()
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

  it('is never left with more than those who can lead when its leader leaves the group', () => {
    const group = withWitness()
    group.propose('a', 'one')
    // The witness gets the removal and more; b has the removal only, and its going is known when the witness answers.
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

  it('follows the log behind a snapshot without getting the state', () => {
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
  it('goes on from one survivor that was told so, once', () => {
    const group = led(['a', 'b', 'c', 'd', 'e'])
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
  it('does not go on from a witness, which has the places of commands and not what they did', () => {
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
