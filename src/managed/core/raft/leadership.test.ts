import { describe, expect, it } from 'vitest'
import { raftGroup, type RaftGroup } from '#test/group/raft'
import { present } from '#core/base'
import { decodeMessage, encodeMessage, type Message } from './index'

const groupWithLeader = (options: Parameters<typeof raftGroup>[1] = {}): RaftGroup => {
  const group = raftGroup(['a', 'b', 'c'], options)
  group.elect('a')
  group.propose('a', 'one')
  group.run()
  return group
}

describe('leadership', () => {
  it('transfers to the most up-to-date voter if no target is given', () => {
    const group = groupWithLeader()
    group.isolate('b')
    group.propose('a', 'two')
    group.control('a', { kind: 'transfer-leadership', to: null })
    expect(group.leader.id).toBe('c')
  })

  it('transfers to the preferred voter if no target is given and it can catch up', () => {
    const group = groupWithLeader({
      priorities: new Map([
        ['c', 2],
        ['b', 1],
      ]),
    })
    group.loses = ({ to, kind }) => to === 'c' && kind === 'append-request'
    group.propose('a', 'two')
    group.loses = () => false
    group.control('a', { kind: 'transfer-leadership', to: null })
    group.run(3)
    expect(group.leader.id).toBe('c')
    // A preferred voter that is inactive or far behind is skipped.
    const other = groupWithLeader({ priorities: new Map([['c', 1]]), promoteWithinEntries: 0 })
    other.loses = ({ to, kind }) => to === 'c' && kind === 'append-request'
    other.propose('a', 'two')
    other.control('a', { kind: 'transfer-leadership', to: null })
    expect(other.leader.id).toBe('b')
  })

  it('finds a successor at any tick, even right after CheckQuorum', () => {
    for (let ticks = 0; ticks < 10; ticks++) {
      const group = groupWithLeader()
      group.run(ticks)
      // The responses to this tick's heartbeats are still in flight.
      group.node('a').machine.tick()
      const token = group.control('a', { kind: 'transfer-leadership', to: null })
      expect(group.outcomes.get(token)?.kind).not.toBe('refused')
    }
  })

  it('refuses proposals during a transfer, and aborts it after an election timeout', () => {
    const group = groupWithLeader()
    group.isolate('b')
    group.propose('a', 'two')
    const token = group.control('a', { kind: 'transfer-leadership', to: 'b' })
    const [proposal = 0] = group.propose('a', 'three')
    expect(group.outcomes.get(proposal)).toEqual({ kind: 'busy' })
    group.run(11)
    expect(group.outcomes.get(token)).toMatchObject({ kind: 'refused', code: 'not-ready' })
    const [later = 0] = group.propose('a', 'four')
    expect(group.outcomes.get(later)).toMatchObject({ kind: 'applied' })
  })

  it('refuses a target that cannot lead', () => {
    const group = groupWithLeader()
    const outcome = (to: string): unknown => group.outcomes.get(group.control('a', { kind: 'transfer-leadership', to }))
    expect(outcome('x')).toMatchObject({ code: 'no-such-member' })
    expect(outcome('a')).toEqual({ kind: 'done' })
    const token = group.control('b', { kind: 'transfer-leadership', to: 'c' })
    expect(group.outcomes.get(token)).toEqual({ kind: 'not-leader', leaderId: 'a' })
  })

  it('skips pre-vote only in the first election after a transfer', () => {
    const group = groupWithLeader()
    const requests: Message[] = []
    group.loses = ({ from, kind, bytes }) => {
      if (from === 'b' && kind.endsWith('vote-request'))
        requests.push(present(decodeMessage(bytes), 'a node sends what decodes'))
      return from === 'b'
    }
    group.control('a', { kind: 'transfer-leadership', to: 'b' })
    group.runOnly(['b'], 20)
    expect(requests.map((message) => [message.kind, 'isTransfer' in message]).slice(0, 4)).toEqual([
      ['vote-request', true],
      ['vote-request', true],
      ['pre-vote-request', false],
      ['pre-vote-request', false],
    ])
  })

  it('goes to the member of the highest priority when the leader is lost', () => {
    for (let seed = 1; seed <= 20; seed++) {
      const group = raftGroup(
        ['a', 'b', 'c'],
        {
          priorities: new Map([
            ['a', 1],
            ['b', 1],
          ]),
        },
        seed,
      )
      group.elect('a')
      group.node('a').crash()
      group.run(60)
      expect(group.leader.id).toBe('b')
    }
  })
})

