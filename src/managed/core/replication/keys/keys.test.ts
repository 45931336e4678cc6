import { expect, it } from 'vitest'
import { ByteReader, ByteWriter, readWhole, seededRandom, utf8Encode } from '#core/base'
import { numberOf } from '../../clock'
import { decodeReply, encodeReply } from '../../statemachine'
import { SIBLINGS_BYTES_MAX, SIBLINGS_MAX } from './change'
import { SETTLED_MAX } from './conflicts'
import {
  replyToQuery,
  applyChange,
  changeOf,
  Keys,
  merge,
  NO_STATE,
  decodeContext,
  readKeyState,
  writeKeyState,
  type KeyRules,
  type KeyState,
  type LeaderlessOperation,
} from './index'

const RULES: KeyRules = { conflicts: 'siblings', lineage: 'here' }
const key = 'k'
const value = utf8Encode('x')
const PUT: LeaderlessOperation = { kind: 'put', key, value }

function after(state: KeyState, writer: string, operation: LeaderlessOperation, stamp = 1): KeyState {
  const change = changeOf(state, operation, writer, RULES)
  return typeof change === 'string'
    ? state
    : applyChange(state, change, {
        dot: { writer, number: numberOf(state.context, writer) + 1 },
        stamp,
        atMs: 0,
        by: '0'.repeat(16),
      })
}

function contextOf(state: KeyState): string {
  const reply = decodeReply(encodeReply(replyToQuery(state, { kind: 'versions', key }, RULES)))
  return reply?.kind === 'versions' ? reply.context : ''
}

it.each<[string, (seen: KeyState) => LeaderlessOperation[]]>([
  ['registers', (seen) => [PUT, { kind: 'delete', key }, { kind: 'replace', key, value, context: contextOf(seen) }]],
  [
    'counters',
    () => [
      { kind: 'add', key, delta: 3 },
      { kind: 'add', key, delta: -5 },
    ],
  ],
  [
    'sets',
    () =>
      [value, utf8Encode('y')].flatMap(
        (each) =>
          [
            { kind: 'set-add', key, value: each },
            { kind: 'set-remove', key, value: each },
          ] as const,
      ),
  ],
])('the merge of %s is commutative, associative and idempotent', (_, operations) => {
  const random = seededRandom(1)
  const any = <Item>(items: readonly Item[]): Item => items[random.integer(0, items.length)] as Item
  const members = ['n1', 'n2', 'n3'].map((id) => ({ id, state: NO_STATE }))
  const states = [NO_STATE]
  for (let i = 0; i < 300; i++) {
    const [member, a, b, c] = [any(members), any(states.slice(-9)), any(states.slice(-9)), any(states)]
    member.state = random.next() < 0.4 ? merge(member.state, a) : after(member.state, member.id, any(operations(a)))
    states.push(member.state)
    expect(merge(a, b)).toEqual(merge(b, a))
    expect(merge(merge(a, b), c)).toEqual(merge(a, merge(b, c)))
    expect(merge(a, a)).toBe(a)
    expect(readWhole(writeKeyState(new ByteWriter(), a).bytes, readKeyState)).toEqual(a)
  }
})

it('a context replaces exactly the versions that were read, and is invalid for another key, cluster or vector', () => {
  const first = after(NO_STATE, 'n1', PUT)
  const context = contextOf(first)
  expect(
    after(after(first, 'n1', PUT), 'n1', { kind: 'replace', key, value, context }).versions.map(
      ({ dot }) => dot.number,
    ),
  ).toEqual([2, 3])
  expect([
    decodeContext(context, 'other', 'here'),
    decodeContext(context, key, 'there'),
    decodeContext(`${context}0`, key, 'here'),
    decodeContext('n1:1', key, 'here'),
  ]).toEqual([null, null, null, null])
})

it('a key rejects siblings beyond the limit, and its siblings can still be merged', () => {
  let state = NO_STATE
  for (let i = 0; i < SIBLINGS_MAX; i++) state = after(state, 'n1', PUT)
  expect(changeOf(state, PUT, 'n1', RULES)).toBe('limit-reached')
  expect(after(state, 'n1', { kind: 'replace', key, value, context: contextOf(state) }).versions).toHaveLength(1)
})

it('replacing small siblings with large ones cannot exceed the byte limit', () => {
  const first = after(NO_STATE, 'n1', PUT)
  const large = new Uint8Array(SIBLINGS_BYTES_MAX / 2 + 1)
  expect(
    changeOf(
      after(first, 'n1', { kind: 'put', key, value: large }),
      { kind: 'replace', key, value: large, context: contextOf(first) },
      'n1',
      RULES,
    ),
  ).toBe('limit-reached')
})

it('the latest settled conflicts report the winner and the reason, also after a snapshot', () => {
  const rules: KeyRules = { ...RULES, conflicts: 'last-write' }
  const [keys, loaded, out] = [new Keys(rules), new Keys(rules), new ByteWriter()]
  for (let i = 0; i <= SETTLED_MAX; i++)
    keys.set(`r${i}`, merge(after(NO_STATE, 'n1', PUT, 1 + (i % 2)), after(NO_STATE, 'n2', PUT)), i)
  keys.set('rquorate-probe/1/k0', merge(after(NO_STATE, 'n1', PUT), after(NO_STATE, 'n2', PUT)), SETTLED_MAX + 1)
  keys.save(out)
  loaded.load(new ByteReader(out.bytes))
  expect(loaded.hash()).toBe(keys.hash())
  expect(decodeReply(encodeReply(loaded.answer({ kind: 'conflicts', prefix: '', limit: 2 })))).toMatchObject({
    open: 0,
    settled: SETTLED_MAX,
    conflicts: [
      { outcome: 'higher-name', sinceMs: SETTLED_MAX, winner: { dot: { writer: 'n2' } } },
      { outcome: 'later-stamp', winner: { dot: { writer: 'n1' } } },
    ],
  })
})
