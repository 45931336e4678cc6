import { describe, expect, it } from 'vitest'
import type { MemberChange } from '../machine'
import { decodeMessage, encodeMessage } from './message-codec'
import { ABC, groupWithLeader, paxosGroup, type PaxosGroup } from '#test/group/paxos'

const set = (id: string, member: 'voter' | 'learner' | 'witness' = 'voter', promote = false): MemberChange => ({
  kind: 'set',
  id,
  address: `memory:${id}`,
  member,
  promote,
})
const remove = (id: string): MemberChange => ({ kind: 'remove', id })

function changeMembers(group: PaxosGroup, at: string, ...changes: MemberChange[]): unknown {
  const token = group.control(at, { kind: 'change-members', changes, mode: 'auto' })
  group.run(20)
  return group.outcomes.get(token)
}

const votersAt = (group: PaxosGroup, id: string): string[] => {
  const { history } = group.node(id).machine.inspect
  return [...history.at(group.node(id).machine.status().committedIndex + 1).quorum.voters]
}

describe('a change of members', () => {
  it('takes effect alpha slots after it is chosen, padded with no-ops', () => {
    const { group, leader } = groupWithLeader({ options: { alpha: 5 } })
    group.join('d')
    expect(changeMembers(group, leader, set('d'))).toEqual({ kind: 'done' })
    const { machine } = group.node(leader)
    expect(machine.entries(1, 100).map(({ kind }) => kind)).toEqual(['members', 'no-op', 'no-op', 'no-op', 'no-op'])
    expect(machine.inspect.history.newest.from).toBe(6)
    for (const id of [...ABC, 'd']) expect(votersAt(group, id)).toEqual(['a', 'b', 'c', 'd'])
  })

  it('gives a new member all that was chosen before it came', () => {
    const { group, leader } = groupWithLeader()
    for (let i = 0; i < 30; i++) {
      group.propose(leader, `x=${i}`)
      group.run(1)
    }
    group.join('d')
    changeMembers(group, leader, set('d', 'learner'))
    expect(group.node('d').state.valueOf('x')).toBe('29')
    expect(group.node('d').machine.status().role).toBe('learner')
  })

  it('may replace all members at once', () => {
    const { group, leader } = groupWithLeader()
    group.propose(leader, 'x=1')
    for (const id of ['d', 'e', 'f']) group.join(id)
    changeMembers(group, leader, set('d'), set('e'), set('f'), ...ABC.map(remove))
    group.run(80)
    const next = group.leaders()[0] as string
    expect(['d', 'e', 'f']).toContain(next)
    for (const id of ABC) group.node(id).crash()
    const [token] = group.propose(next, 'x=2')
    group.run(20)
    expect(group.outcomes.get(token as number)?.kind).toBe('applied')
    expect(group.node(next).state.valueOf('x')).toBe('2')
  })

  it('notifies a removed member, and a removed leader hands over', () => {
    const { group, leader } = groupWithLeader()
    expect(changeMembers(group, leader, remove(leader))).toEqual({ kind: 'done' })
    expect(group.node(leader).events.some(({ kind }) => kind === 'removed')).toBe(true)
    group.run(40)
    expect(group.leaders()).toHaveLength(1)
    expect(group.leaders()).not.toContain(leader)
    const rounds = group.node(group.leaders()[0] as string).machine.inspect.promised
    group.run(100)
    expect(group.node(group.leaders()[0] as string).machine.inspect.promised).toBe(rounds)
  })

  it('promotes a learner automatically once it has caught up', () => {
    const { group, leader } = groupWithLeader()
    for (let i = 0; i < 30; i++) group.propose(leader, `x=${i}`)
    group.join('d')
    changeMembers(group, leader, set('d', 'learner', true))
    group.run(30)
    expect(votersAt(group, leader)).toEqual(['a', 'b', 'c', 'd'])
    expect(group.node('d').machine.status().role).toBe('follower')
  })

  it('completes under the next leader if the first one crashes', () => {
    const { group, leader } = groupWithLeader()
    group.join('d')
    const token = group.control(leader, { kind: 'change-members', changes: [set('d')], mode: 'auto' })
    const node = group.node(leader)
    node.flush()
    group.deliverAll()
    for (const id of ABC) {
      group.node(id).flush()
      group.node(id).sync()
    }
    group.packets = []
    node.crash()
    group.run(80)
    const next = group.leaders()[0] as string
    expect(group.outcomes.get(token)).toMatchObject({ kind: 'unknown' })
    expect(votersAt(group, next)).toEqual(['a', 'b', 'c', 'd'])
  })

  it.each(
    [
      ['a', 'b'],
      ['a', 'b', 'c', 'd', 'e'],
    ].flatMap(
      (ids) =>
        [
          [ids, 'the leader'],
          [ids, 'another'],
        ] as const,
    ),
  )('of %j leaves only %s, which restarts without the removed members', (ids, who) => {
    const group = paxosGroup({ ids, options: { alpha: 64 } })
    const leader = group.elect()
    group.propose(leader, 'x=1')
    group.run(20)
    const remaining = who === 'the leader' ? leader : (ids.find((id) => id !== leader) as string)
    const removed = ids.filter((id) => id !== remaining)
    const token = group.control(leader, {
      kind: 'change-members',
      changes: removed.map((id) => ({ kind: 'remove' as const, id })),
      mode: 'auto',
    })
    for (let i = 0; i < 100 && !group.outcomes.has(token); i++) group.run(1)
    expect(group.outcomes.get(token)).toMatchObject({ kind: 'done' })
    for (const id of removed) group.node(id).crash()
    group.node(remaining).crash()
    group.node(remaining).restart()
    group.run(100)
    expect(group.leaders()).toEqual([remaining])
  })

  it('proposes nothing in slots that a new voter reports as chosen', () => {
    const { group, leader } = groupWithLeader({ options: { alpha: 4 } })
    group.join('d')
    const send = group.send.bind(group)
    group.send = (packet) => {
      const message = decodeMessage(packet.bytes)
      const isReport = message?.kind === 'promise' && packet.from === 'd'
      send(isReport ? { ...packet, bytes: encodeMessage({ ...message, chosen: 20, entries: [] }) } : packet)
    }
    group.control(leader, { kind: 'change-members', changes: [set('d')], mode: 'auto' })
    group.run(1)
    const { lastIndex } = group.node(leader).machine.status()
    const [token] = group.propose(leader, 'x=1')
    group.run(5)
    expect(group.outcomes.get(token as number)).toBeUndefined()
    expect(group.node(leader).machine.status().lastIndex).toBe(lastIndex)
  })

  it('is refused with a specific reason', () => {
    const {
      group,
      leader,
      others: [other],
    } = groupWithLeader()
    expect(changeMembers(group, other, set('d'))).toEqual({ kind: 'not-leader', leaderId: leader })
    expect(changeMembers(group, leader, remove('z'))).toMatchObject({ code: 'no-such-member' })
    expect(changeMembers(group, leader, set('a'))).toMatchObject({ code: 'nothing-to-do' })
    expect(changeMembers(group, leader, set('d', 'witness'))).toMatchObject({ code: 'not-supported' })
    expect(changeMembers(group, leader, ...ABC.map(remove))).toMatchObject({ code: 'would-lose-quorum' })
    group.control(leader, { kind: 'change-members', changes: [set('d', 'learner')], mode: 'auto' })
    expect(changeMembers(group, leader, set('e'))).toMatchObject({ code: 'change-in-flight' })
    group.node(other).crash()
    group.run(15)
    const third = ABC.find((id) => id !== leader && id !== other) as string
    expect(changeMembers(group, leader, remove(third))).toMatchObject({ code: 'would-lose-quorum' })
  })

  it('never reuses an ordinal, so that ballots stay unique', () => {
    const group = paxosGroup({ ids: ABC })
    let leader = group.elect()
    const out = ABC.find((id) => id !== leader) as string
    changeMembers(group, leader, remove(out))
    group.run(20)
    leader = group.elect()
    changeMembers(group, leader, set(out))
    group.run(20)
    const { members } = group.node(leader).machine.inspect.history.newest.configuration
    expect(members.find(({ id }) => id === out)?.ordinal).toBe(3)
  })

  it('survives in snapshots, even before it takes effect', () => {
    const { group, leader } = groupWithLeader({ options: { alpha: 6 } })
    group.join('d')
    group.control(leader, { kind: 'change-members', changes: [set('d', 'learner')], mode: 'auto' })
    const node = group.node(leader)
    for (let i = 0; i < 20 && node.machine.status().appliedIndex < 1; i++) {
      for (const id of ABC) group.node(id).flush()
      group.deliverAll()
      for (const id of ABC) group.node(id).sync(1)
    }
    node.snapshot()
    group.settle()
    node.crash()
    node.restart()
    expect(node.machine.members.map(({ id }) => id)).toEqual(['a', 'b', 'c', 'd'])
  })
})

