import { describe, expect, it } from 'vitest'
import { REMEMBERED_MAX, DuplicateFilter } from './forwards'
import { ABC, groupWithLeader, paxosGroup, type PaxosGroup } from '#test/group/paxos'

function forwarding(): { group: PaxosGroup; leader: string; other: string } {
  const { group, leader } = groupWithLeader({ options: { forwarding: true } })
  group.run(4)
  return { group, leader, other: ABC.find((id) => id !== leader) as string }
}

describe('a proposal at a follower', () => {
  it('completes when that follower applies it', () => {
    const { group, other } = forwarding()
    const tokens = group.propose(other, 'x=1', 'x=2')
    group.run(5)
    expect(tokens.map((token) => group.outcomes.get(token))).toMatchObject([
      { kind: 'applied', reply: '0' },
      { kind: 'applied', reply: '1' },
    ])
    expect(
      group
        .node(other)
        .machine.entries(1, 3)
        .map(({ kind }) => kind),
    ).toEqual(['command', 'command'])
  })

  it('is proposed once even if its message is duplicated', () => {
    const { group, leader, other } = forwarding()
    group.propose(other, 'x=1')
    group.node(other).flush()
    const frames = group.packets.filter(({ kind }) => kind === 'forward')
    expect(frames).toHaveLength(1)
    group.packets.push(...frames, ...frames)
    group.run(5)
    expect(group.node(leader).state.commands.length).toBe(1)
    group.packets.push(...frames)
    group.run(5)
    expect(group.node(leader).state.commands.length).toBe(1)
  })

  it('is refused if the leader has stepped down, and never proposed later', () => {
    const { group, leader, other } = forwarding()
    const [token] = group.propose(other, 'x=1')
    group.node(other).flush()
    const frames = group.packets.filter(({ kind }) => kind === 'forward')
    group.packets = group.packets.filter(({ kind }) => kind !== 'forward')
    group.control(leader, { kind: 'transfer-leadership', to: null })
    group.run(3)
    expect(group.leaders()).not.toContain(leader)
    group.packets.push(...frames)
    group.settle()
    expect(group.outcomes.get(token as number)).toMatchObject({ kind: 'not-leader' })
    group.run(30)
    expect(group.node(other).state.commands.length).toBe(0)
  })

  it('has an unknown outcome if its message is lost', () => {
    const { group, other } = forwarding()
    const [token] = group.propose(other, 'x=1')
    group.node(other).flush()
    group.packets = []
    group.run(50)
    expect(group.outcomes.get(token as number)).toEqual({ kind: 'unknown', why: 'timed-out' })
  })

  it('is refused immediately if no leader is known', () => {
    const group = paxosGroup({ ids: ABC, options: { forwarding: true } })
    const [token] = group.propose('a', 'x=1')
    group.settle()
    expect(group.outcomes.get(token as number)).toEqual({ kind: 'not-leader', leaderId: null })
  })
})

it('the duplicate filter is bounded, yet admits no sequence number twice', () => {
  const filter = new DuplicateFilter()
  for (let number = 1; number <= REMEMBERED_MAX + 2; number++) expect(filter.add(number)).toBe(true)
  for (const number of [1, 2, 3, REMEMBERED_MAX, REMEMBERED_MAX + 2]) expect(filter.add(number)).toBe(false)
  expect(filter.add(REMEMBERED_MAX + 3)).toBe(true)
})
