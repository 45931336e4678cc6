import { expect, it } from 'vitest'
import type { ShardsState } from '#contract/shards'
import { ok } from '#core/base'
import { parseShardChange } from './command'
import { describeShards, shardsDocument } from './format'

it.each([
  ['move', '0-1024', { to: '2' }, 'from 0 to 1023'],
  ['move', '0-41', {}, '--to 2'],
  ['remove', 'two', {}, 'a group number'],
  ['remove', undefined, {}, 'remove 2'],
  ['add', '3', {}, 'Omit 3'],
  ['balance', undefined, { to: '2' }, 'move 0-41'],
  [undefined, undefined, { dryRun: true }, 'add, remove'],
] as const)('%s %s with %o is wrong usage', (action, what, given, hint) => {
  expect(parseShardChange(action, what, given)).toMatchObject({
    error: { code: 'usage', hint: expect.stringContaining(hint) as unknown },
  })
})

it('--cancel and --continue mean the last change, also after its action', () => {
  expect([
    parseShardChange('add', undefined, { cancel: true }),
    parseShardChange('add', undefined, { continue: true }),
  ]).toEqual([ok(null), ok({ kind: 'continue' })])
})

it('people read why a move waits or was taken back, and programs get the moves that are not over', () => {
  const move = { slots: '0-41', from: 1, to: 2, failure: null, progress: null }
  const state: ShardsState = {
    version: 7,
    commit: 'two-phase',
    groups: [{ id: 1, members: ['n1'], leaderId: null, slots: '0-41,300', keys: null, bytes: null, isLeaving: false }],
    moves: [
      { ...move, id: 1, state: 'taken-back', failure: 'too-fast' },
      {
        ...move,
        id: 2,
        state: 'moving',
        progress: { copiedBytes: 1, totalBytes: 2, waitsFor: { transaction: '1-7' } },
      },
    ],
  }
  expect(describeShards('shop', state)).toMatch(
    /rolled back: keys changed faster than they were copied\n.*1 B of 2 B copied; is waiting for transaction 1-7/,
  )
  expect(shardsDocument(state)).toEqual({
    tableVersion: 7,
    groups: [{ id: 1, members: ['n1'], leaderId: null, slots: ['0-41', '300'], bytes: null }],
    moves: [expect.objectContaining({ id: 2 })],
  })
})
