import { describe, expect, it } from 'vitest'
import { ABC, led, paxosGroup } from '#test/group/paxos'

const place = (value: bigint): unknown => ({ unit: 'entries', lineage: 'group', value })

describe('what a member says of itself', () => {
  it('before anything has happened is that it has promised nothing', () => {
    const group = paxosGroup({ ids: ABC })
    expect(group.node('a').machine.describe()).toMatchObject({
      role: 'follower',
      leaderId: null,
      fence: { unknown: 'not-measured' },
      peers: [],
    })
  })

  it('as a leader is its ballot, its log and how far each other member is', () => {
    const {
      group,
      leader,
      others: [other],
    } = led({ learners: ['l'] })
    group.propose(leader, 'x=1', 'x=2')
    group.run(10)
    group.node(other).crash()
    group.propose(leader, 'x=3')
    group.run(6)
    const said = group.node(leader).machine.describe()
    const ballot = group.node(leader).machine.inspect.promised
    expect(said.fence).toEqual({
      kind: 'ballot',
      value: BigInt(ballot),
      label: `${Math.floor(ballot / 1024)}.${leader}`,
    })
    expect(said.log).toMatchObject({
      last: place(3n),
      committed: place(3n),
      applied: place(3n),
      persisted: place(3n),
      firstAvailable: place(1n),
    })
    const lost = said.peers.find(({ id }) => id === other)
    expect(lost).toMatchObject({
      position: place(2n),
      stage: 'flushed',
      lag: { entries: 1n, silentForMs: 60, basis: 'leader-progress' },
    })
    expect(lost?.lag.bytes).toBe(27n)
    expect(said.peers.filter(({ id }) => id !== other).map(({ lag }) => lag.entries)).toEqual([0n, 0n])
    expect(group.node('l').machine.describe()).toMatchObject({
      role: 'learner',
      leaderId: leader,
      fence: { label: said.fence && 'label' in said.fence ? said.fence.label : '' },
    })
  })

  it('tells how long what a member lacks has existed', () => {
    const {
      group,
      leader,
      others: [other],
    } = led()
    group.propose(leader, 'x=1')
    group.run(10)
    group.node(other).crash()
    group.propose(leader, 'x=2')
    group.run(8)
    const seconds = group
      .node(leader)
      .machine.describe()
      .peers.find(({ id }) => id === other)?.lag.seconds
    // Eight ticks of ten milliseconds, to the precision of two.
    expect(seconds).toBeGreaterThanOrEqual(0.06)
    expect(seconds).toBeLessThanOrEqual(0.08)
  })
})
