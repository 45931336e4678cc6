import { describe, expect, it } from 'vitest'
import { hasReachableLeader, memberActionsFor } from './membership'

type Member = Parameters<typeof memberActionsFor>[0]
const member = (id: string, over: Partial<Member> = {}): Member => ({
  id,
  name: id,
  voter: true,
  role: id === 'n1' ? 'leader' : 'follower',
  reachability: 'ok',
  ...over,
})
const three = [member('n1'), member('n2'), member('n3')]

describe('what can be asked of a member', () => {
  it('is to be rebuilt, in place of being replaced, if it is damaged', () => {
    const damaged = member('n3', { reachability: 'damaged' })
    expect(memberActionsFor(damaged, [member('n1'), member('n2'), damaged], 'raft')).toEqual(['rebuild', 'remove'])
  })
  it('never to lead or to vote, of a witness', () =>
    expect(memberActionsFor(member('n4', { role: 'witness' }), three, 'raft')).toEqual(['replace', 'remove']))
  it('never to lead where nobody can hand the lead on', () => {
    const leaderless = [member('n1', { reachability: 'timeout' }), member('n2'), member('n3')]
    expect([hasReachableLeader(three), hasReachableLeader(leaderless)]).toEqual([true, false])
    expect(memberActionsFor(leaderless[1] as Member, leaderless, 'raft')).toEqual(['replace', 'remove'])
  })
  it('is nothing where the protocol fixes the members, but to rebuild one that is damaged', () => {
    expect(memberActionsFor(three[1] as Member, three, 'pbft')).toEqual([])
    expect(memberActionsFor(member('n2', { reachability: 'damaged' }), three, 'pbft')).toEqual(['rebuild'])
  })
  it('is to lead, unless it does; to vote, unless it does; to go', () => {
    expect(memberActionsFor(three[0] as Member, three, 'raft')).toEqual(['replace', 'remove'])
    expect(memberActionsFor(three[1] as Member, three, 'paxos')).toEqual(['lead', 'replace', 'remove'])
    expect(memberActionsFor(member('n4', { voter: false }), three, 'raft')).toEqual(['promote', 'replace', 'remove'])
    expect(memberActionsFor(member('n2', { reachability: 'ended' }), three, 'raft')).toEqual(['replace', 'remove'])
    expect(memberActionsFor(member('n1'), [member('n1')], 'raft')).toEqual(['replace'])
  })
})
