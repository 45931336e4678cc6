import { expect, it } from 'vitest'
import { checkEdge } from './checks'
import { runSite } from './site'

const SETUP = { cutSeconds: 600, bufferSeconds: 900, alertsAt: 'site', sends: 'changes' } as const
const brokenChecks = (record) =>
  checkEdge(record).flatMap(({ check, outcome }) => (outcome === 'broken' ? [check] : []))

it('passes all three checks through an outage, although acknowledgements are lost', () => {
  const records = [1, 2, 3, 4, 5].map((seed) => runSite(SETUP, seed))
  expect(records.flatMap(brokenChecks)).toEqual([])
  expect(records.some(({ duplicates }) => duplicates > 0)).toBe(true)
})

it.each([
  [{ bufferSeconds: 300 }, 'keeps-history'],
  [{ alertsAt: 'centre' }, 'alerts-in-time'],
  [{ sends: 'samples' }, 'filters'],
] as const)('fails only one check with %o', (change, check) => {
  expect(brokenChecks(runSite({ ...SETUP, ...change }, 1))).toEqual([check])
})

it('reports every lost sample as a gap', () => {
  const { samples, history, gaps } = runSite({ ...SETUP, bufferSeconds: 60 }, 1)
  expect(gaps).toHaveLength(1)
  expect(gaps[0].toSecond - gaps[0].fromSecond).toBe(samples.length - history.length)
})

it('finds a repeated, a swapped and an altered sample', () => {
  const record = runSite(SETUP, 1)
  const [first, second, ...rest] = record.history
  const altered = { ...second, sample: { ...second.sample, term: 9 } }
  for (const start of [
    [first, first],
    [second, first],
    [first, altered],
  ])
    expect(brokenChecks({ ...record, history: [...start, ...rest] })).toEqual(['keeps-history'])
})
