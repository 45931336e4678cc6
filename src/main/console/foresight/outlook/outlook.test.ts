import { expect, it } from 'vitest'
import type { SeriesQuery } from '#contract/history'
import { UNIT_MS } from '#core/base'
import { unknown, type NodeObservation } from '#core/observation'
import { renderMessage } from '#core/observe'
import { downsample } from '#core/series'
import { issueOf, type Prediction } from './items'
import { Outlook } from './outlook'
import { predict } from './predict'
import { targetsOf, type TargetSources } from './targets'

const START_MS = Date.UTC(2030, 0, 1)
const NONE = unknown('not-reported')
type Curve = (hours: number) => number

/** One member whose series follow the curves, sampled every minute. */
function setUp(curves: Record<string, Curve>, describe: (value: (metric: string) => number) => object) {
  const state = { hours: 10, reads: 0 }
  const nowMs = () => START_MS + state.hours * UNIT_MS.h
  const ports = {
    nowMs,
    clusterIds: () => ['c'],
    sources: (_: string, atMs?: number) => {
      const value = (metric: string) => curves[metric]?.(((atMs ?? nowMs()) - START_MS) / UNIT_MS.h) ?? NaN
      const { member = {}, lag = [], hosts = [], metrics = [] } = describe(value) as Record<string, never>
      const observation = {
        clusterId: 'c',
        nodeId: 'n1',
        groups: [],
        alarms: [],
        storage: { usedBytes: NONE, quotaBytes: NONE },
        ...member,
      }
      const moment = {
        clusterId: 'c',
        atMs: nowMs(),
        expected: [],
        observations: [observation as unknown as NodeObservation],
      }
      return { moment, derivation: { lag }, hosts, metrics } satisfies TargetSources
    },
    series: ({ metrics: [metric = 'up'], fromMs, toMs, pointsMax }: SeriesQuery) => {
      state.reads += 1
      const times = Float64Array.from({ length: state.hours * 60 + 1 }, (_, minute) => START_MS + minute * UNIT_MS.min)
      const values = times.map((atMs) => curves[metric]?.((atMs - START_MS) / UNIT_MS.h) ?? NaN)
      const peerId = { 'slot-kept-bytes': 'reports', 'lag-bytes': 'n2' }[metric as string]
      return [
        {
          key: { nodeId: 'n1', metric, ...(peerId && { peerId }) },
          ...downsample(times, values, fromMs, toMs, pointsMax),
        },
      ]
    },
  }
  const past = async (id: string, atMs: number) =>
    targetsOf(ports.sources(id, atMs)).map((target) => predict(id, target, ports.series, atMs))
  const outlook = new Outlook({ ...ports, past })
  const list = async (input = {}) => {
    const listed = await outlook.handlers['outlook.list'](
      { clusterId: null, atMs: null, isComplete: false, ...input },
      {} as never,
    )
    return listed.ok ? listed.value.map(({ sentence }) => renderMessage(sentence)) : []
  }
  /** Each call makes at most one forecast. */
  const issues = () => [0, 1, 2].map(() => outlook.issuesOf('c', 3)).at(-1) ?? []
  return { state, list, issues }
}
const withQuota = (curve: Curve) =>
  setUp({ 'storage-bytes': curve }, (value) => ({
    member: { storage: { usedBytes: value('storage-bytes'), quotaBytes: 1_000 } },
  }))

it('lists every kind of limit, soonest first', async () => {
  const { list } = setUp(
    {
      'slot-kept-bytes': (hours) => hours,
      'x.memory': (hours) => hours / 15.5,
      'host-disk-share': (hours) => hours / 40.5,
    },
    (value) => ({
      member: {
        metrics: { 'x.memory': value('x.memory') },
        vitals: { 'certificate-ends-at': START_MS + 30 * UNIT_MS.d },
        groups: [
          {
            slots: [
              { name: 'reports', keptBytes: value('slot-kept-bytes'), limitBytes: 20.5 },
              { name: 'free', keptBytes: 1 },
            ],
          },
        ],
      },
      metrics: [{ name: 'x.memory', unit: 'share', exhausted: { kind: 'memory', at: 1, rule: 'x.full' } }],
      hosts: [{ name: 'db1', diskShare: value('host-disk-share') }],
    }),
  )
  expect(await list()).toEqual([
    'n1 may reach its memory limit in about 5 h (between 4 h and 7 h).',
    'The slot reports on n1 may reach its WAL retention limit in about 10 h (between 7 h and 14 h).',
    'The disk on db1 may fill up in about 30 h (between 18 h and 43 h).',
    'The certificate for n1 expires: in 29 d.',
  ])
})

