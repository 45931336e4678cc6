import { expect, test } from 'vitest'
import type { Conflict, Excerpt } from '#managed/core/statemachine'
import { mergeConflictLists, versionView } from './views'

const version = (writer: string, value: Uint8Array = Buffer.from('tea'), bytes = value.length): Excerpt => ({
  dot: { writer, number: 1 },
  stamp: 1,
  atMs: 1,
  by: 'c',
  value,
  bytes,
})
const conflict = (key: string, outcome: Conflict['outcome'], sinceMs: number): Conflict => ({
  key,
  outcome,
  sinceMs,
  versions: [version('n1'), version('n3')],
  winner: null,
})
const says = (...conflicts: Conflict[]) =>
  ({ kind: 'conflicts', conflicts, open: conflicts.length, settled: 0 }) as const

test('a key is open as long as one member has siblings of it, and a silent member is named', () => {
  const { conflicts, unheard } = mergeConflictLists(
    new Map([
      ['n1', says(conflict('cart', 'joined', 5), conflict('theme', 'later-stamp', 2))],
      ['n2', null],
      ['n3', says(conflict('cart', 'open', 6), conflict('theme', 'later-stamp', 1))],
    ]),
  )
  expect(conflicts.map(({ key, outcome, sinceMs, nodeIds }) => [key, outcome, sinceMs, nodeIds])).toEqual([
    ['cart', 'open', 6, ['n3']],
    ['theme', 'later-stamp', 1, ['n1', 'n3']],
  ])
  expect(unheard).toEqual(['n2'])
})

test('text that is cut within a character stays text; other bytes are shown in hexadecimal', () => {
  expect(versionView(version('n1', Buffer.from('茶杯').subarray(0, 4), 6)).value).toEqual({
    text: '茶',
    isText: true,
    isWhole: false,
    bytes: 6,
  })
  expect([[0xff], [0x1b, 0x41]].map((bytes) => versionView(version('n1', Uint8Array.from(bytes))).value?.text)).toEqual(
    ['ff', '1b41'],
  )
})
