import { expect, test } from 'vitest'
import type { RouteFault } from '../observation'
import { leader, momentOf, NOW, responding } from './cluster.fixture'
import { derive, renderMessage } from './index'

function seen(fault: RouteFault, atMs = NOW) {
  const moment = momentOf([{ ...leader('n2'), atMs, routeFaults: [fault] }, responding('n1'), responding('n3')])
  const { writes, need, issues, sentence } = derive(moment, NOW)
  return { writes, need, codes: issues.map(({ code }) => code), text: renderMessage(sentence) }
}

test.each([
  [{ name: 'db', kind: 'empty' }, 'The route db has no backend.'],
  [{ name: 'db', kind: 'astray', member: 'n1' }, 'The route db still points to n1'],
] as const)('a route that is %o stops some writes', (fault, text) =>
  expect(seen(fault)).toEqual({
    writes: 'partial',
    need: 'needs-you',
    codes: ['route-down'],
    text: expect.stringContaining(`A route is not reaching the primary. ${text}`),
  }),
)

test('a proxy that is out of reach is no outage', () =>
  expect(seen({ name: 'db', kind: 'unknown' })).toMatchObject({
    writes: 'accepted',
    codes: [],
    text: expect.stringMatching(/^Writes go on.*route db is unknown/),
  }))

test('only the latest observation counts', () =>
  expect(seen({ name: 'db', kind: 'empty' }, NOW - 500).codes).toEqual([]))
