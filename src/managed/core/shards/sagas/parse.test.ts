import { expect, it } from 'vitest'
import { parseSaga } from './parse'

const remove = (...keys: string[]) => ({ write: keys.map((key) => ({ kind: 'delete', key })) })
const sagaOf = (...steps: unknown[]) =>
  parseSaga(`{"steps": [\n${steps.map((each) => JSON.stringify(each)).join(',\n')}]}`)
const STEP = { do: remove('{trip}.seat', '{trip}.bill'), undo: remove('elsewhere') }

it('reads a saga whose last step cannot be undone', () => {
  expect(sagaOf(STEP, { do: remove('mail'), last: true })).toMatchObject({
    ok: true,
    value: { steps: [STEP, { do: remove('mail'), undo: null }] },
  })
})

it.each([
  ['Line 1: the saga has 0 steps; expected 1 to 64.', 'steps', []],
  ['Line 2: step 1 is not the last; expected "undo" in it.', '"last": true', [{ do: remove('a') }, STEP]],
  ['Line 2: step 1 says "last"; expected no step after it.', '"last": true', [{ do: remove('a'), last: true }, STEP]],
  [
    'Line 3: step 2 has "hello" in slot 583 and "user1" in slot 61; expected one slot.',
    '{tag}',
    [STEP, { ...STEP, undo: remove('hello', 'user1') }],
  ],
  [
    'Line 1: the saga is too large; expected less than 256 KiB.',
    'Split',
    Array.from({ length: 3 }, () => ({ ...STEP, do: { expect: { a: 'x'.repeat(90_000) } } })),
  ],
])('%s', (message, hint, steps) => {
  expect(sagaOf(...steps)).toMatchObject({
    ok: false,
    error: { message, hint: expect.stringContaining(hint) as string },
  })
})
