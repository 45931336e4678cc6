import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import type { ClusterInfo } from '#contract/clusters'
import type { NodeObservation } from '#core/observation'
import { DEFAULT_THRESHOLDS, derive } from '#core/observe'
import { responding, leader, momentOf, NOW, peer, unreachable } from '#core/observe/cluster.fixture'
import { metricFamilies, GROUPS_MAX } from './families'
import { Exposition, negotiateFormat } from './exposition'

const INFO: ClusterInfo = {
  id: 'c1',
  name: 'shop',
  kind: 'sandbox',
  isManaged: true,
  engine: 'Raft',
  critical: false,
  group: null,
  createdAtMs: 0,
  paused: false,
}
const exposition = (families, format): string => [...new Exposition().add(families).parts(format)].join('')
const FAMILIES = metricFamilies([], '1', NOW)

function scrape(observations: readonly NodeObservation[], afterMs = 0): string {
  const moment = momentOf(observations)
  return exposition(
    metricFamilies(
      [{ info: INFO, alerts: [], view: { moment, derivation: derive(moment, NOW), thresholds: DEFAULT_THRESHOLDS } }],
      '1',
      NOW + afterMs,
    ),
    'text',
  )
}
const linesWith = (part: string, text: string): string[] =>
  text.split('\n').filter((line) => line.startsWith('quorate') && line.includes(part))

it('tells what members say, and leaves out what is unknown or stale', () => {
  const n1 = {
    ...responding('n1'),
    storage: { ...responding('n1').storage, usedBytes: 2n ** 60n + 1n },
    vitals: { 'flush-p99-ms': 12 },
  }
  const text = scrape([
    n1,
    leader('n2', { peers: [peer('n1', 4), { ...peer('n3', 9), lag: { ...peer('n3', 9).lag, silentForMs: 60_000 } }] }),
    unreachable('n3'),
  ])
  expect(text.split('\n')).toEqual(
    expect.arrayContaining([
      'quorate_cluster_state{cluster="shop",state="at-risk"} 1',
      'quorate_cluster_has_quorum{cluster="shop"} 1',
      'quorate_cluster_can_lose_members{cluster="shop"} 0',
      'quorate_group_epoch{cluster="shop"} 7',
      'quorate_member_leads{cluster="shop",member="n2",member_id="n2"} 1',
      'quorate_member_lag_entries{cluster="shop",member="n1",member_id="n1",stage="flushed"} 4',
      'quorate_member_flush_p99_seconds{cluster="shop",member="n1",member_id="n1"} 0.012',
      'quorate_member_storage_bytes{cluster="shop",member="n1",member_id="n1"} 1152921504606846977',
    ]),
  )
  expect(linesWith('"n3"', text)).toEqual(['quorate_member_up{cluster="shop",member="n3",member_id="n3"} 0'])
  expect(text).not.toMatch(/lag_seconds|quota/)
  expect(linesWith('"n1"', scrape([responding('n1', { atMs: NOW - 60_000 }), leader('n2'), responding('n3')]))).toEqual(
    [],
  )
})

it('does not guess how many voters a decision takes while nobody tells the rule', () => {
  expect(linesWith('voters_needed', scrape([responding('n1'), unreachable('n2'), unreachable('n3')]))).toEqual([
    'quorate_group_voters_needed{cluster="shop"} 2',
  ])
  expect(linesWith('voters_needed', scrape([unreachable('n1'), unreachable('n2'), unreachable('n3')]))).toEqual([])
})

it('says nothing of the members while the console is behind', () => {
  const lines = linesWith('"shop"', scrape([responding('n1'), leader('n2'), responding('n3')], 60_000))
  expect(lines.filter((line) => !/_info|_state.* 0$/.test(line))).toEqual([
    'quorate_cluster_state{cluster="shop",state="behind"} 1',
  ])
})

it('lets no name break out of its label', () => {
  const text = scrape([{ ...responding('n1'), version: 'a"} 1\nevil{b="\\\r\0\ud800' }])
  expect(linesWith('version="a', text)).toEqual([
    'quorate_member_info{cluster="shop",member="n1",member_id="n1",version="a\\"} 1\\nevil{b=\\"\\\\\uFFFD\uFFFD\uFFFD"} 1',
  ])
  expect(
    exposition(
      [
        {
          name: 'a',
          help: 'A.',
          lines: [
            [{ b: '\r' }, 1],
            [{ b: '\0' }, 2],
            [{}, Number.NaN],
          ],
        },
      ],
      'open',
    ),
  ).toBe('# HELP a A.\n# TYPE a gauge\na{b="\uFFFD"} 1\n# EOF\n')
})

it('counts all of many groups, and names the worst few', () => {
  const groupIds = Array.from({ length: 300 }, (_, i) => `q${i}`)
  const text = scrape(
    ['n1', 'n2', 'n3'].map((id) => ({
      ...responding(id),
      groups: groupIds.flatMap((groupId) =>
        groupId === 'q250' && id === 'n3' ? [] : (id === 'n2' ? leader : responding)(id, { groupId }).groups,
      ),
    })),
  )
  expect(linesWith('_groups{cluster="shop",', text)).toEqual(
    expect.arrayContaining([
      'quorate_cluster_groups{cluster="shop",kind="data"} 300',
      'quorate_cluster_ailing_groups{cluster="shop",condition="edge"} 1',
      'quorate_member_leading_groups{cluster="shop",member="n2",member_id="n2"} 300',
    ]),
  )
  expect(text).toContain(
    'quorate_member_position_entries{cluster="shop",group="q250",member="n1",member_id="n1",stage="applied"} 100',
  )
  const named = linesWith('quorate_group_can_lose', text)
  expect([named.length, named[0]]).toEqual([
    GROUPS_MAX,
    'quorate_group_can_lose_members{cluster="shop",group="q250"} 0',
  ])
})

it.each([
  [undefined, 'text'],
  ['*/*', 'text'],
  ['application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5,*/*;q=0.1', 'open'],
  ['application/openmetrics-text; q=0', 'text'],
  ['text/plain, application/openmetrics-text;q=0.4', 'text'],
])('answers the Accept header %s with the format %s', (accept, format) => expect(negotiateFormat(accept)).toBe(format))

it('exports each metric that the dashboard uses, and the documents list them all', () => {
  const namesIn = (file: string): string[] =>
    [
      ...new Set(readFileSync(new URL(`../../../../../${file}`, import.meta.url), 'utf8').match(/\bquorate_\w+/g)),
    ].sort()
  const names = FAMILIES.map(({ name }) => name).sort()
  expect(namesIn('resources/grafana-dashboard.json').length).toBeGreaterThan(10)
  expect(names).toEqual(expect.arrayContaining(namesIn('resources/grafana-dashboard.json')))
  // The page is generated, and also has the families of the console and its receivers.
  expect(namesIn('docs/reference/metrics.md')).toEqual(expect.arrayContaining(names))
})
