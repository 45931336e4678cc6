import { describe, expect, it } from 'vitest'
import { ballotOf } from './ballot'
import { encodeMessage } from './message-codec'
import type { Message } from './types'
import { ABC, groupWithLeader, paxosGroup, type PaxosGroup } from '#test/group/paxos'

/** Asserts that reads at `leader` succeed at first, and stop before another leader is elected. */
function expectReadsToEndBeforeAnotherLeads(group: PaxosGroup, leader: string): void {
  let lastRead = 0
  let firstOther = 0
  for (let tick = 1; tick <= 80; tick++) {
    const read = group.read(leader)
    group.run(1)
    if (group.outcomes.get(read)?.kind === 'answered') lastRead = tick
    if (firstOther === 0 && group.leaders().some((id) => id !== leader)) firstOther = tick
  }
  expect(lastRead).toBeGreaterThan(0)
  expect(firstOther).toBeGreaterThan(lastRead)
}

describe('a read', () => {
  it('sees every write that was acknowledged before it', () => {
    const { group, leader } = groupWithLeader()
    const [write] = group.propose(leader, 'x=1')
    group.run(2)
    const read = group.read(leader)
    group.settle()
    expect(group.outcomes.get(write as number)).toEqual({ kind: 'applied', reply: '0' })
    expect(group.outcomes.get(read)).toEqual({ kind: 'answered', reply: '1' })
  })

  it('is not served by a leader that a quorum does not confirm', () => {
    const { group, leader } = groupWithLeader()
    group.partition(
      [leader],
      ABC.filter((id) => id !== leader),
    )
    const read = group.read(leader)
    group.settle()
    expect(group.outcomes.get(read)).toBeUndefined()
    group.run(20)
    expect(group.outcomes.get(read)).toMatchObject({ kind: 'dropped' })
  })

  it('is confirmed again if messages are lost', () => {
    const { group, leader } = groupWithLeader()
    const read = group.read(leader)
    group.node(leader).flush()
    group.packets = []
    group.run(4)
    expect(group.outcomes.get(read)).toMatchObject({ kind: 'answered' })
  })

  it('waits at a new leader until what phase 1 found is chosen', () => {
    const {
      group,
      leader: first,
      others: [successor, third],
    } = groupWithLeader()
    group.propose(first, 'x=1')
    group.node(first).flush()
    group.deliverAll()
    for (const id of [successor, third]) {
      group.node(id).flush()
      group.node(id).sync()
    }
    // The value is chosen, but the leader crashes before it learns that.
    group.packets = []
    group.node(first).crash()
    let read: number | null = null
    for (let i = 0; i < 80 && read === null; i++) {
      for (const id of [successor, third]) group.node(id).tick()
      group.deliverAll()
      for (const id of [successor, third]) {
        group.node(id).flush()
        group.node(id).sync()
        if (group.node(id).machine.status().isLeader) read ??= group.read(id)
      }
    }
    expect(read).not.toBeNull()
    group.settle()
    expect(group.outcomes.get(read as number)).toEqual({ kind: 'answered', reply: '1' })
  })

  it('is forwarded to the leader if forwarding is on', () => {
    const {
      group,
      leader,
      others: [other],
    } = groupWithLeader({ options: { forwarding: true } })
    group.propose(leader, 'x=1')
    group.run(5)
    const read = group.read(other)
    group.settle()
    expect(group.outcomes.get(read)).toEqual({ kind: 'answered', reply: '1' })
  })

  it('is refused beyond the limit of pending reads', () => {
    const { group, leader } = groupWithLeader({ limits: { readsWaitingMax: 2 } })
    const reads = [1, 2, 3].map(() => group.read(leader))
    expect(reads.map((read) => group.outcomes.get(read))).toEqual([undefined, undefined, { kind: 'busy' }])
  })
})

