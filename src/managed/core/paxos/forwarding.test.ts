import { describe, expect, it } from 'vitest'
import { TAKEN_MAX, TakenNumbers } from './forwards'
import { ABC, led, paxosGroup, type PaxosGroup } from '#test/group/paxos'

function forwarding(): { group: PaxosGroup; leader: string; other: string } {
  const { group, leader } = led({ options: { forwarding: true } })
  group.run(4)
  return { group, leader, other: ABC.find((id) => id !== leader) as string }
}

describe('a proposal at a member that does not lead', () => {
  it('is settled there when that member applies it', () => {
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

  it('is taken once, though its frame comes twice', () => {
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

  it('is refused where the leader has stepped down, and never taken afterwards', () => {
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

  it('is unknown where nothing is heard of it', () => {
    const { group, other } = forwarding()
    const [token] = group.propose(other, 'x=1')
    group.node(other).flush()
    group.packets = []
    group.run(50)
    expect(group.outcomes.get(token as number)).toEqual({ kind: 'unknown', why: 'timed-out' })
  })

  it('is refused at once where no leader is known', () => {
    const group = paxosGroup({ ids: ABC, options: { forwarding: true } })
    const [token] = group.propose('a', 'x=1')
    group.settle()
    expect(group.outcomes.get(token as number)).toEqual({ kind: 'not-leader', leaderId: null })
  })
})

it('a leader remembers only so many of the numbers that it took, and takes none twice', () => {
  const taken = new TakenNumbers()
  for (let number = 1; number <= TAKEN_MAX + 2; number++) expect(taken.add(number)).toBe(true)
  for (const number of [1, 2, 3, TAKEN_MAX, TAKEN_MAX + 2]) expect(taken.add(number)).toBe(false)
  expect(taken.add(TAKEN_MAX + 3)).toBe(true)
})
