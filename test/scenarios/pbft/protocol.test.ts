/** PBFT end to end on the in-memory harness: ordering, reads, equivocation, checkpoints and administration. */
import { describe, expect, it } from 'vitest'
import { utf8Decode } from '#core/base'
import type { ControlOutcome } from '#managed/core/machine'
import { decodeFrame, ReplyQuorum } from '#managed/core/pbft'
import type { Packet } from '../../group/group'
import { ALL, submit, setUp, group, involves, executed, replyOf, views } from './fixture'

describe('the normal case', () => {
  it('orders a request in three phases, and every replica replies', () => {
    setUp()
    const kinds = new Map<string, number>()
    const outcomes = submit('a')
    group.settle((packet) => {
      kinds.set(packet.kind, (kinds.get(packet.kind) ?? 0) + 1)
      return false
    })
    expect(executed()).toEqual(['a', 'a', 'a', 'a'])
    expect(ALL.map((id) => replyOf(outcomes.get(id)))).toEqual(['0', '0', '0', '0'])
    // Three backups forward the request, and each gets a pre-prepare. All backups prepare, and all replicas commit.
    expect(Object.fromEntries(kinds)).toEqual({ request: 3, 'pre-prepare': 3, prepare: 9, commit: 12 })
  })

  it('executes a duplicate once, and gives a retry the same reply', () => {
    setUp()
    const first = submit('a', ['n1'])
    group.settle()
    const again = submit('a', ['n2', 'n3'])
    submit('b')
    group.settle()
    expect(replyOf(first.get('n1'))).toBe('0')
    expect(['n2', 'n3'].map((id) => replyOf(again.get(id)))).toEqual(['0', '0'])
    expect(executed()).toEqual(['a b', 'a b', 'a b', 'a b'])
  })

  it('batches requests within the pipeline', () => {
    setUp()
    for (let i = 0; i < 40; i++) submit(`c${i}`, ['n0'])
    group.settle()
    expect(new Set(executed()).size).toBe(1)
    expect(group.node('n0').state.commands).toHaveLength(40)
    expect(group.node('n0').machine.status().committedIndex).toBeLessThan(5)
  })

  it('lets a client decide on f + 1 matching replies despite a forged one', () => {
    setUp({ byzantine: ['n2'] })
    group.behave('n2', 'forge')
    const outcomes = submit('a')
    group.settle()
    const quorum = new ReplyQuorum(ALL)
    const forged = group.byzantine.get('n2')?.tamperWithReply(new Uint8Array([48])) ?? new Uint8Array(0)
    expect(quorum.add('n2', forged)).toBeNull()
    for (const id of ['n0', 'n1']) {
      const outcome = outcomes.get(id)
      if (outcome?.kind === 'applied') quorum.add(id, outcome.reply)
    }
    expect(quorum.verdict()).toEqual({ reply: Uint8Array.of(48), conflicting: ['n2'] })
  })

  it('works for any number of replicas', () => {
    for (const replicas of [1, 2, 3, 5, 6, 7, 10]) {
      setUp({ replicas })
      submit('a', ['n0'])
      submit('b', [`n${replicas - 1}`])
      group.settle()
      expect(new Set(executed()).size, `${replicas}`).toBe(1)
      expect(group.node('n0').state.commands, `${replicas}`).toHaveLength(2)
      expect(group.violation).toBeNull()
    }
  })
})

describe('reads', () => {
  it('are ordered, and see every write acknowledged before', () => {
    setUp()
    submit('a')
    group.settle()
    const replies: (string | null)[] = []
    for (const id of ALL)
      group.node(id).driver.read(new Uint8Array(0), (outcome) => {
        replies.push(outcome.kind === 'answered' ? utf8Decode(outcome.reply) : outcome.kind)
      })
    group.settle()
    expect(replies).toEqual(['1', '1', '1', '1'])
  })

  it('wait at a partitioned replica instead of returning stale data', () => {
    setUp()
    let reply: string | null = null
    submit('a', ['n0'])
    group.node('n3').driver.read(new Uint8Array(0), (outcome) => {
      reply = outcome.kind === 'answered' ? utf8Decode(outcome.reply) : outcome.kind
    })
    group.settle(involves('n3'))
    expect(reply).toBeNull()
    group.run(12)
    expect(reply).toBe('1')
  })
})

