import { describe, expect, it } from 'vitest'
import { decodeMessage } from './message-codec'
import { ballotOf, roundOf } from './ballot'
import type { Packet } from '#test/group/group'
import { ABC, groupWithLeader, paxosGroup } from '#test/group/paxos'

describe('a leader', () => {
  it('runs phase 1 once, and phase 2 for every slot after it', () => {
    const group = paxosGroup({ ids: ABC })
    const { sent } = group
    const leader = group.elect()
    const prepares = sent.filter(({ kind }) => kind === 'prepare').length
    for (let i = 0; i < 20; i++) {
      group.propose(leader, `x=${i}`)
      group.run(1)
    }
    expect(sent.filter(({ kind }) => kind === 'prepare')).toHaveLength(prepares)
    expect(group.node(leader).state.valueOf('x')).toBe('19')
  })

  it('puts the commands of one turn into consecutive slots and one message', () => {
    const group = paxosGroup({ ids: ABC })
    const { sent } = group
    const leader = group.elect()
    sent.length = 0
    const tokens = group.propose(leader, 'x=1', 'x=2', 'x=3')
    group.node(leader).flush()
    const accepts = sent.filter(({ kind }) => kind === 'accept').map(({ bytes }) => decodeMessage(bytes))
    expect(accepts).toHaveLength(2)
    for (const accept of accepts)
      expect(accept?.kind === 'accept' && accept.entries.map(({ slot }) => slot)).toEqual([1, 2, 3])
    group.settle()
    expect(tokens.map((token) => group.outcomes.get(token))).toMatchObject([
      { reply: '0' },
      { reply: '1' },
      { reply: '2' },
    ])
  })

  it('proposes at most alpha slots beyond the chosen index, and queues the rest', () => {
    const { group, leader } = groupWithLeader({ options: { alpha: 4 } })
    group.partition(
      [leader],
      ABC.filter((id) => id !== leader),
    )
    const tokens = group.propose(leader, ...Array.from({ length: 10 }, (_, i) => `x=${i}`))
    group.settle()
    expect(group.node(leader).machine.status().lastIndex).toBe(4)
    group.heal()
    group.run(20)
    expect(tokens.map((token) => group.outcomes.get(token)?.kind)).toEqual(tokens.map(() => 'applied'))
  })

  it('retransmits lost accepts', () => {
    const { group, leader } = groupWithLeader()
    const tokens = group.propose(leader, 'x=1', 'x=2')
    group.node(leader).flush()
    group.packets = []
    group.run(10)
    expect(tokens.map((token) => group.outcomes.get(token)?.kind)).toEqual(['applied', 'applied'])
  })

  it('refuses proposals over its byte limit, and followers redirect to it', () => {
    const {
      group,
      leader,
      others: [other],
    } = groupWithLeader({ limits: { uncommittedBytesMax: 100 } })
    const [first, second] = group.propose(leader, `x=${'1'.repeat(90)}`, 'x=2')
    const [third] = group.propose(other, 'x=3')
    group.run(5)
    expect(group.outcomes.get(first as number)?.kind).toBe('applied')
    expect(group.outcomes.get(second as number)).toEqual({ kind: 'busy' })
    expect(group.outcomes.get(third as number)).toEqual({ kind: 'not-leader', leaderId: leader })
  })

  it.each([{ forwarding: false }, { forwarding: true }])(
    'admits commands regardless of size (forwarding: $forwarding)',
    ({ forwarding }) => {
      const { group, leader } = groupWithLeader({ options: { forwarding }, limits: { uncommittedBytesMax: 100 } })
      group.run(4)
      const target = forwarding ? (ABC.find((id) => id !== leader) as string) : leader
      const tokens = group.propose(target, 'x=1', `x=${'2'.repeat(200)}`, 'x=3')
      group.run(5)
      expect(tokens.map((token) => group.outcomes.get(token))).toMatchObject([
        { kind: 'applied' },
        { kind: 'applied' },
        { kind: 'busy' },
      ])
    },
  )
})

