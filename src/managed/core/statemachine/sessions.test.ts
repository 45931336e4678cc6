import { describe, expect, it } from 'vitest'
import { acquire, add, CLIENT, MachineHarness, dequeue, enqueue, put, SECOND, text, THIRD } from './machine.fixture'
import type { Operation } from './operations'

const swap: Operation = { kind: 'compare-and-swap', key: 'x', expected: null, value: text('1') }
const [A, B, C, D] = [1, 2, 3, 4].map((each) => String(each).padStart(16, '0')) as [string, string, string, string]
const opened = (limits?: ConstructorParameters<typeof MachineHarness>[0]): MachineHarness => {
  const it = new MachineHarness(limits)
  it.open(CLIENT)
  return it
}

describe('a client session', () => {
  it('applies an operation once and returns the cached reply to a retry', () => {
    const it = opened()
    expect([it.operateAt(1, swap), it.operateAt(1, swap), it.operateAt(2, swap)].map(({ kind }) => kind)).toEqual([
      'done',
      'done',
      'mismatch',
    ])
    expect([it.operateAt(3, add(5)), it.operateAt(3, add(5))]).toEqual([
      { kind: 'number', value: 5 },
      { kind: 'number', value: 5 },
    ])
  })

  it('returns the cached reply after a restore', () => {
    const it = opened()
    it.operateAt(1, enqueue('first'))
    it.operateAt(2, enqueue('second'))
    const reply = it.operateAt(3, dequeue)
    const other = it.restored()
    expect(other.operateAt(3, dequeue)).toEqual(reply)
    expect(other.operateAt(4, dequeue)).toEqual({ kind: 'value', value: text('second') })
  })

  it('forgets replies that the client no longer waits for', () => {
    const it = opened()
    it.operateAt(1, swap)
    it.operateAt(2, put('y', '1'))
    expect(it.operateAt(1, swap, 1).kind).toBe('already-answered')
  })

  it('bounds the replies it keeps, by number and by bytes', () => {
    const it = opened()
    expect([1, 2, 3, 4].map((sequence) => it.operateAt(sequence, put('x', '1'), 1).kind)).toEqual([
      'done',
      'done',
      'done',
      'too-many-outstanding',
    ])
    const other = opened({ replyBytesMax: 10 })
    for (const sequence of [1, 2]) other.operateAt(sequence, enqueue('0123456789'))
    expect([3, 4].map((sequence) => other.operateAt(sequence, dequeue, 3).kind)).toEqual([
      'value',
      'too-many-outstanding',
    ])
    expect(other.operateAt(4, dequeue).kind).toBe('value')
  })

  it('is evicted in LRU order beyond the limit, and its client gets session-expired', () => {
    const it = new MachineHarness({ sessionsMax: 2 })
    expect(it.operateAt(1, swap, 1, A).kind).toBe('session-expired')
    it.open(A, B)
    it.operateAt(1, swap, 1, A)
    it.open(C)
    expect(it.operateAt(1, swap, 1, B).kind).toBe('session-expired')
    expect(it.operateAt(1, swap, 1, A).kind).toBe('done')
  })

  it('is evicted in the same order after a restore', () => {
    const it = new MachineHarness({ sessionsMax: 3 })
    it.open(C, A, B)
    it.operateAt(1, swap, 1, C)
    const other = it.restored()
    for (const each of [it, other]) {
      each.open(D)
      expect([A, B, C, D].map((id) => each.operateAt(1, swap, 1, id).kind)).toEqual([
        'session-expired',
        'mismatch',
        'done',
        'mismatch',
      ])
    }
  })

  it('cannot be reopened, so a late duplicate is not applied', () => {
    const it = opened()
    it.operateAt(1, add(1))
    expect(it.send({ kind: 'close-session', clientId: CLIENT }).kind).toBe('done')
    // Both commands arrive again after a long delay.
    for (const each of [it, it.restored()]) {
      expect(each.open(CLIENT)).toEqual(['session-expired'])
      expect(each.operateAt(1, add(1)).kind).toBe('session-expired')
      expect(each.query({ kind: 'count', key: 'n' })).toEqual({ kind: 'number', value: 1 })
    }
    expect(it.send({ kind: 'close-session', clientId: CLIENT }).kind).toBe('not-found')
  })

  it('is never opened again, however many ended since', () => {
    const it = new MachineHarness({ endedMax: 2 })
    const past = [
      { kind: 'open-session', clientId: A, after: 0 },
      { kind: 'operate', clientId: A, sequence: 1, lowestOutstanding: 1, operation: add(1) },
    ] as const
    for (const command of past) it.send(command)
    it.send({ kind: 'close-session', clientId: A })
    for (const clientId of [B, C, D]) {
      const reply = it.send({ kind: 'open-session', clientId, after: 0 })
      if (reply.kind === 'open-after')
        expect(it.send({ kind: 'open-session', clientId, after: reply.place }).kind).toBe('done')
      it.send({ kind: 'close-session', clientId })
    }
    for (const each of [it, it.restored({ endedMax: 2 })]) {
      expect(past.map((command) => each.send(command).kind)).toEqual(['open-after', 'session-expired'])
      expect(each.open(A)).toEqual(['session-expired'])
      expect(each.query({ kind: 'count', key: 'n' })).toEqual({ kind: 'number', value: 1 })
    }
  })

  it('behaves as in earlier versions until the first client supplies `after`', () => {
    const it = new MachineHarness({ endedMax: 2 })
    for (const clientId of [A, B, C]) {
      it.open(clientId)
      it.send({ kind: 'close-session', clientId })
    }
    // Earlier versions accepted this, and replaying their logs must give the same replies.
    expect(it.open(D)).toEqual(['done'])
    expect(it.restored({ endedMax: 2 }).machine.hash()).toBe(it.machine.hash())
    expect(it.send({ kind: 'open-session', clientId: SECOND, after: 0 }).kind).toBe('open-after')
    expect(it.open(A, D)).toEqual(['session-expired', 'done'])
  })

  it('remembers only a bounded number of ended ids', () => {
    const it = new MachineHarness({ endedMax: 2 })
    for (const clientId of [A, B, C]) {
      it.open(clientId)
      it.send({ kind: 'close-session', clientId })
    }
    expect(it.open(A, B, C)).toEqual(['done', 'session-expired', 'session-expired'])
  })

  it('expires only if it was not used since `lastUse` was read', () => {
    const it = opened()
    it.open(SECOND, THIRD)
    const lastUseOf = (clientId: string): number => {
      const reply = it.query({ kind: 'sessions' })
      return (reply.kind === 'sessions' && reply.sessions.find((each) => each.clientId === clientId)?.lastUse) || 0
    }
    const [first, second] = [lastUseOf(CLIENT), lastUseOf(SECOND)]
    it.operate(put('x', '1'))
    expect(it.send({ kind: 'expire-session', clientId: CLIENT, lastUse: first }).kind).toBe('mismatch')
    expect(it.send({ kind: 'expire-session', clientId: SECOND, lastUse: second }).kind).toBe('done')
    expect(it.query({ kind: 'sessions' })).toMatchObject({ sessions: [{ clientId: THIRD }, { clientId: CLIENT }] })
    expect(it.operate(put('x', '2')).kind).toBe('done')
    expect(it.operate(put('x', '2'), SECOND).kind).toBe('session-expired')
  })
})

