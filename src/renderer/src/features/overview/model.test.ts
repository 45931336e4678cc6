import { expect, it } from 'vitest'
import { overviewMetricsOf } from '#contract/summaries'
import type { AttentionLevel } from '#core/observe'
import { debounceRank, type RankedCluster, type DebouncedRank } from '../../composables/ranking/model'
import { changesBetween, linesOf, type Order } from './model'

const ranked = (name: string, need: AttentionLevel, group: string | null = null): RankedCluster => ({
  need,
  condition: ({ well: 'healthy', watch: 'degraded', 'needs-you': 'down' } as const)[need],
  isSilenced: false,
  isStopped: false,
  cluster: {
    id: name,
    name,
    kind: 'sandbox',
    isManaged: true,
    engine: 'Raft',
    critical: false,
    group,
    createdAtMs: 0,
    paused: false,
  },
})
const all = [ranked('a10', 'well', 'eu'), ranked('a2', 'well'), ranked('b', 'watch'), ranked('c', 'needs-you', 'eu')]

it.each<[Order, string, string]>([
  ['need', '', 'c,b,a2,a10'],
  ['group', '', '# eu,c,a10,# ,b,a2'],
  ['name', '', 'a2,a10,b,c'],
  ['name', '10.0.0.12', 'b'],
  ['name', ' EU raft', 'a10,c'],
])('lays out by %s with the filter "%s"', (order, text, keys) =>
  expect(
    linesOf(all, order, text, (id) => (id === 'b' ? 'pg2 10.0.0.12:5432' : ''))
      .map(({ key }) => key)
      .join(),
  ).toBe(keys),
)

it('lists a silenced cluster and a stopped one apart from the three needs', () => {
  const more = [
    { ...ranked('off', 'well'), isStopped: true },
    { ...ranked('quiet', 'needs-you'), isSilenced: true },
    ...all,
  ]
  expect(
    linesOf(more, 'need', '')
      .map(({ key }) => key)
      .join(),
  ).toBe('c,b,quiet,a2,a10,off')
})

it('counts the clusters that changed, not those that they push aside', () => {
  expect(changesBetween(linesOf(all, 'need', ''), linesOf(all.with(0, ranked('a10', 'needs-you')), 'need', ''))).toBe(1)
})

it('changes a rank for trouble that lasts, not for one slow answer', () => {
  let rank: DebouncedRank | undefined
  const shown = (['well', 'watch', 'well', 'watch', 'needs-you', 'needs-you'] as const).map(
    (need, second) =>
      (rank = debounceRank(rank, { need, condition: 'healthy', isStopped: false }, second * 1_000)).need,
  )
  expect(shown).toEqual(['well', 'well', 'well', 'well', 'well', 'needs-you'])
})

it('has no figures for a cluster that was never heard', () =>
  expect(overviewMetricsOf(null, null).requests).toEqual({ unknown: 'not-measured' }))
