import { expect, it } from 'vitest'
import { encodeCommand, ReplicatedMachine, Revocable, VALUE_BYTES_MAX, type Operation, type Transaction } from './index'
import { add, CLIENT, MachineHarness, put, text } from './machine.fixture'

const transact = (parts: Partial<Transaction>) =>
  ({ kind: 'transact', transaction: { expect: [], read: [], write: [], ...parts } }) satisfies Operation
const PAY = { kind: 'put', key: 'ann', value: text('090') } as const

function bank(): MachineHarness {
  const harness = new MachineHarness()
  harness.open(CLIENT)
  harness.operate(put('ann', '100'))
  return harness
}

it('applies all writes, reads the values from before them, and gives a retry the same reply', () => {
  const harness = bank()
  const transfer = transact({
    expect: [
      { key: 'ann', value: text('100') },
      { key: 'receipt', value: null },
    ],
    read: ['ann', 'ben'],
    write: [
      PAY,
      { kind: 'append', key: 'ben', value: text('10') },
      { kind: 'delete', key: 'nothing' },
      { kind: 'add', key: 'ann', delta: 1 },
    ],
  })
  const reply = { kind: 'transacted', values: [text('100'), null] }
  expect([harness.once(transfer), harness.restored().once(transfer)]).toEqual([reply, reply])
  expect(harness.operate(transact({ read: ['ann', 'ben'] }))).toEqual({
    kind: 'transacted',
    values: [text('090'), text('10')],
  })
  expect(harness.query({ kind: 'count', key: 'ann' })).toEqual({ kind: 'number', value: 1 })
})

it.each<[string, Partial<Transaction>, string, string]>([
  [
    'a key holds something else',
    {
      expect: [
        { key: 'ann', value: text('100') },
        { key: 'ben', value: text('') },
      ],
      write: [PAY],
    },
    'mismatch',
    'ben',
  ],
  [
    'an append would be too large',
    { write: [PAY, { kind: 'append', key: 'full', value: text('!') }] },
    'limit-reached',
    'full',
  ],
  ['a counter would be too large', { write: [PAY, { kind: 'add', key: 'n', delta: 1 }] }, 'limit-reached', 'n'],
  ['the reply would be too large', { read: ['ann', 'full'], write: [PAY] }, 'limit-reached', 'full'],
])('changes nothing and names the key when %s', (_, parts, why, key) => {
  const harness = bank()
  harness.operate({ kind: 'put', key: 'full', value: new Uint8Array(VALUE_BYTES_MAX) })
  harness.operate(add(Number.MAX_SAFE_INTEGER))
  expect(harness.operate(transact(parts))).toEqual({ kind: 'unmet', why, key })
  expect(harness.query({ kind: 'get', key: 'ann' })).toEqual({ kind: 'value', value: text('100') })
})

it.each<[string, Partial<Transaction>]>([
  ['two writes of one key', { write: [PAY, { kind: 'delete', key: 'ann' }] }],
  ['1,001 keys', { read: Array.from({ length: 1_000 }, (_, at) => String(at)), write: [PAY] }],
  ['256 KiB', { write: [{ ...PAY, value: new Uint8Array(256 * 1024) }] }],
])('rejects a transaction with %s as malformed', (_, parts) => {
  expect(bank().operate(transact(parts))).toEqual({ kind: 'malformed' })
})

it('a tentative transaction is rolled back completely', () => {
  const machine = new Revocable(new ReplicatedMachine())
  const before = machine.snapshot()
  machine.tentative.apply(
    encodeCommand({
      kind: 'once',
      clientId: CLIENT,
      after: 0,
      operation: transact({ write: [PAY, { kind: 'add', key: 'n', delta: 1 }] }),
    }),
  )
  machine.tentative.undo()
  expect(machine.snapshot()).toEqual(before)
})