describe('a leader', () => {
  it('is elected regardless of member names', () => {
    const ids = ['constructor', '__proto__', '']
    const group = raftGroup(ids)
    group.run(60)
    expect(ids).toContain(group.leader.id)
  })

  it('encodes an append once for all followers that keep up', () => {
    const group = groupWithLeader()
    group.propose('a', 'two')
    const [one, other] = group.sent.filter(({ kind }) => kind === 'append-request').slice(-2)
    expect([one?.to, other?.to]).toEqual(['b', 'c'])
    expect(one?.bytes).toBe(other?.bytes)
  })

  it('admits commands regardless of size, and gains no quota by committing entries of earlier terms', () => {
    const group = groupWithLeader()
    const large = Array.from({ length: 4 }, (_, i) => String(i).repeat(1000))
    group.loses = ({ from, to }) => from === 'b' || to === 'c'
    group.propose('a', ...large)
    group.node('a').crash()
    group.loses = ({ kind }) => kind === 'append-request'
    group.elect()
    const { lastIndex } = group.node('b').machine.status()
    const kinds = (...commands: string[]): unknown[] =>
      group.propose('b', ...commands).map((token) => group.outcomes.get(token)?.kind)
    expect(kinds(...large, 'small')).toEqual([undefined, undefined, undefined, undefined, 'busy'])
    group.loses = ({ bytes }) => {
      const message = decodeMessage(bytes)
      return message?.kind === 'append-request' && message.entries.some(({ index }) => index > lastIndex)
    }
    group.run(20)
    expect(group.node('b').machine.status().committedIndex).toBe(lastIndex)
    expect(kinds('small')).toEqual(['busy'])
    group.loses = () => false
    group.run(20)
    expect(kinds('small')).toEqual(['applied'])
  })
})

describe('a read', () => {
  it('at a follower is dropped if the leader does not respond', () => {
    const group = groupWithLeader({ followerReads: true })
    group.loses = ({ kind }) => kind === 'read-response'
    const lost = group.read('b')
    group.run(30)
    expect(group.outcomes.get(lost)).toMatchObject({ kind: 'dropped' })
  })

  it('by lease needs no message while the lease holds, and is not served after it expires', () => {
    const group = groupWithLeader({ reads: 'lease', leaseDriftTicks: 2 })
    group.run(4)
    group.isolate('a')
    const early = group.read('a')
    group.settle()
    expect(group.outcomes.get(early)).toEqual({ kind: 'answered', reply: '1' })
    group.runOnly(['a'], 8)
    const late = group.read('a')
    group.settle()
    expect(group.outcomes.get(late)).toBeUndefined()
  })

  it('by lease is not served after TimeoutNow was sent', () => {
    const group = groupWithLeader({ reads: 'lease' })
    group.run(4)
    group.loses = ({ from }) => from === 'b'
    group.control('a', { kind: 'transfer-leadership', to: 'b' })
    group.isolate('a')
    const token = group.read('a')
    group.settle()
    expect(group.outcomes.get(token)).toBeUndefined()
  })

  it('by lease is protected by followers that have since seen a higher term', () => {
    const group = groupWithLeader({ reads: 'lease' })
    group.run(4)
    const { term, lastIndex } = group.node('a').machine.status()
    const b = group.node('b').machine
    // c is already a candidate. b learns c's term from a late pre-vote response, before c's vote request arrives.
    b.receive('c', encodeMessage({ kind: 'pre-vote-response', term: term + 1, granted: false }))
    expect(b.status().term).toBe(term + 1)
    b.receive('c', encodeMessage({ kind: 'vote-request', term: term + 1, lastIndex, lastTerm: term }))
    group.settle()
    expect(b.inspect.vote).toBeNull()
    for (let i = 0; i < 10; i++) b.tick()
    b.receive('c', encodeMessage({ kind: 'vote-request', term: term + 1, lastIndex, lastTerm: term }))
    expect(b.inspect.vote).toBe('c')
  })

  it('by lease is protected by followers that have just restarted', () => {
    const group = groupWithLeader({ reads: 'lease' })
    group.run(4)
    group.node('b').crash()
    group.node('b').restart()
    group.isolate('a')
    // c campaigns at once, as if its clock ran fast. b withholds its vote for an election timeout.
    for (let i = 0; i < 9; i++) group.runOnly(['b'], 1)
    for (let i = 0; i < 25; i++) group.runOnly(['c'], 1)
    expect(group.node('c').machine.status().isLeader).toBe(false)
  })

  it('by lease relies on no follower that would forget its promise in a crash', () => {
    const group = raftGroup(['a', 'b', 'c'], { reads: 'lease' })
    group.isolate('c')
    group.elect('a')
    group.propose('a', 'one')
    group.runOnly(['a'], 12)
    group.heal()
    group.isolate('b')
    // This is c's first contact with any leader. Its disk is stalled, so a crash would erase the term.
    group.node('c').isDiskHeld = true
    group.runOnly(['a'], 9)
    expect(group.node('a').machine.inspect.holdsLease).toBe(false)
    group.node('c').isDiskHeld = false
    group.runOnly(['a'], 4)
    expect(group.node('a').machine.inspect.holdsLease).toBe(true)
  })
})

