import { expect, it } from 'vitest'
import type { NodeObservation } from '#core/observation'
import { DEFAULT_THRESHOLDS, derive, renderMessage } from '#core/observe'
import { leader, link, momentOf, NOW, responding, unreachable } from '#core/observe/cluster.fixture'
import { LinkQuality } from './link-quality'

/** Returns the sentences about links and latency after these observations of n1, ten seconds apart. */
function issuesAfter(
  rounds: readonly NodeObservation[],
  thresholds = DEFAULT_THRESHOLDS,
  n3 = (_: number) => responding('n3'),
) {
  const quality = new LinkQuality()
  const moments = rounds.map((n1, index) => {
    const atMs = NOW - 10_000 * (rounds.length - 1 - index)
    return momentOf([leader('n2'), n3(index), n1].map((each) => quality.annotate({ ...each, atMs })))
  })
  return derive(moments.at(-1)!, NOW, thresholds)
    .issues.filter(({ code }) => code === 'link-unstable' || code === 'high-latency')
    .map(({ sentence }) => renderMessage(sentence))
}
const times = <Item>(count: number, ...items: Item[]): Item[] => Array.from({ length: count }, () => items).flat()
const [up, silent] = [responding('n1'), unreachable('n1', 'timeout')]
const slow = (rttMs: number) => responding('n1', { rttMs })

it('accepts a link that was always slow, unless the user has set a limit', () => {
  expect(issuesAfter(times(5, slow(300)))).toEqual([])
  expect(issuesAfter([...times(5, slow(300)), slow(900)])).toEqual([expect.stringContaining('724 ms')])
  expect(issuesAfter([...times(5, slow(1)), slow(300)])).toEqual([expect.stringContaining('150 ms')])
  expect(issuesAfter(times(5, slow(300)), { ...DEFAULT_THRESHOLDS, highLatencyMs: 200 })).toHaveLength(1)
})

it('reports a link that comes and goes, until it has stayed up', () => {
  expect(issuesAfter(times(3, silent, up))).toEqual([])
  expect(issuesAfter(times(4, silent, up))).toEqual([
    'The link from the console to n1 is unstable: 4 outages in 5 min.',
  ])
  expect(issuesAfter([...times(4, silent, up), ...times(10, up)])).toEqual([])
  expect(issuesAfter(times(4, unreachable('n1', 'refused'), up))).toEqual([])
})

it('reports a link between members, unless its outages are those of the peer', () => {
  const flapping = times(5, ...[false, true].map((isUp) => responding('n1', { links: [link('n3', isUp)] })))
  const restarting = (round: number) => (round % 2 === 0 ? unreachable('n3', 'refused') : responding('n3'))
  expect(issuesAfter(flapping)).toEqual(['The link from n1 to n3 is unstable: 5 outages in 5 min.'])
  expect(issuesAfter(flapping, DEFAULT_THRESHOLDS, restarting)).toEqual([])
})

it('names the direction in which messages are lost', () =>
  expect(issuesAfter([responding('n1', { links: [{ ...link('n3', true), lossShare: 0.2 }] })])).toEqual([
    'The link from n3 to n1 is unstable: it is losing 20 % of its messages.',
  ]))
