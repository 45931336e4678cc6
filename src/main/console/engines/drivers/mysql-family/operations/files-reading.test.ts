import { expect, test } from 'vitest'
import { parseGaleraState } from './files-reading'
import { compareGtids, parseGtids, type Gtids } from './logged-gtids'

const A = '3e11fa47-71ca-11e1-9e33-c80aa9429562'
const B = '4e11fa47-71ca-11e1-9e33-c80aa9429562'

const log = (...lines: string[]): Gtids => ({
  ranges: parseGtids(lines.map((each) => `gtids ${each}`).join('\n')),
  isPartial: false,
})
const partial = (...lines: string[]): Gtids => ({ ...log(...lines), isPartial: true })
const entries = (count: number) => ({ count, unit: 'entries' })

test.each([
  ['later GTIDs than the header’s', log(' [0-1-7]'), log(' [0-1-5]', '0-1-8'), entries(1)],
  ['a replica that is behind', log('0-1-8'), log('0-1-7'), 'none'],
  ['a successor', log('0-1-5'), log(' [0-1-5]', '0-2-8'), entries(3)],
  ['GTIDs of their own', log('0-1-9'), log(' [0-1-5]', '0-2-8'), 'diverged'],
  ['an errant transaction before common ones', log('0-1-9'), log('0-2-6', '0-1-9'), 'none'],
  ['another domain', log('0-1-9'), log('0-1-9', '7-2-2'), entries(2)],
  ['another whose log is partial', log('0-1-9'), partial('0-1-5'), 'unknown'],
  ['a partial log without its own writes', partial('0-1-5'), log('0-1-9'), 'some'],
  ['a partial log without others’ writes', partial('0-1-5'), log('0-1-5', '0-2-9'), 'unknown'],
])('MariaDB: %s', (_, own, other, shortfall) => {
  expect(compareGtids(own, other, '1', false)).toEqual(shortfall)
})

test.each([
  ['a larger set', log(`# ${A}:1-7`), log(`# ${A}:1-5`, `${A}:6-8`), false, entries(1)],
  ['a gap', log(`${A}:1-3:6-9`), log(`${A}:1-9`), true, entries(2)],
  ['a tag', log(`${A}:1-3`), log(`${A}:1-3:batch:1-2`), true, entries(2)],
  ['the log of a copy', log(`${A}:6-8`), log(`${A}:1-8`), false, 'none'],
  ['a successor', log(`${A}:1-8`), log(`${A}:1-8`, `${B}:1-2`), false, entries(2)],
  ['a follower’s errant transactions', log(`${A}:1-8`), log(`${A}:1-8`, `${B}:1-2`), true, 'none'],
  ['a follower’s former term', log(`${A}:1-8`, `${B}:1`), log(`${A}:1-8`, `${B}:1-2`), true, entries(1)],
])('MySQL: %s', (_, own, other, isFollower, shortfall) => {
  expect(compareGtids(own, other, A, isFollower)).toEqual(shortfall)
})

test('files that do not prove a position give none', () => {
  const state = (seqno: number): string => `uuid:    ${A}\nseqno:   ${seqno}\n`
  expect(parseGaleraState(state(9)).end).toEqual({ unit: 'entries', lineage: A, value: 9n })
  expect(parseGaleraState(state(-1)).end).toBeUndefined()
  expect(parseGtids('gtids  []')).toEqual([])
})