describe('a handover', () => {
  it('goes to the given target without waiting for an election timeout', () => {
    const {
      group,
      leader,
      others: [to],
    } = groupWithLeader()
    const token = group.control(leader, { kind: 'transfer-leadership', to })
    group.run(2)
    expect(group.leaders()).toEqual([to])
    expect(group.outcomes.get(token)).toEqual({ kind: 'done' })
  })

  it('times out if the target is down, and the leader resumes', () => {
    const {
      group,
      leader,
      others: [to],
    } = groupWithLeader()
    group.node(to).crash()
    const token = group.control(leader, { kind: 'transfer-leadership', to })
    const [busy] = group.propose(leader, 'x=1')
    group.run(30)
    expect(group.outcomes.get(busy as number)).toEqual({ kind: 'busy' })
    expect(group.outcomes.get(token)).toEqual({ kind: 'unknown', why: 'timed-out' })
    const [later] = group.propose(leader, 'x=2')
    group.run(5)
    expect(group.outcomes.get(later as number)?.kind).toBe('applied')
  })

  it('is refused for a target that cannot lead', () => {
    const { group, leader } = groupWithLeader({ learners: ['l'] })
    group.run(10)
    const transferTo = (to: string): unknown => {
      const token = group.control(leader, { kind: 'transfer-leadership', to })
      group.settle()
      return group.outcomes.get(token)
    }
    expect(transferTo('z')).toMatchObject({ code: 'no-such-member' })
    expect(transferTo('l')).toMatchObject({ code: 'not-a-voter' })
    expect(transferTo(leader)).toMatchObject({ kind: 'done' })
  })
})
