import { expect, test } from 'vitest'
import { isUnknown, MEMBER_METRIC_NAMES, type NodeObservation } from '../observation'
import { leader, link, momentOf, NOW, peer, responding } from './cluster.fixture'
import { derive } from './derive'
import { DEFAULT_THRESHOLDS } from './thresholds'
import type { Thresholds } from './types'
import { hasLaggingFollower, isUneventful } from './uneventful'
import { asUntimed } from './untimed'

const USUAL: Thresholds = {
  ...DEFAULT_THRESHOLDS,
  engineRules: { 'e.lag': { severity: 'warning', limit: { value: 100, unit: 'count' } } },
}
const STRICT: Thresholds = {
  ...USUAL,
  highLatencyMs: 3,
  lagEntries: 3,
  slowDiskMs: 3,
  quotaShare: 0.02,
  limitShare: 0.02,
}

const filled = (observation: NodeObservation): NodeObservation => ({
  ...observation,
  links: ['n1', 'n2', 'n3'].filter((id) => id !== observation.nodeId).map((id) => link(id, true)),
  storage: { usedBytes: 10n, inUseBytes: 10n, quotaBytes: 1_000n },
  vitals: { ...Object.fromEntries(MEMBER_METRIC_NAMES.map((name) => [name, 1])), 'certificate-ends-at': 2 * NOW },
  metrics: { 'e.keys': 1 },
  extras: { uptime: 1, mode: 'sync' },
  readings: [{ rule: 'e.lag', value: 1 }],
  progress: { committedAtMs: NOW, limits: [{ of: 'connections', setting: 'max', usage: { used: 1, max: 100 } }] },
})
const roundWith = (peers: ReturnType<typeof peer>[]) =>
  [responding('n1'), leader('n2', { peers }), responding('n3')].map(filled)

/** Yields copies that each have one field changed or added. */
function* changesOf(value: unknown, path = ''): Generator<[string, unknown]> {
  if (typeof value === 'number') for (const each of [0, value + 1, value + 20, value + 1e6]) yield [path, each]
  else if (typeof value === 'bigint')
    for (const each of [0n, value + 1n, value + 20n, value + 1_000_000n]) yield [path, each]
  else if (isUnknown(value)) yield [path, 1n]
  else if (Array.isArray(value)) {
    yield [path, [...value, value[0] ?? {}]]
    for (const [at, item] of value.entries())
      for (const [inner, changed] of changesOf(item, path)) yield [inner, value.with(at, changed)]
  } else if (typeof value === 'object' && value !== null) {
    yield [`${path}.new`, { ...value, new: 1 }]
    for (const [key, item] of Object.entries(value))
      for (const [inner, changed] of changesOf(item, `${path}.${key}`)) yield [inner, { ...value, [key]: changed }]
  } else yield [path, typeof value === 'boolean' ? !value : 'other']
}

test.each([
  [USUAL, [peer('n1', 1), peer('n3', 1)]],
  [STRICT, [peer('n1', 1), peer('n3', 1)]],
  [STRICT, []],
])('no change of any field is passed over if derivation would notice it (%#)', (thresholds, peers) => {
  const round = roundWith(peers)
  const verdictOf = (observations: NodeObservation[]) => {
    const { state, need, writes, margin, issues } = derive(momentOf(observations), NOW, thresholds)
    return { state, need, writes, margin, issues }
  }
  const healthy = verdictOf(round)
  expect(healthy).toMatchObject({ state: 'quorate', issues: [] })
  for (const [at, before] of round.entries())
    for (const [path, after] of changesOf(before) as Generator<[string, NodeObservation]>) {
      if (path === '.atMs' || !isUneventful(before, after, thresholds)) continue
      const next = round.with(at, after)
      if (!hasLaggingFollower(next, thresholds)) expect(verdictOf(next), path).toEqual(healthy)
    }
})

test('only these fields may differ, so a new one is an event', () => {
  const [, before] = roundWith([peer('n1', 1)])
  const tolerated = [...changesOf(before)].flatMap(([path, after]) =>
    isUneventful(before, after, USUAL)
      ? path.replace(/^\.(vitals|metrics|groups\.log|links\.messagesPerSecond)\.[^.]+(\.keys)?/, '.$1.*')
      : [],
  )
  expect([...new Set(tolerated)].sort()).toEqual([
    '.atMs',
    '.extras.new',
    '.extras.uptime',
    '.groups.log.*.value',
    '.groups.peers.lag.bytes',
    '.groups.peers.lag.entries',
    '.groups.peers.lag.seconds',
    '.groups.peers.lag.silentForMs',
    '.groups.peers.position.value',
    '.links.bytesPerSecond',
    '.links.messagesPerSecond.*',
    '.links.rttMs',
    '.links.silentForMs',
    '.metrics.*',
    '.progress.committedAtMs',
    '.progress.limits.usage.used',
    '.readings.value',
    '.rttMs',
    '.storage.inUseBytes',
    '.storage.usedBytes',
    '.vitals.*',
  ])
})

test('a position that falls is an event', () =>
  expect(isUneventful(responding('n1'), responding('n1', { last: 99 }), USUAL)).toBe(false))

test('a delay of the console is no event of a healthy member', () => {
  const timed = responding('n1')
  expect(isUneventful(timed, asUntimed(timed), USUAL)).toBe(true)
  expect(isUneventful(asUntimed(timed), timed, USUAL)).toBe(true)
})
