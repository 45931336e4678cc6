import { describe, expect, it } from 'vitest'
import { ABC, groupWithLeader, paxosGroup } from '#test/group/paxos'

const position = (value: bigint): unknown => ({ unit: 'entries', lineage: 'group', value })

describe('the observation of a Paxos member', () => {
  it('has no ballot before the first promise', () => {
    const group = paxosGroup({ ids: ABC })
    expect(group.node('a').machine.describe()).toMatchObject({
      role: 'follower',
      leaderId: null,
      fence: { unknown: 'not-measured' },
      peers: [],
    })
  })

  it('includes the ballot, log positions and peer progress on the leader', () => {
    const {
      group,
      leader,
      others: [other],
    } = groupWithLeader({ learners: ['l'] })
    group.propose(leader, 'x=1', 'x=2')
    group.run(10)
    group.node(other).crash()
    group.propose(leader, 'x=3')
    group.run(6)
    const observation = group.node(leader).machine.describe()
    const ballot = group.node(leader).machine.inspect.promised
    expect(observation.fence).toEqual({
      kind: 'ballot',
      value: BigInt(ballot),
      label: `${Math.floor(ballot / 1024)}.${leader}`,
    })
    expect(observation.log).toMatchObject({
      last: position(3n),
      committed: position(3n),
      applied: position(3n),
      persisted: position(3n),
      firstAvailable: position(1n),
    })
    const lost = observation.peers.find(({ id }) => id === other)
    expect(lost).toMatchObject({
      position: position(2n),
      stage: 'flushed',
      lag: { entries: 1n, silentForMs: 60, basis: 'leader-progress' },
    })
    expect(lost?.lag.bytes).toBe(27n)
    expect(observation.peers.filter(({ id }) => id !== other).map(({ lag }) => lag.entries)).toEqual([0n, 0n])
    expect(group.node('l').machine.describe()).toMatchObject({
      role: 'learner',
      leaderId: leader,
      fence: { label: observation.fence && 'label' in observation.fence ? observation.fence.label : '' },
    })
  })

  it('reports the lag of a peer in seconds', () => {
    const {
      group,
      leader,
      others: [other],
    } = groupWithLeader()
    group.propose(leader, 'x=1')
    group.run(10)
    group.node(other).crash()
    group.propose(leader, 'x=2')
    group.run(8)
    const seconds = group
      .node(leader)
      .machine.describe()
      .peers.find(({ id }) => id === other)?.lag.seconds
    // Eight ticks of 10 ms, with a tolerance of two ticks.
    expect(seconds).toBeGreaterThanOrEqual(0.06)
    expect(seconds).toBeLessThanOrEqual(0.08)
  })
})
