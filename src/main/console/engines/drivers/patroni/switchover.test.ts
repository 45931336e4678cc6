import { expect, test } from 'vitest'
import { NOW_MS } from '../../polling/replay.fixture'
import { cluster, config, primary } from './responses.fixture'
import { parseCluster, parseMemberStatus, parseSettings } from './responses'
import { createSwitchoverDetector } from './switchover'

const stopped = (more: object): string => primary({ xlog: undefined, ...more })

/** The verdict after these pages of one member, a second apart. */
function after(pages: readonly string[], store = cluster(), settings = config()): boolean | undefined {
  const see = createSwitchoverDetector()
  return pages
    .map((page, at) =>
      see({
        own: parseMemberStatus(page),
        cluster: parseCluster(store),
        settings: parseSettings(settings),
        dateMs: NOW_MS,
        requestedAtMs: 1_000 * at,
      }),
    )
    .at(-1)
}

test.each([
  ['stops while it holds the lock', [stopped({ state: 'stopping' })], true],
  [
    'is demoted while it sees the store',
    [stopped({ state: 'stopped', role: 'demoted', cluster_unlocked: true })],
    true,
  ],
  ['was demoted a while ago', Array.from({ length: 12 }, () => stopped({ state: 'stopped', role: 'demoted' })), false],
  [
    'is demoted because it misses the store',
    [stopped({ state: 'stopped', role: 'demoted', dcs_last_seen: NOW_MS / 1_000 - 4 })],
    false,
  ],
  [
    'crashes and fails to start',
    [stopped({ state: 'crashed' }), stopped({ state: 'start failed', role: 'demoted' })],
    false,
  ],
  [
    'stops, and then turns out to miss the store',
    [stopped({ state: 'stopping' }), stopped({ state: 'stopping', dcs_last_seen: NOW_MS / 1_000 - 30 })],
    false,
  ],
  ['restarts', [stopped({ state: 'restarting' })], false],
])('a leader that %s', (_what, pages, isPlanned) => {
  expect(after([primary(), ...pages])).toBe(isPlanned)
})

test('with primary_start_timeout 0 a crash looks the same, so nothing is marked', () => {
  expect(
    after([primary(), stopped({ state: 'stopped', role: 'demoted' })], cluster(), config({ primary_start_timeout: 0 })),
  ).toBe(false)
})

test('a scheduled switchover counts once it is due', () => {
  const dueIn = (ms: number) =>
    after([primary()], cluster({ scheduled_switchover: { at: new Date(NOW_MS + ms).toISOString() } }))
  expect([dueIn(60_000), dueIn(5_000)]).toEqual([false, true])
})