describe('a single operation', () => {
  const filled = (limits: ConstructorParameters<typeof MachineHarness>[0]): MachineHarness => {
    const it = new MachineHarness(limits)
    for (const [i, clientId] of [B, C, D].entries()) it.once(enqueue(`${i}`.repeat(8)), clientId, it.place())
    return it
  }

  it('is applied once without a session, and returns the cached reply, also after a restore', () => {
    const it = filled({})
    const reply = it.once(dequeue, A)
    expect(reply).toEqual({ kind: 'value', value: text('00000000') })
    for (const each of [it, it.restored({})]) {
      expect(each.once(dequeue, A)).toEqual(reply)
      expect([each.query({ kind: 'length', key: 'q' }), each.query({ kind: 'sessions' })]).toEqual([
        { kind: 'number', value: 2 },
        { kind: 'sessions', sessions: [] },
      ])
      expect(each.open(A)).toEqual(['session-expired'])
    }
    expect(it.restored({}).machine.hash()).toBe(it.machine.hash())
  })

  it('is still known as applied after newer replies have evicted its reply', () => {
    const it = filled({ replyBytesMax: 10 })
    expect([it.once(dequeue, A).kind, it.once(dequeue, CLIENT).kind]).toEqual(['value', 'value'])
    for (const each of [it, it.restored({ replyBytesMax: 10 })])
      expect([each.once(dequeue, A).kind, each.once(dequeue, CLIENT).kind]).toEqual(['already-answered', 'value'])
  })

  it('is rejected after its id is evicted, however late it arrives', () => {
    const it = filled({ endedMax: 2 })
    const after = it.place()
    expect([A, CLIENT, THIRD].map((clientId) => it.once(dequeue, clientId, Math.max(after, it.place())).kind)).toEqual([
      'value',
      'value',
      'value',
    ])
    for (const each of [it, it.restored({ endedMax: 2 })])
      expect(each.once(dequeue, A, after).kind).toBe('session-expired')
  })

  it('never uses the id of an open session, and never a lock', () => {
    const it = opened()
    expect([it.once(add(1), CLIENT).kind, it.once(acquire(), A).kind]).toEqual(['session-expired', 'malformed'])
  })
})
