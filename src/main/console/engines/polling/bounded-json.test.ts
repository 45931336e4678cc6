import * as v from 'valibot'
import { expect, test } from 'vitest'
import { parseWithSchema, parseBoundedJson } from './bounded-json'

test('millions of tiny values are not parsed', () => {
  for (const text of [`[${'{},'.repeat(1_100_000)}0]`, '['.repeat(600_000), `[${'0,'.repeat(6_100_000)}0]`])
    expect(() => parseBoundedJson(text)).toThrow('too many values')
})

test('of many wrong values only the first is complained about', () => {
  expect(() => parseWithSchema(v.array(v.string()), [1, 2, 3])).toThrow(
    expect.objectContaining({ issues: [expect.anything()] }) as Error,
  )
})

test('64 bits stay exact, no longer number becomes a bigint, and a text that looks like a marked number spoils nothing', () => {
  const [long, mark] = ['9'.repeat(50), String.raw`\u0000bigint:`]
  expect(parseBoundedJson(`[18446744073709551615, ${long}, "${mark}x", "${mark}${long}"]`)).toEqual([
    2n ** 64n - 1n,
    1e50,
    '\0bigint:x',
    `\0bigint:${long}`,
  ])
})
