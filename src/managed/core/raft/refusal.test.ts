import { describe, expect, it } from 'vitest'
import { utf8Encode } from '#core/base'
import type { FrameRefusal } from '../machine'
import { encodeMessage } from './codec'
import { toConfiguration } from './configuration'
import { encodeSnapshotMeta } from './configuration-codec'
import type { Message } from './messages'
import { raftGroup, type RaftGroup } from '#test/group/raft'

const TERM_END = Number.MAX_SAFE_INTEGER

/** a leads b and c. The tests forge invalid messages from c. */
function groupWithLeader(): RaftGroup {
  const group = raftGroup(['a', 'b', 'c'])
  group.elect('a')
  group.propose('a', 'one', 'two')
  group.run(3)
  return group
}

function deliver(group: RaftGroup, id: string, message: Message): FrameRefusal | undefined {
  const { events, machine } = group.node(id)
  events.length = 0
  machine.receive('c', encodeMessage(message))
  group.settle()
  return events.flatMap((event) => (event.kind === 'misbehaviour' && event.nodeId === 'c' ? [event.refusal] : []))[0]
}

const heartbeat = (term: number): Message => ({ kind: 'heartbeat-request', term, commit: 0, readRound: 0 })

describe('a faulty member', () => {
  it('cannot exhaust the terms of its peers', () => {
    const group = groupWithLeader()
    const { term } = group.node('a').machine.status()
    for (const id of ['a', 'b']) {
      for (const kind of ['heartbeat-request', 'vote-request', 'vote-response', 'append-response'] as const) {
        const message = {
          'heartbeat-request': heartbeat(TERM_END),
          'vote-request': { kind, term: TERM_END, lastIndex: 9, lastTerm: 1 },
          'vote-response': { kind, term: TERM_END, granted: false },
          'append-response': { kind, term: TERM_END, rejected: false, index: 0, hintIndex: 0, hintTerm: 0 },
        }[kind] as Message
        expect(deliver(group, id, message)).toBe('epoch-out-of-reach')
      }
    }
    expect(group.leader.machine.status()).toMatchObject({ role: 'leader', term, leaderId: 'a' })
  })

  it('cannot take over a term that has a leader, however often it tries', () => {
    const group = groupWithLeader()
    const { term } = group.node('a').machine.status()
    for (let i = 0; i < 30; i++)
      for (const id of ['a', 'b']) expect(deliver(group, id, heartbeat(term))).toBe('second-leader')
    expect(group.node('b').machine.status()).toMatchObject({ role: 'follower', term, leaderId: 'a' })
  })

  it('cannot erase data with an empty snapshot, or one older than the commit index', () => {
    const group = groupWithLeader()
    const meta = encodeSnapshotMeta({ term: 2, configuration: toConfiguration(group.node('a').machine.members) })
    const chunk = (term: number, index: number, text: string): Message => {
      const head = { index, meta, stateBytes: text.length, stateHash: text, chunks: text === '' ? 0 : 1 }
      return { kind: 'snapshot-chunk', term, head, chunk: 0, data: utf8Encode(text) }
    }
    const term = group.node('a').machine.status().term + 1
    expect(deliver(group, 'b', chunk(term, 500, ''))).toBe('no-data')
    expect(deliver(group, 'b', chunk(term, 2 ** 50, 'x'))).toBe('index-out-of-reach')
    deliver(group, 'b', chunk(term, 1, 'old'))
    expect([group.node('b').state.commands, group.node('b').driver.statistics().snapshots.installed]).toEqual([
      ['one', 'two'],
      0,
    ])
  })
})