it('takes a limit as reached when the engine refuses writes just below it', async () => {
  const { list } = setUp({ 'x.memory': (hours) => hours / 10.01 }, (value) => ({
    member: { metrics: { 'x.memory': value('x.memory') }, groups: [{ writesRefused: 'x.full' }] },
    metrics: [{ name: 'x.memory', unit: 'share', exhausted: { kind: 'memory', at: 1, rule: 'x.full' } }],
  }))
  expect(await list()).toEqual(['n1 reaches its memory limit: already reached.'])
})

it('takes a quota as reached once its alarm is raised', async () => {
  const { list } = setUp({ 'storage-bytes': (hours) => 99.9 * hours }, (value) => ({
    member: { storage: { usedBytes: value('storage-bytes'), quotaBytes: 1_000 }, alarms: [{ code: 'NOSPACE' }] },
  }))
  expect(await list()).toEqual(['n1 reaches its storage quota: already reached.'])
})

it('forecasts neither a cache that evicts nor a certificate without expiry', async () => {
  const exhausted = { kind: 'memory', at: 1, rule: 'x.full', unless: { extra: 'policy', prefix: 'all' } }
  const { list } = setUp({ 'x.memory': (hours) => hours / 15 }, (value) => ({
    member: {
      metrics: { 'x.memory': value('x.memory') },
      extras: { policy: 'allkeys-lru' },
      vitals: { 'certificate-ends-at': Date.UTC(9999, 11, 31) },
    },
    metrics: [{ name: 'x.memory', unit: 'share', exhausted }],
  }))
  expect(await list({ isComplete: true })).toEqual([])
})

it.each<[string, Curve, RegExp[]]>([
  ['shrinks', (hours) => (hours < 8 ? 0 : 1e9 * (13.5 - hours)), [/^n2 may catch up in about 3 h/]],
  [
    'grows',
    (hours) => Math.max(0, 1e9 * (hours - 5)),
    [/^n2 catches up: not within/, /^n2 may fall behind .* in about 4 h/],
  ],
  ['is small', () => 1_000, []],
])('forecasts a lag that %s', async (_, curve, sentences) => {
  const position = (value: bigint) => ({ unit: 'bytes', value })
  const { list } = setUp({ 'lag-bytes': curve }, (value) => ({
    member: { groups: [{ log: { firstAvailable: position(500_000_000n), last: position(10_000_000_000n) } }] },
    lag: [{ nodeId: 'n2', name: 'n2', by: 'n1', entries: NONE, bytes: value('lag-bytes') }],
  }))
  expect(await list()).toEqual(sentences.map((each) => expect.stringMatching(each)))
})

it('gives a past forecast from what was known then, and lists a quiet series only on request', async () => {
  const { list } = withQuota((hours) => 100 * Math.min(hours, 1))
  expect(await list()).toEqual([])
  expect(await list({ isComplete: true })).toEqual([expect.stringContaining('not within')])
  expect(await list({ atMs: START_MS + UNIT_MS.h })).toEqual([expect.stringMatching(/in about [89] h/)])
  expect(await list({ atMs: START_MS, isComplete: true })).toEqual([expect.stringContaining('too early to tell')])
})

it('raises an issue within the days of the rule, and keeps it while the range begins within them', () => {
  let perHour = 10
  const { state, issues } = withQuota((hours) => perHour * hours)
  const after = (rate: number) => ((perHour = rate), (state.hours += 1), issues().map(({ code }) => code))
  expect([after(10), after(15), after(10), after(5)]).toEqual([[], ['runs-out'], ['runs-out'], []])
})

it('reads the history again only when a forecast is old, or the value has jumped', () => {
  let size = 100
  const { state, issues } = withQuota(() => size)
  const readsAfter = (minutes: number) => ((state.hours += minutes / 60), (state.reads = 0), issues(), state.reads > 0)
  expect([readsAfter(0), readsAfter(15), readsAfter(60)]).toEqual([true, false, true])
  size = 200
  expect(readsAfter(15)).toBe(true)
})

it("alerts on a host's memory only once most of it is used", () => {
  const forecast = { kind: 'expected', atMs: UNIT_MS.h, earliestMs: UNIT_MS.h, latestMs: UNIT_MS.d }
  const at = (value: number) => ({ kind: 'host-memory', forecast, trend: { last: { value } } }) as Prediction
  expect([0.5, 0.85].map((share) => issueOf(at(share), 3, false, 0)?.code)).toEqual([undefined, 'runs-out'])
})
