import { describe, expect, it } from 'vitest'
import { present, utf8Decode } from '#core/base'
import { paxosGroup, paxosOf, type PaxosGroup } from '#test/group/paxos'

const FIVE = ['a', 'b', 'c', 'd', 'e']

/** The others are gone for good: `id` goes on with `survivors`. */
function goOn(
  group: PaxosGroup,
  id: string,
  survivors: readonly string[],
  lastIndex = group.node(id).machine.status().lastIndex,
  alpha = 8,
): void {
  const node = group.node(id)
  node.crash(node.disk.unsyncedRecords)
  node.protocol = paxosOf({
    alpha,
    forced: {
      survivors: survivors.map((each) => ({ id: each, address: `memory:${each}` })),
      lastIndex,
      acceptDataLoss: true,
    },
  })
  node.restart()
  node.protocol = paxosOf({ alpha })
}

function put(group: PaxosGroup, id: string, command: string): void {
  const [token = 0] = group.propose(id, command)
  group.run(10)
  expect(group.outcomes.get(token)?.kind).toBe('applied')
}

const votersAt = (group: PaxosGroup, id: string): readonly string[] =>
  group.node(id).machine.inspect.history.newest.configuration.quorum.voters

/**
 * Five members, of which the leader and two more are lost, after each of the two others missed writes that the other
 * one has.
 */
function halfKnown(): { group: PaxosGroup; left: readonly [string, string] } {
  const group = paxosGroup({ ids: FIVE })
  const leader = group.elect()
  const [one, two, ...others] = FIVE.filter((id) => id !== leader) as [string, string, string, string]
  put(group, leader, 'first=1')
  for (const [missing, key] of [
    [one, 'two'],
    [two, 'one'],
  ] as const) {
    const [token = 0] = group.propose(leader, `${key}=1`)
    group.node(leader).flush()
    group.packets = group.packets.filter(({ to }) => to !== missing)
    group.settle()
    expect(group.outcomes.get(token)?.kind).toBe('applied')
  }
  for (const id of [leader, ...others]) group.node(id).crash()
  const held = (id: string) =>
    group
      .node(id)
      .machine.entries(1, 10)
      .flatMap(({ command }) => (command === null ? [] : [utf8Decode(command)]))
  expect([held(one), held(two)]).toEqual([
    ['first=1', 'one=1'],
    ['first=1', 'two=1'],
  ])
  return { group, left: [one, two] }
}

describe('a group that lost its majority for good', () => {
  it('goes on with those who are left, and with all that any of them holds', () => {
    const {
      group,
      left: [one, two],
    } = halfKnown()
    group.run(60)
    expect(group.leaders()).toEqual([])
    goOn(group, one, [one, two])
    group.run(60)
    expect(group.leaders()).toEqual([one])
    for (const id of [one, two]) {
      expect(group.node(id).state.commands).toEqual(['first=1', 'two=1', 'one=1'])
      expect(votersAt(group, id)).toEqual([one, two].sort())
    }
  })

  it('does so once: from then on it is a group like any other', () => {
    const {
      group,
      left: [one, two],
    } = halfKnown()
    goOn(group, one, [one, two])
    group.run(60)
    for (const id of [one, two]) group.node(id).crash()
    for (const id of [one, two]) group.node(id).restart()
    const leader = group.elect()
    put(group, leader, 'x=1')
    group.join('f')
    const token = group.control(leader, {
      kind: 'change-members',
      changes: [{ kind: 'set', id: 'f', address: 'memory:f', member: 'voter', promote: false }],
      mode: 'auto',
    })
    group.run(40)
    expect(group.outcomes.get(token)).toMatchObject({ kind: 'done' })
    group.node(one === leader ? two : one).crash()
    put(group, leader, 'x=2')
    expect(group.node('f').state.valueOf('x')).toBe('2')
  })

  it('does so while a change of members is under way', () => {
    const group = paxosGroup({ ids: FIVE, options: { alpha: 32 } })
    const leader = group.elect()
    put(group, leader, 'x=1')
    group.join('f')
    group.control(leader, {
      kind: 'change-members',
      changes: [{ kind: 'set', id: 'f', address: 'memory:f', member: 'voter', promote: false }],
      mode: 'auto',
    })
    // The change is accepted by all, and nobody hears that it is chosen.
    group.node(leader).flush()
    const accepts = group.packets.splice(0)
    for (const packet of accepts) group.deliver(packet)
    group.node(leader).crash()
    const [one, two, ...others] = FIVE.filter((id) => id !== leader) as [string, string, string, string]
    for (const id of others) group.node(id).crash()
    group.run(20)
    goOn(group, one, [one, two], undefined, 32)
    group.run(80)
    expect(group.leaders()).toEqual([one])
    expect(votersAt(group, two)).toEqual([one, two].sort())
    put(group, one, 'x=2')
  })

  it('takes in who was about to join', () => {
    const {
      group,
      left: [one, two],
    } = halfKnown()
    group.join('f')
    goOn(group, one, [one, two, 'f'])
    group.run(120)
    for (const id of [one, two, 'f']) expect(votersAt(group, id)).toEqual([one, two, 'f'].sort())
    expect(group.node('f').state.valueOf('two')).toBe('1')
  })

  it('asks learners too: what one of them has learned of the lost is kept', () => {
    const group = paxosGroup({ ids: ['a', 'b', 'c'], learners: ['l'] })
    const leader = group.elect()
    const [behind, other] = ['a', 'b', 'c'].filter((id) => id !== leader) as [string, string]
    group.node(behind).crash()
    put(group, leader, 'x=1')
    for (const id of [leader, other]) group.node(id).crash()
    group.node(behind).restart()
    goOn(group, behind, [behind, 'l'])
    group.run(80)
    expect(group.leaders()).toEqual([behind])
    for (const id of [behind, 'l']) expect(group.node(id).state.commands).toEqual(['x=1'])
    expect(votersAt(group, 'l')).toEqual([behind])
  })

  it('refuses a log that holds less than the operator saw, and who is no member', () => {
    const {
      group,
      left: [one, two],
    } = halfKnown()
    const { lastIndex } = group.node(one).machine.status()
    expect(() => {
      goOn(group, one, [one, two], lastIndex + 1)
    }).toThrow(/ends at/)
    expect(() => {
      goOn(group, two, [one])
    }).toThrow(/Only a member/)
    expect(present(group.nodes.get(one), 'it is known').isUp).toBe(false)
  })
})
