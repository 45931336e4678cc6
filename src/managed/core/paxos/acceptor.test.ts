import { describe, expect, it } from 'vitest'
import { ballotOf } from './ballot'
import { decodeMessage, encodeMessage } from './message-codec'
import type { Accepted, Message } from './types'
import { paxosGroup, type PaxosGroup } from '#test/group/paxos'

const B1 = ballotOf(1, 1)
const B2 = ballotOf(2, 2)
const entry = (slot: number, ballot: number, text = 'x=1', origin = ballot): Accepted => ({
  slot,
  ballot,
  origin,
  kind: 'command',
  data: new TextEncoder().encode(text),
})

/** A single acceptor, a. The test plays b and c. */
function acceptor() {
  const group = paxosGroup({ ids: ['a', 'b', 'c'] })
  const node = group.node('a')
  const takeSent = (): Message[] => {
    const sent = group.packets.filter(({ from }) => from === 'a').map(({ bytes }) => decodeMessage(bytes) as Message)
    group.packets = []
    return sent.filter(({ kind }) => kind !== 'heartbeat')
  }
  const deliver = (from: string, message: Message): void => {
    node.machine.receive(from, encodeMessage(message))
    node.flush()
  }
  const restart = (survivingRecords = 0): ReturnType<PaxosGroup['node']> => {
    node.crash(survivingRecords)
    node.restart()
    return node
  }
  return { node, hear: deliver, takeSent, restart }
}

const prepare = (ballot: number, from = 1): Message => ({ kind: 'prepare', ballot, from, released: 0 })
const accept = (ballot: number, ...entries: Accepted[]): Message => ({ kind: 'accept', ballot, chosen: 0, entries })

describe('an acceptor', () => {
  it('promises only once the promise is durable', () => {
    const { node, hear: deliver, takeSent } = acceptor()
    deliver('b', prepare(B1))
    expect(takeSent()).toEqual([])
    node.sync()
    expect(takeSent()).toEqual([{ kind: 'promise', ballot: B1, from: 1, next: 0, chosen: 0, entries: [] }])
  })

  it('immediately refuses ballots below its promise', () => {
    const { node, hear: deliver, takeSent } = acceptor()
    deliver('c', prepare(B2))
    node.sync()
    takeSent()
    deliver('b', prepare(B1))
    deliver('b', accept(B1, entry(1, B1)))
    deliver('b', { kind: 'confirm', ballot: B1, round: 1 })
    expect(takeSent()).toEqual([1, 2, 3].map(() => ({ kind: 'refusal', ballot: B1, promised: B2 })))
    expect(node.machine.status().lastIndex).toBe(0)
  })

  it('waits two election timeouts after a promise before it campaigns itself', () => {
    const { node, hear: deliver } = acceptor()
    const roleAfter = (ticks: number): string => {
      for (let i = 0; i < ticks; i++) {
        deliver('b', {
          kind: 'heartbeat',
          leads: 0,
          leader: 0,
          chosen: 0,
          last: 0,
          isQuorumConnected: true,
          trustsLeader: false,
          hearsYou: true,
        })
        node.tick()
      }
      return node.machine.status().role
    }
    deliver('c', prepare(B2))
    node.sync()
    expect(roleAfter(19)).toBe('follower')
    expect(roleAfter(10)).toBe('candidate')
  })

  it('reports the last accepted value of each slot to a higher ballot', () => {
    const { node, hear: deliver, takeSent } = acceptor()
    deliver('b', accept(B1, entry(1, B1), entry(2, B1)))
    deliver('c', {
      kind: 'heartbeat',
      leads: B1,
      leader: B1,
      chosen: 0,
      last: 0,
      isQuorumConnected: false,
      trustsLeader: false,
      hearsYou: true,
    })
    for (let i = 0; i < 10; i++) node.tick()
    deliver('c', accept(B2, entry(2, B2, 'y=2')))
    node.sync()
    takeSent()
    for (let i = 0; i < 10; i++) node.tick()
    deliver('b', prepare(ballotOf(3, 1)))
    node.sync()
    const [promise] = takeSent().filter(({ kind }) => kind === 'promise')
    expect(promise).toMatchObject({ entries: [entry(1, B1), entry(2, B2, 'y=2')] })
  })

  it('retains its acknowledged promise and values across a crash', () => {
    const { node, hear: deliver, restart } = acceptor()
    deliver('c', accept(B2, entry(3, B2)))
    node.sync()
    const { machine } = restart()
    expect(machine.inspect.promised).toBe(B2)
    expect(machine.inspect.accepted(3)).toEqual(entry(3, B2))
  })

  it('retains the new promise and the old value if a crash tears the write', () => {
    const { node, hear: deliver, restart } = acceptor()
    deliver('b', accept(B1, entry(1, B1, 'x=old')))
    node.sync()
    deliver('c', accept(B2, entry(1, B2, 'x=new')))
    // The promise reached the disk, but the value did not.
    const { machine } = restart(1)
    expect(machine.inspect.promised).toBe(B2)
    expect(machine.inspect.accepted(1)).toEqual(entry(1, B1, 'x=old'))
  })

  it('does not undo a later acceptance when an earlier message comes late', () => {
    const { node, hear: deliver } = acceptor()
    deliver('c', accept(B2, entry(1, B2, 'x=new')))
    deliver('b', accept(B1, entry(1, B1, 'x=old')))
    expect(node.machine.inspect.accepted(1)).toEqual(entry(1, B2, 'x=new'))
  })

  it('reports in pages, so that no frame grows with the backlog', () => {
    const { node, hear: deliver, takeSent } = acceptor()
    for (let slot = 1; slot <= 20; slot++) deliver('b', accept(B1, entry(slot, B1, 'x'.repeat(40))))
    node.sync()
    takeSent()
    for (let i = 0; i < 10; i++) node.tick()
    takeSent()
    const slots: number[] = []
    for (let from = 1; from !== 0;) {
      deliver('c', prepare(B2, from))
      node.sync()
      const promise = takeSent().find((message) => message.kind === 'promise')
      if (promise?.kind !== 'promise') throw new Error('no promise')
      expect(encodeMessage(promise).length).toBeLessThan(500)
      slots.push(...promise.entries.map(({ slot }) => slot))
      from = promise.next
    }
    expect(slots).toEqual(Array.from({ length: 20 }, (_, i) => i + 1))
  })

  it('ignores a prepare while it has a live, quorum-connected leader', () => {
    const { node, hear: deliver, takeSent } = acceptor()
    deliver('b', {
      kind: 'heartbeat',
      leads: B1,
      leader: B1,
      chosen: 0,
      last: 0,
      isQuorumConnected: true,
      trustsLeader: true,
      hearsYou: true,
    })
    deliver('c', prepare(B2))
    node.sync()
    expect(takeSent()).toEqual([])
    // The leader itself may hand over.
    deliver('c', { kind: 'prepare', ballot: B2, from: 1, released: B1 })
    node.sync()
    expect(takeSent().map(({ kind }) => kind)).toEqual(['promise'])
  })
})
