import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { countOf, describeSet, parseGtidSet, positionOf, subtract, union } from './gtid'
import { uuid } from './servers.fixture'

test('a set has gaps, tags, and a line break after each comma', () => {
  expect(positionOf(parseGtidSet(`${uuid(1)}:1-53:60:batch:1-2,\n${uuid(2)}:1`))).toMatchObject({
    value: 57n,
    streams: {
      counts: { [uuid(1)]: 54n, [`${uuid(1)}:batch`]: 2n, [uuid(2)]: 1n },
      label: '00000001:1-53:60,00000001:batch:1-2,00000002:1',
    },
  })
  expect(countOf(parseGtidSet(''))).toBe(0n)
})

test.each(['0-1-8', uuid(1), `${uuid(1)}:5-3`, `${uuid(1)}:4:2`, `${uuid(1)}:1-`])('%s is not the empty set', (text) =>
  expect(() => parseGtidSet(text)).toThrow(/GTID set/),
)

test('the difference and union of two sets are those of their numbers', async () => {
  const setOf = (bits: readonly boolean[]) => {
    const runs = [...bits.map(Number).join('').matchAll(/1+/g)].map(({ 0: run, index }) => [
      index + 1,
      index + run.length,
    ])
    return parseGtidSet(runs.length === 0 ? '' : `${uuid(1)}:${runs.map((run) => run.join('-')).join(':')}`)
  }
  const bits = fc.array(fc.boolean(), { maxLength: 16, size: 'max' })
  await fc.assert(
    fc.property(bits, bits, (one, other) => {
      const either = Array.from({ length: 16 }, (_, at) => one[at] === true || other[at] === true)
      expect(union(setOf(one), setOf(other))).toEqual(setOf(either))
      const expected = setOf(one.map((bit, at) => bit && other[at] !== true))
      expect(describeSet(subtract(setOf(one), setOf(other)))).toBe(describeSet(expected))
    }),
  )
})