describe('a primary that equivocates', () => {
  it('is exposed and replaced, and the replicas do not diverge', () => {
    setUp({ byzantine: ['n0'] })
    group.behave('n0', 'equivocate')
    for (const command of ['a', 'b', 'c']) submit(command)
    group.run(150)
    expect(new Set(executed()).size).toBe(1)
    expect(group.node('n1').state.commands).toHaveLength(3)
    expect(views().every((view) => view > 0)).toBe(true)
    for (const node of group.correct) {
      expect(node.events.filter((event) => event.kind === 'misbehaviour').map((event) => event.nodeId)).toContain('n0')
    }
  })

  it('cannot frame another: no correct replica is ever accused', () => {
    for (const behaviour of ['equivocate', 'forge', 'replay', 'garbage', 'withhold', 'reuse', 'starve'] as const) {
      setUp({ byzantine: ['n3'], seed: 7 })
      group.behave('n3', behaviour)
      for (let i = 0; i < 30; i++) {
        submit(`${behaviour}${i}`)
        group.run(4)
      }
      const accused = group.correct.flatMap((node) =>
        node.events.flatMap((event) => (event.kind === 'misbehaviour' ? [event.nodeId] : [])),
      )
      expect(
        accused.filter((id) => id !== 'n3'),
        behaviour,
      ).toEqual([])
      expect(new Set(executed()).size, behaviour).toBe(1)
      expect(group.node('n0').state.commands, behaviour).toHaveLength(30)
      expect(group.violation).toBeNull()
    }
  })
})

describe('checkpoints', () => {
  it('become stable with a quorum, move the watermarks and free the disk', () => {
    setUp()
    for (let i = 0; i < 40; i++) {
      submit(`c${i}`)
      group.settle()
    }
    for (const node of group.all) {
      expect(node.machine.watermarks).toEqual({ low: 40, high: 48 })
      expect(node.machine.entries(1, 100).map(({ index }) => index)).toEqual([37, 38, 39, 40])
    }
    const used = group.all.map((node) => node.disk.bytesUsed())
    for (let i = 40; i < 80; i++) {
      submit(`c${i}`)
      group.settle()
    }
    for (const [i, node] of group.all.entries()) expect(node.disk.bytesUsed()).toBeLessThan((used[i] ?? 0) + 4000)
  })

  it('block the primary at the high watermark until one is stable', () => {
    setUp()
    const isLost = (packet: Packet): boolean => packet.kind === 'checkpoint' || packet.kind === 'stable'
    for (let i = 0; i < 12; i++) {
      submit(`c${i}`, ['n0'])
      group.settle(isLost)
    }
    expect(group.all.map((node) => node.machine.status().committedIndex)).toEqual([8, 8, 8, 8])
    group.run(10)
    expect(new Set(executed()).size).toBe(1)
    expect(group.node('n0').state.commands).toHaveLength(12)
  })

  it('let a lagging replica catch up by state transfer', () => {
    setUp()
    for (let i = 0; i < 30; i++) {
      submit(`c${i}`, ['n0'])
      group.settle(involves('n3'))
    }
    expect(group.node('n3').state.commands).toEqual([])
    group.run(40)
    expect(executed()[3]).toBe(executed()[0])
    expect(
      group
        .node('n3')
        .machine.trace.since(0)
        .some((entry) => entry.kind === 'installed'),
    ).toBe(true)
    // n3 participates again: with n1 down, every quorum needs it.
    group.node('n1').crash()
    submit('again', ['n0', 'n2', 'n3'])
    group.run(40)
    expect(group.node('n3').state.commands).toContain('again')
  })

  it('let it catch up even if one source forges the state', () => {
    setUp({ byzantine: ['n1'] })
    for (let i = 0; i < 30; i++) {
      submit(`c${i}`, ['n0'])
      group.settle(involves('n3'))
    }
    group.behave('n1', 'forge')
    group.run(150)
    expect(group.node('n3').state.commands).toEqual(group.node('n0').state.commands)
  })

  it('complete a proposal that the transferred state covers', () => {
    setUp()
    for (let i = 0; i < 30; i++) {
      submit(`c${i}`, ['n0'])
      group.settle(involves('n3'))
    }
    const outcomes = submit('c3', ['n3'])
    group.run(60)
    expect(replyOf(outcomes.get('n3'))).toBe('3')
    expect(new Set(executed()).size).toBe(1)
  })
})

