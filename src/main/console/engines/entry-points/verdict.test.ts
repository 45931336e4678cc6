import { expect, test } from 'vitest'
import { derive } from '#core/observe'
import { leader, momentOf, responding, unreachable } from '#core/observe/cluster.fixture'
import { connectionRefusedError } from '../connection/errors'
import { judgeAnswer, judgeFailure } from './verdict'

/** n2 leads. Each server's key is its name. */
function viewOf(n1 = responding('n1'), n2 = leader('n2')) {
  const members = [n1, n2, responding('n3')]
  const moment = momentOf(
    members.map((each) => (each.reachability === 'ok' ? { serverKey: each.name, ...each } : each)),
  )
  return { moment, derivation: derive(moment, moment.atMs) }
}

test.each([
  ['primary', 'n2', false, 'right'],
  ['primary', 'n2', true, 'read-only'],
  ['primary', 'n1', true, 'wrong-member'],
  ['replica', 'n1', true, 'right'],
  ['replica', 'n2', false, 'wrong-member'],
  ['any', 'n1', true, 'right'],
])('to %s, an answer of %s (read-only: %s) is %s', (to, serverKey, isReadOnly, result) => {
  expect(judgeAnswer(to, { serverKey, isReadOnly }, viewOf())).toEqual({ result, memberId: serverKey })
})

test('a former primary is the wrong member, although it takes writes', () => {
  const view = viewOf(leader('n1', { term: 6 }))
  expect(judgeAnswer('primary', { serverKey: 'n1', isReadOnly: false }, view).result).toBe('wrong-member')
})

test('an unknown server is wrong, unless it may be a member that is out of sight', () => {
  const stranger = { serverKey: 'other', isReadOnly: false }
  expect(judgeAnswer('primary', stranger, viewOf(unreachable('n1'))).result).toBe('wrong-member')
  expect(judgeAnswer('replica', stranger, viewOf(unreachable('n1'))).result).toBe('unknown')
  expect(judgeAnswer('primary', stranger, viewOf(undefined, unreachable('n2'))).result).toBe('unknown')
})

test('servers with the same key are distinguished only by their access mode', () => {
  const view = viewOf({ ...responding('n1'), serverKey: 'n2' })
  expect(judgeAnswer('primary', { serverKey: 'n2', isReadOnly: false }, view)).toEqual({ result: 'right' })
  expect(judgeAnswer('primary', { serverKey: 'n2', isReadOnly: true }, view)).toEqual({ result: 'read-only' })
})

test.each([
  [{}, 'rejected'],
  [{ reachability: 'tunnel-down' }, 'unknown'],
  [{ code: 'auth-failed', reachability: 'auth-failed' }, 'unknown'],
  [{ code: 'protocol', rejectsClients: true }, 'rejected'],
  [{ code: 'protocol', rejectsClients: true, isOwnLimit: true }, 'unknown'],
])('a failure with %o is %s', (change, result) => {
  expect(judgeFailure({ ...connectionRefusedError('db:5432'), ...change }).result).toBe(result)
})