describe('a new leader', () => {
  /** The leader's accepts for slots 1 and 3, but not 2, reach one follower. */
  function groupWithGap() {
    const {
      group,
      leader,
      others: [successor, third],
    } = groupWithLeader({ limits: { appendBytesMax: 1 } })
    group.cutLink(leader, third)
    const tokens = group.propose(leader, 'x=1', 'x=2', 'x=3')
    group.node(leader).flush()
    const lost = group.packets.filter(({ kind, bytes }) => {
      const message = decodeMessage(bytes)
      return kind === 'accept' && message?.kind === 'accept' && message.entries[0]?.slot === 2
    })
    group.packets = group.packets.filter((packet) => !lost.includes(packet))
    group.deliverAll()
    group.node(successor).flush()
    group.node(successor).sync()
    group.packets = []
    return { group, leader, heir: successor, third, tokens }
  }

  it('adopts what it finds and fills the gaps with no-ops', () => {
    const { group, leader, heir: successor, third } = groupWithGap()
    group.node(leader).crash()
    group.run(60)
    const next = group.leaders()[0] as string
    expect([successor, third]).toContain(next)
    const kinds = group
      .node(next)
      .machine.entries(1, 4)
      .map(({ kind }) => kind)
    expect(kinds).toEqual(['command', 'no-op', 'command'])
    expect(group.node(next).state.commands).toEqual(['x=1', 'x=3'])
  })

  it('resolves each proposal of the old leader by its slot: adopted, or definitely lost', () => {
    const { group, leader, heir: successor, third, tokens } = groupWithGap()
    group.partition([leader], [successor, third])
    group.node(leader).sync()
    group.run(30)
    group.heal()
    group.run(40)
    const outcomes = tokens.map((token) => group.outcomes.get(token))
    expect(outcomes.map((outcome) => outcome?.kind)).toEqual(['applied', 'not-leader', 'applied'])
  })

  it('that cannot learn what a dead acceptor reported as chosen retries with the live ones', () => {
    const {
      group,
      leader,
      others: [successor, third],
    } = groupWithLeader()
    group.run(5)
    // The old leader and the third member accept a value. Only the old leader knows that it is chosen.
    group.cutLink(leader, successor)
    group.propose(leader, 'x=1')
    for (let i = 0; i < 4; i++) {
      group.deliverAll()
      for (const id of [leader, third]) {
        group.node(id).flush()
        group.node(id).sync()
      }
    }
    expect(group.node(leader).machine.status().committedIndex).toBe(1)
    group.heal()
    group.packets = []
    const isLearnRequest = ({ kind, from }: Packet): boolean =>
      kind === 'learn' && from === successor && group.node(successor).machine.status().role === 'candidate'
    group.control(leader, { kind: 'transfer-leadership', to: successor })
    for (let i = 0; i < 30 && !group.packets.some(isLearnRequest); i++) {
      // The third member is alive, but gets no prepare, so it does not report what it accepted.
      for (const packet of group.packets.splice(0)) {
        if (packet.kind === 'learn' || (packet.to === third && packet.kind !== 'heartbeat')) continue
        group.deliver(packet)
      }
      for (const id of ABC) {
        group.node(id).tick()
        group.node(id).flush()
        group.node(id).sync()
        group.node(id).flush()
      }
    }
    expect(group.packets.some(isLearnRequest)).toBe(true)
    group.packets = []
    group.node(leader).crash()
    group.heal()
    group.run(120)
    expect(group.leaders()).toHaveLength(1)
    for (const id of [successor, third]) expect(group.node(id).state.valueOf('x')).toBe('1')
  })

  it('uses a higher round than any it has seen', () => {
    const { group, leader: first } = groupWithLeader()
    const before = group.node(first).machine.inspect.promised
    group.node(first).crash()
    group.run(60)
    const second = group.leaders()[0] as string
    const ballot = group.node(second).machine.inspect.promised
    expect(roundOf(ballot)).toBeGreaterThan(roundOf(before))
    expect(ballot % 1024).toBe(ABC.indexOf(second))
    expect(ballotOf(roundOf(ballot), ABC.indexOf(second))).toBe(ballot)
  })
})
