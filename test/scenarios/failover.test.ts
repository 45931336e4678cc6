/** What members make of a hint that their leader is gone. An election timeout is at least 10 ticks. */
import { describe, expect, test } from 'vitest'
import { paxosGroup } from '../group/paxos'
import { raftGroup } from '../group/raft'
import { Scenario } from './ordered/scenario'

type Reads = 'index' | 'lease'
type AnyGroup = ReturnType<typeof raftGroup> | ReturnType<typeof paxosGroup>

function hint(group: AnyGroup | Scenario['group'], goneId: string, ...to: string[]): void {
  for (const id of to) group.node(id).driver.gone(goneId)
}

function led(group: AnyGroup) {
  const leader = group.elect()
  group.run(5)
  const [first = '', second = ''] = ['a', 'b', 'c'].filter((id) => id !== leader)
  return { group, leader, first, second, term: group.leader.machine.status().term }
}

describe.each([
  ['Raft', (reads: Reads) => raftGroup(['a', 'b', 'c'], { reads })],
  ['Multi-Paxos', (reads: Reads) => paxosGroup({ ids: ['a', 'b', 'c'], options: reads === 'lease' ? { reads } : {} })],
])('%s', (_name, groupOf) => {
  test('the first of the others leads with the next tick', () => {
    const { group, leader, first, second } = led(groupOf('index'))
    group.node(leader).crash()
    hint(group, leader, first, second)
    group.settle()
    group.run(1)
    expect(group.leaders()).toEqual([first])
  })

  test('a hint that only one member gets changes nothing', () => {
    const { group, leader, first, term } = led(groupOf('index'))
    for (let i = 0; i < 30; i++) {
      hint(group, leader, first)
      group.run()
    }
    group.run(5)
    for (const { machine } of group.all) expect(machine.status()).toMatchObject({ leaderId: leader, term })
  })

  test('with leases the timeout stays, and nobody rests', () => {
    const { group, leader, first, second } = led(groupOf('lease'))
    group.node(leader).crash()
    hint(group, leader, first, second)
    group.run(6)
    expect([group.leaders(), group.node(first).machine.mayQuiesce]).toEqual([[], false])
  })
})

test('Raft: the only member that can win asks too early, and gets a second turn', () => {
  const { group, leader, first, second } = led(raftGroup(['a', 'b', 'c']))
  group.cutLink(leader, second)
  group.propose(leader, 'one')
  group.node(leader).crash()
  hint(group, leader, first)
  group.run(1)
  hint(group, leader, second)
  group.run(4)
  expect(group.leaders()).toEqual([first])
})

test('Raft: two members that ask at the same moment do not split the vote', () => {
  const { group, leader, first, second, term } = led(raftGroup(['a', 'b', 'c']))
  group.node(leader).crash()
  hint(group, leader, first, second)
  for (const id of [second, second, second, first]) group.node(id).driver.tick()
  group.settle()
  expect(group.node(first).machine.status()).toMatchObject({ isLeader: true, term: term + 1 })
})

test.each(['primary-backup', 'chain'] as const)(
  '%s: the first member is left out with the next tick, and joins again if it lives',
  (name) => {
    const story = new Scenario(name)
    story.isolate('n1')
    hint(story.group, 'n1', 'n2', 'n3')
    story.run(1)
    expect([story.order, story.write('n2', 'one')]).toEqual(['n2 n3', 'applied'])
    story.heal()
    story.run(40)
    expect(story.order).toBe('n2 n3 n1')
  },
)
