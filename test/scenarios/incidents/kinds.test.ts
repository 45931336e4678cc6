/** Incidents of clusters that elect nobody. */
import { expect, test, vi } from 'vitest'
import { CONSOLE_MESSAGES } from '#contract/console-messages'
import type { ClusterMoment } from '#core/observation'
import { renderMessage } from '#core/observe'
import { NOW } from '#core/observe/cluster.fixture'
import { leaderless, ordered } from '#core/observe/kinds.fixture'
import { Watching } from './watching'

const POLL_MS = 500

/** Plays each moment for its seconds, and returns the cards. */
function cardsAfter(...steps: readonly (readonly [number, ClusterMoment])[]): string[] {
  const cluster = new Watching('c1', ordered().expected, NOW)
  for (const [seconds, { observations }] of steps) {
    for (let ms = 0; ms < seconds * 1000; ms += POLL_MS) {
      for (const said of observations) cluster.live.observe({ ...said, atMs: Date.now() })
      vi.advanceTimersByTime(POLL_MS)
    }
  }
  return cluster
    .incidents()
    .map(
      ({ what, untilMs }) =>
        `${untilMs === null ? 'open' : 'over'}: ${what.map((each) => renderMessage(each, CONSOLE_MESSAGES)).join(' ')}`,
    )
}

test.each([
  ['n1', ['n2', 'n3'], /^over: n1 went down\..* n2 took over after 500 ms in configuration 2\.$/],
  ['n3', ['n1', 'n2'], /^over: n3 went down\..* Writes resumed after 500 ms\.$/],
])('%s of a chain dies, is left out, returns and joins: one incident', (id, members, card) => {
  expect(
    cardsAfter(
      [2, ordered()],
      [0.5, ordered({ down: [id] })],
      [5, ordered({ down: [id], epoch: 2, members })],
      [10, ordered({ epoch: 2, members })],
      [20, ordered({ epoch: 3, members: [...members, id] })],
    ),
  ).toEqual([expect.stringMatching(card)])
})

const OUTAGE = [
  [2, leaderless(2, 2)],
  [5, leaderless(2, 2, { down: ['n1', 'n2'] })],
] as const

test('quorums that cannot be reached miss no leader', () => {
  expect(cardsAfter(...OUTAGE)).toEqual([expect.stringMatching(/^open: n1 and n2 went down\..* Writes are blocked\.$/)])
})

test('their incident ends without an election', () => {
  expect(cardsAfter(...OUTAGE, [20, leaderless(2, 2)])).toEqual([
    expect.stringMatching(/^over: .* Writes resumed after 5 s\.$/),
  ])
})

test('a partition of primaries stops no write', () => {
  expect(cardsAfter([2, leaderless(1, 1)], [10, leaderless(1, 1, { cutOff: ['n3'] })], [20, leaderless(1, 1)])).toEqual(
    ['over: n3 is isolated from n1 and n2.'],
  )
})