describe('old frames', () => {
  it('have no effect when replayed', () => {
    setUp()
    const seen: Packet[] = []
    for (let i = 0; i < 6; i++) {
      submit(`c${i}`)
      group.settle((packet) => {
        seen.push(packet)
        return false
      })
    }
    const before = group.all.map((node) => JSON.stringify([node.machine.status(), node.state.commands]))
    for (const packet of seen) group.deliver(packet)
    group.settle()
    expect(group.all.map((node) => JSON.stringify([node.machine.status(), node.state.commands]))).toEqual(before)
  })

  it('are ignored when relayed by another replica', () => {
    setUp()
    submit('a', ['n0'])
    const held: Packet[] = []
    group.settle((packet) => {
      if (packet.kind === 'prepare' && packet.to === 'n1') held.push(packet)
      return packet.kind === 'prepare'
    })
    const [prepare] = held
    if (!prepare) throw new Error('a backup prepares')
    for (const from of ['n0', 'n2', 'n3'].filter((id) => id !== prepare.from)) group.deliver({ ...prepare, from })
    group.settle((packet) => packet.kind === 'prepare')
    expect(group.node('n1').machine.status().committedIndex).toBe(0)
    expect(decodeFrame(prepare.bytes)?.message.kind).toBe('prepare')
    expect(
      group
        .node('n1')
        .machine.trace.since(0)
        .some((entry) => entry.kind === 'prepared'),
    ).toBe(false)
  })
})

describe('an operator', () => {
  const control = (id: string, to: string | null): ControlOutcome | null => {
    let found: ControlOutcome | null = null
    group.node(id).driver.control({ kind: 'transfer-leadership', to }, (outcome) => {
      found = outcome
    })
    group.run(10)
    return found
  }

  it('can move the primary role to the next view', () => {
    setUp()
    expect(control('n1', null)).toEqual({ kind: 'not-leader', leaderId: 'n0' })
    expect(control('n0', 'n2')).toMatchObject({ kind: 'refused', code: 'not-supported' })
    expect(control('n0', 'stranger')).toMatchObject({ kind: 'refused', code: 'no-such-member' })
    expect(control('n0', 'n1')).toEqual({ kind: 'done' })
    expect(views()).toEqual([1, 1, 1, 1])
    submit('a')
    group.settle()
    expect(executed()).toEqual(['a', 'a', 'a', 'a'])
  })

  it('cannot change the members', () => {
    setUp()
    let outcome: ControlOutcome | null = null
    group
      .node('n0')
      .driver.control({ kind: 'change-members', changes: [{ kind: 'remove', id: 'n3' }], mode: 'auto' }, (found) => {
        outcome = found
      })
    group.settle()
    expect(outcome).toMatchObject({ kind: 'refused', code: 'not-supported' })
  })

  it('sees the status that each replica reports', () => {
    setUp()
    submit('a')
    group.run(7)
    const seen = group.node('n2').machine.describe()
    expect(seen).toMatchObject({ role: 'replica', fence: { kind: 'view', value: 0n }, leaderId: 'n0' })
    expect(seen.log.committed).toEqual({ unit: 'entries', lineage: 'group', value: 1n })
    expect(
      seen.peers.map(({ id, position, lag, flow }) => [
        id,
        'value' in position ? position.value : null,
        lag.entries,
        flow,
      ]),
    ).toEqual([
      ['n0', 1n, 0n, 'normal'],
      ['n1', 1n, 0n, 'normal'],
      ['n3', 1n, 0n, 'normal'],
    ])
  })
})
