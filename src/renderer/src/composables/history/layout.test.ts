import { expect, it } from 'vitest'
import type { ConsistencyTestRequest } from '#contract/consistency-test'
import { layOutHistory } from './layout'

const request = (
  client: number,
  f: 'get' | 'put',
  values: string[],
  fromMs: number,
  untilMs: number,
): ConsistencyTestRequest => ({ client, f, key: 'k', values, outcome: 'ok', by: [], fromMs, untilMs, isWrong: false })

it('requests overlap in the drawing only if they did in time, and a read is tied to its write', () => {
  const { boxes, arrows, lanes } = layOutHistory(
    [request(2, 'put', ['a'], 0, 2), request(5, 'get', ['a'], 1, 3), request(5, 'get', [], 9_000, 9_001)],
    ({ f }) => f,
  )
  const edges = boxes.flatMap(({ left, right }, at) => [
    { x: left, name: `(${at}` },
    { x: right, name: `${at})` },
  ])
  expect(
    edges
      .sort((one, other) => one.x - other.x)
      .map(({ name }) => name)
      .join(' '),
  ).toBe('(0 (1 0) 1) (2 2)')
  expect(lanes.map(({ client }) => client)).toEqual([2, 5])
  expect(arrows).toMatchObject([{ step: 1 }])
})
