import { describe, expect, it } from 'vitest'
import { present, utf8Decode } from '#core/base'
import { paxosGroup, paxosOf, type PaxosGroup } from '#test/group/paxos'

const FIVE = ['a', 'b', 'c', 'd', 'e']

/** Restarts `id` with a forced recovery among `survivors`. */
function forceStart(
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

/** Five members, of which the leader and two others are lost. Each survivor has a write that the other missed. */
function groupAfterQuorumLoss(): { group: PaxosGroup; left: readonly [string, string] } {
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
  const commandsAt = (id: string) =>
    group
      .node(id)
      .machine.entries(1, 10)
      .flatMap(({ command }) => (command === null ? [] : [utf8Decode(command)]))
  expect([commandsAt(one), commandsAt(two)]).toEqual([
    ['first=1', 'one=1'],
    ['first=1', 'two=1'],
  ])
  return { group, left: [one, two] }
}

describe('a group that permanently lost its majority', () => {
  it('recovers with the survivors, and with every value that any of them holds', () => {
    const {
      group,
      left: [one, two],
    } = groupAfterQuorumLoss()
    group.run(60)
    expect(group.leaders()).toEqual([])
    forceStart(group, one, [one, two])
    group.run(60)
    expect(group.leaders()).toEqual([one])
    for (const id of [one, two]) {
      expect(group.node(id).state.commands).toEqual(['first=1', 'two=1', 'one=1'])
      expect(votersAt(group, id)).toEqual([one, two].sort())
    }
  })

  it('behaves normally after the recovery', () => {
    const {
      group,
      left: [one, two],
    } = groupAfterQuorumLoss()
    forceStart(group, one, [one, two])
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

  it('recovers while a membership change is in flight', () => {
    const group = paxosGroup({ ids: FIVE, options: { alpha: 32 } })
    const leader = group.elect()
    put(group, leader, 'x=1')
    group.join('f')
    group.control(leader, {
      kind: 'change-members',
      changes: [{ kind: 'set', id: 'f', address: 'memory:f', member: 'voter', promote: false }],
      mode: 'auto',
    })
    // All members accept the change, but none learns that it is chosen.
    group.node(leader).flush()
    const accepts = group.packets.splice(0)
    for (const packet of accepts) group.deliver(packet)
    group.node(leader).crash()
    const [one, two, ...others] = FIVE.filter((id) => id !== leader) as [string, string, string, string]
    for (const id of others) group.node(id).crash()
    group.run(20)
    forceStart(group, one, [one, two], undefined, 32)
    group.run(80)
    expect(group.leaders()).toEqual([one])
    expect(votersAt(group, two)).toEqual([one, two].sort())
    put(group, one, 'x=2')
  })

  it('admits a node that was about to join', () => {
    const {
      group,
      left: [one, two],
    } = groupAfterQuorumLoss()
    group.join('f')
    forceStart(group, one, [one, two, 'f'])
    group.run(120)
    for (const id of [one, two, 'f']) expect(votersAt(group, id)).toEqual([one, two, 'f'].sort())
    expect(group.node('f').state.valueOf('two')).toBe('1')
  })

  it('retains values that only a learner has', () => {
    const group = paxosGroup({ ids: ['a', 'b', 'c'], learners: ['l'] })
    const leader = group.elect()
    const [behind, other] = ['a', 'b', 'c'].filter((id) => id !== leader) as [string, string]
    group.node(behind).crash()
    put(group, leader, 'x=1')
    for (const id of [leader, other]) group.node(id).crash()
    group.node(behind).restart()
    forceStart(group, behind, [behind, 'l'])
    group.run(80)
    expect(group.leaders()).toEqual([behind])
    for (const id of [behind, 'l']) expect(group.node(id).state.commands).toEqual(['x=1'])
    expect(votersAt(group, 'l')).toEqual([behind])
  })

  it('refuses a log shorter than the operator saw, and a node that is not a member', () => {
    const {
      group,
      left: [one, two],
    } = groupAfterQuorumLoss()
    const { lastIndex } = group.node(one).machine.status()
    expect(() => {
      forceStart(group, one, [one, two], lastIndex + 1)
    }).toThrow(/ends at/)
    expect(() => {
      forceStart(group, two, [one])
    }).toThrow(/Only a member/)
    expect(present(group.nodes.get(one), 'it is known').isUp).toBe(false)
  })
})