describe('with leases', () => {
  const options = { reads: 'lease', leaseTicks: 10, leaseDriftTicks: 3 } as const

  it('a read needs no message', () => {
    const { group, leader } = groupWithLeader({ options })
    group.run(6)
    group.partition(
      [leader],
      ABC.filter((id) => id !== leader),
    )
    const read = group.read(leader)
    group.node(leader).flush()
    expect(group.outcomes.get(read)).toMatchObject({ kind: 'answered' })
  })

  it('an isolated leader stops serving reads before any other can lead', () => {
    const { group, leader } = groupWithLeader({ options })
    group.run(6)
    group.partition(
      [leader],
      ABC.filter((id) => id !== leader),
    )
    expectReadsToEndBeforeAnotherLeads(group, leader)
  })

  it('a restarted acceptor waits out any lease that it may have granted', () => {
    const { group, leader, others } = groupWithLeader({ options })
    group.run(6)
    group.partition([leader], others)
    for (const id of others) {
      group.node(id).crash()
      group.node(id).restart()
    }
    group.run(9)
    for (const id of others) expect(group.node(id).machine.status().role).toBe('follower')
    group.run(60)
    expect(group.leaders()).toHaveLength(1)
  })

  it('a restarted acceptor honours a lease for a leader that never sent it a prepare', () => {
    const group = paxosGroup({ ids: ABC, options })
    group.partition(['a', 'b'], ['c'])
    const leader = group.elect()
    const [other] = ['a', 'b'].filter((id) => id !== leader) as [string]
    // From here on the lease depends on c, which took no part in the election.
    group.heal()
    group.cutLink(leader, other)
    group.run(12)
    group.node('c').crash()
    group.node('c').restart()
    group.cutLink(leader, 'c')
    expectReadsToEndBeforeAnotherLeads(group, leader)
  })

  it.each([
    ['it follows', []],
    ['it has accepted from', ['accept']],
  ] as const)('an acceptor honours its lease even against a later leader that %s', (_, more) => {
    const group = paxosGroup({ ids: ABC, options })
    const { machine } = group.node('c')
    const heartbeat = { isQuorumConnected: true, trustsLeader: true, hearsYou: true, chosen: 0, last: 0 }
    const [ballot, later] = [ballotOf(1, 0), ballotOf(2, 1)]
    const deliver = (from: string, ...messages: Message[]): string[] => {
      for (const message of messages) machine.receive(from, encodeMessage(message))
      group.node('c').flush()
      group.node('c').sync()
      return group.packets
        .splice(0)
        .filter(({ to }) => to === from)
        .map(({ kind }) => kind)
    }
    expect(
      deliver(
        'a',
        { kind: 'heartbeat', ...heartbeat, leads: ballot, leader: ballot },
        { kind: 'confirm', ballot, round: 1 },
      ),
    ).toContain('confirmed')
    // The later ballot was prepared in an earlier configuration, in which the lease holder has no vote.
    const accept: Message = {
      kind: 'accept',
      ballot: later,
      chosen: 0,
      entries: [{ slot: 1, ballot: later, origin: later, kind: 'no-op', data: new Uint8Array(0) }],
    }
    deliver('b', { kind: 'heartbeat', ...heartbeat, leads: later, leader: later }, ...more.map(() => accept))
    const prepare = { kind: 'prepare', ballot: later, from: 1, released: 0 } as const
    for (let tick = 0; tick < options.leaseTicks; tick++) {
      const responses = deliver('b', { kind: 'confirm', ballot: later, round: 1 }, prepare)
      expect(responses.filter((kind) => kind === 'promise' || kind === 'confirmed')).toEqual([])
      machine.tick()
    }
    expect(deliver('b', prepare)).toContain('promise')
  })

  it('a handover forfeits the lease immediately and permanently', () => {
    const {
      group,
      leader,
      others: [to],
    } = groupWithLeader({ options })
    group.run(6)
    const token = group.control(leader, { kind: 'transfer-leadership', to })
    const read = group.read(leader)
    group.node(leader).flush()
    expect(group.outcomes.get(read)).toBeUndefined()
    group.run(10)
    expect(group.outcomes.get(token)).toEqual({ kind: 'done' })
    expect(group.leaders()).toEqual([to])
  })
})
