import { describe, expect, test } from 'vitest'
import { utf8Encode } from '#core/base'
import { encodeCommand, type SingleOperation } from '../core/statemachine'
import { AppliedLog } from './applied-log'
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
  const applied = (log: AppliedLog, order: number, reply: Uint8Array) =>
    log.applied('n1', order, command, reply, () => false)

  test('that was acknowledged counts as unapplied until a node applies it', () => {
    const log = new AppliedLog()
    log.proposed(command)
    log.acknowledge(fingerprint(command))
    expect(log.unapplied).toBe(1)
    expect(applied(log, 1, yes)).toBeNull()
    expect(log.unapplied).toBe(0)
  })

  test('that is executed twice is detected by its second reply', () => {
    const log = new AppliedLog()
    log.proposed(command)
    expect(applied(log, 1, yes)).toBeNull()
    expect(applied(log, 2, yes)).toBeNull()
    expect(applied(log, 3, no)).toMatchObject({ invariant: 'Exactly-Once' })
  })
})
