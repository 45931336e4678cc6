import { describe, expect, it } from 'vitest'
import { roundOf } from './ballot'
import { paxosGroup, type PaxosGroup } from '#test/group/paxos'

const FIVE = ['a', 'b', 'c', 'd', 'e']
const roundsOf = (group: PaxosGroup): number =>
  Math.max(...[...group.nodes.values()].map(({ machine }) => roundOf(machine.inspect.promised)))

describe('an idle group', () => {
  it('elects one leader and keeps it', () => {
    const group = paxosGroup({ ids: FIVE })
    const leader = group.elect()
    const rounds = roundsOf(group)
    group.run(200)
    expect(group.leaders()).toEqual([leader])
    expect(roundsOf(group)).toBe(rounds)
    for (const { machine } of group.nodes.values()) expect(machine.status().leaderId).toBe(leader)
  })

  it('of one member needs no one else', () => {
    const group = paxosGroup({ ids: ['a'] })
    expect(group.elect()).toBe('a')
    const [token] = group.propose('a', 'x=1')
    group.run(1)
    expect(group.outcomes.get(token as number)).toMatchObject({ kind: 'applied', reply: '0' })
  })

  it('replaces a crashed leader', () => {
    const group = paxosGroup({ ids: FIVE })
    const first = group.elect()
    group.node(first).crash()
    group.run(1)
    const second = group.elect()
    expect(second).not.toBe(first)
    group.node(first).restart()
    group.run(40)
    expect(group.leaders()).toEqual([second])
  })
})

/** The three cases in which elections by terms and heartbeats alone get stuck (OmniPaxos, section 2). */
describe('under partial connectivity', () => {
  it('a leader that lost its quorum gives way to the one member that has one (quorum loss)', () => {
    const group = paxosGroup({ ids: FIVE })
    const first = group.elect()
    const hub = FIVE.find((id) => id !== first) as string
    for (const one of FIVE)
      for (const other of FIVE) if (one < other && one !== hub && other !== hub) group.cutLink(one, other)
    group.run(80)
    expect(group.leaders()).toEqual([hub])
    const [token] = group.propose(hub, 'x=1')
    group.run(5)
    expect(group.outcomes.get(token as number)?.kind).toBe('applied')
  })

  it('a member that lacks what was chosen can lead once it has learned it (constrained election)', () => {
    const group = paxosGroup({ ids: FIVE })
    const first = group.elect()
    const hub = FIVE.find((id) => id !== first) as string
    group.partition(
      [hub],
      FIVE.filter((id) => id !== hub),
    )
    group.propose(first, 'x=1', 'x=2')
    group.run(5)
    group.heal()
    for (const one of FIVE)
      for (const other of FIVE) if (one < other && one !== hub && other !== hub) group.cutLink(one, other)
    group.cutLink(first, hub)
    group.run(120)
    expect(group.leaders()).toContain(hub)
    expect(group.node(hub).state.valueOf('x')).toBe('2')
  })

  it('two disconnected members do not depose each other forever (chained)', () => {
    const group = paxosGroup({ ids: ['a', 'b', 'c'] })
    const first = group.elect()
    const [middle, end] = ['a', 'b', 'c'].filter((id) => id !== first) as [string, string]
    group.cutLink(first, end)
    group.run(60)
    const rounds = roundsOf(group)
    group.run(200)
    expect(roundsOf(group)).toBe(rounds)
    const leaders = group.leaders()
    expect(leaders).toHaveLength(1)
    const [token] = group.propose(leaders[0] as string, 'x=1')
    group.run(30)
    expect(group.outcomes.get(token as number)?.kind).toBe('applied')
    // A member that cannot reach the leader learns from one that can.
    for (const id of [first, middle, end]) expect(group.node(id).state.valueOf('x')).toBe('1')
  })

  it('a member that was cut off does not disturb a healthy leader when it comes back', () => {
    const group = paxosGroup({ ids: ['a', 'b', 'c'] })
    const leader = group.elect()
    const other = ['a', 'b', 'c'].find((id) => id !== leader) as string
    const rounds = roundsOf(group)
    group.partition(
      [other],
      ['a', 'b', 'c'].filter((id) => id !== other),
    )
    group.run(200)
    group.heal()
    group.run(60)
    expect(group.leaders()).toEqual([leader])
    expect(roundsOf(group)).toBe(rounds)
  })

  it('a leader in a minority steps down', () => {
    const group = paxosGroup({ ids: FIVE })
    const first = group.elect()
    const other = FIVE.find((id) => id !== first) as string
    group.partition(
      [first, other],
      FIVE.filter((id) => id !== first && id !== other),
    )
    group.run(15)
    expect(group.node(first).machine.status().isLeader).toBe(false)
    group.run(60)
    expect(group.leaders()).toHaveLength(1)
    expect(group.leaders()).not.toContain(first)
  })
})
