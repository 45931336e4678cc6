/** Tests of a leader that was preempted and does not know it yet. */
import { describe, expect, it } from 'vitest'
import { paxosGroup, type PaxosGroup } from '#test/group/paxos'

const FIVE = ['a', 'b', 'c', 'd', 'e']

/**
 * The old leader's last value reached only one follower. While it was paused, the others elected a new leader, whose
 * value was chosen in the same slot. The old leader can then reach every member except the new leader.
 */
function groupWithStaleLeader(snapshots: boolean): {
  group: PaxosGroup
  old: string
  loyal: string
  rest: readonly string[]
  lost: number
} {
  const group = paxosGroup({ ids: FIVE, limits: { trailingEntriesMax: 0 } })
  const old = group.elect()
  const [loyal, ...rest] = FIVE.filter((id) => id !== old) as [string, string, string, string]
  group.partition([old, loyal], rest)
  const [lost = 0] = group.propose(old, 'x=lost')
  group.settle()
  for (let i = 0; i < 100 && group.leaders().every((id) => id === old); i++) {
    for (const id of rest) group.node(id).tick()
    group.settle()
  }
  const next = group.leaders().find((id) => id !== old) as string
  group.propose(next, 'x=kept')
  for (let i = 0; i < 3; i++) {
    for (const id of rest) group.node(id).tick()
    group.settle()
  }
  if (snapshots) for (const id of rest) group.node(id).snapshot()
  group.settle()
  group.heal()
  group.cutLink(next, old)
  group.cutLink(next, loyal)
  return { group, old, loyal, rest, lost }
}

describe('a leader that was deposed without noticing', () => {
  it.each([
    ['from the log', false],
    ['by a snapshot', true],
  ])('and learns a later choice %s does not announce its own value as chosen', (_, snapshots) => {
    const { group, old, loyal, rest, lost } = groupWithStaleLeader(snapshots)
    for (let i = 0; i < 4; i++) {
      for (const id of rest) group.node(id).tick()
      group.settle()
      group.node(old).tick()
      group.settle()
      for (const { state } of group.all) expect(state.valueOf('x')).not.toBe('lost')
    }
    expect(group.node(old).state.valueOf('x')).toBe('kept')
    expect(group.outcomes.get(lost)?.kind).not.toBe('applied')
    group.heal()
    group.run(60)
    expect(group.node(loyal).state.valueOf('x')).toBe('kept')
  })
})
