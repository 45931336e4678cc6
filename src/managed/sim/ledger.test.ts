import { describe, expect, test } from 'vitest'
import { utf8Encode } from '#core/base'
import { encodeCommand, type SingleOperation } from '../core/statemachine'
import { Ledger } from './ledger'
import { fingerprint } from './trace-hash'

const operation: SingleOperation = { kind: 'put', key: 'a', value: utf8Encode('1') }
const [yes, no] = [Uint8Array.of(1, 1), Uint8Array.of(1, 2)]

describe.each([
  [
    'in a session',
    encodeCommand({ kind: 'operate', clientId: '0000000000000001', sequence: 1, lowestOutstanding: 1, operation }),
  ],
  ['without a session', encodeCommand({ kind: 'once', clientId: '8000000000000001', after: 0, operation })],
])('an operation %s', (_name, command) => {
  const applied = (ledger: Ledger, order: number, reply: Uint8Array) =>
    ledger.applied('n1', order, command, reply, () => false)

  test('that a client was told of is owed until it is applied', () => {
    const ledger = new Ledger()
    ledger.asked(command)
    ledger.acknowledge(fingerprint(command))
    expect(ledger.owed).toBe(1)
    expect(applied(ledger, 1, yes)).toBeNull()
    expect(ledger.owed).toBe(0)
  })

  test('that is carried out twice is found by its second answer', () => {
    const ledger = new Ledger()
    ledger.asked(command)
    expect(applied(ledger, 1, yes)).toBeNull()
    expect(applied(ledger, 2, yes)).toBeNull()
    expect(applied(ledger, 3, no)).toMatchObject({ invariant: 'Exactly-Once' })
  })
})