describe('a proposal at a follower', () => {
  it('is appended once if its message is duplicated, and has an unknown outcome if the response is lost', () => {
    const group = groupWithLeader({ forwardProposals: true })
    let copies = 0
    group.loses = (packet) => {
      if (packet.kind === 'propose-request' && copies++ === 0) group.packets.push(packet)
      return packet.kind === 'propose-response'
    }
    const [token = 0] = group.propose('b', 'two')
    expect(copies).toBe(2)
    group.run(25)
    expect(group.outcomes.get(token)).toEqual({ kind: 'unknown', why: 'timed-out' })
    expect(group.node('a').state.commands).toEqual(['one', 'two'])
  })

  it.each(['cut off', 'removed'])('times out on a member that is %s after learning its index', (how) => {
    const group = groupWithLeader({ forwardProposals: true })
    // b learns the index of its proposal, but never receives the entry.
    group.loses = ({ to, kind }) => to === 'b' && kind !== 'propose-response'
    const [token = 0] = group.propose('b', 'two')
    if (how === 'removed')
      group.control('a', { kind: 'change-members', mode: 'auto', changes: [{ kind: 'remove', id: 'b' }] })
    else group.isolate('b')
    group.run(45)
    expect(group.outcomes.get(token)).toEqual({ kind: 'unknown', why: 'timed-out' })
  })
})

describe('a member whose log ends before what it had acknowledged', () => {
  it('detects the loss at the next heartbeat, and does not commit past its log', () => {
    const group = groupWithLeader()
    const b = group.node('b')
    const { term, lastIndex } = b.machine.status()
    const heartbeat = (commit: number): Uint8Array =>
      encodeMessage({ kind: 'heartbeat-request', term, commit, readRound: 0 })
    b.machine.receive('a', heartbeat(lastIndex))
    b.flush()
    expect(b.events.filter(({ kind }) => kind === 'forgot')).toEqual([])
    b.machine.receive('a', heartbeat(lastIndex + 1))
    b.flush()
    expect(b.events).toContainEqual({ kind: 'forgot', index: lastIndex + 1, lastIndex })
    expect(b.machine.status().committedIndex).toBe(lastIndex)
  })
})

describe('a member that has committed what a later leader lacks', () => {
  it.each(['before', 'among'])(
    'reports it and acknowledges nothing, if the conflict is %s the entries sent',
    (where) => {
      const group = groupWithLeader()
      group.run(3)
      const b = group.node('b')
      const { term, committedIndex: index } = b.machine.status()
      const receiveAppend = (sentTerm: number) => {
        const before = group.sent.length
        const fields =
          where === 'before'
            ? { prevIndex: index, prevTerm: sentTerm, entries: [] }
            : {
                prevIndex: index - 1,
                prevTerm: term,
                entries: [{ index, term: sentTerm, kind: 'no-op' as const, data: new Uint8Array() }],
              }
        b.machine.receive('c', encodeMessage({ kind: 'append-request', term: term + 1, commit: 0, ...fields }))
        b.flush()
        b.sync()
        b.flush()
        const { lackedBy, leaderId } = b.machine.describe()
        return { lackedBy, leaderId, answers: group.sent.length - before }
      }
      expect(receiveAppend(term)).toEqual({ lackedBy: undefined, leaderId: 'c', answers: 1 })
      expect(receiveAppend(term + 1)).toEqual({ lackedBy: 'c', leaderId: null, answers: 0 })
    },
  )
})
