import { describe, expect, it } from 'vitest'
import { unknown, type NodeObservation } from '../observation'
import { changedFirst, ClusterWatch, describeMetricAnomaly, type MetricAnomaly } from '.'

const IDS = ['n1', 'n2', 'n3', 'n4', 'n5']
type Script = (second: number, nodeId: string) => Partial<NodeObservation>

/** n1 leads. */
function observationsAt(second: number, script: Script, ids = IDS): NodeObservation[] {
  return ids.map(
    (nodeId) =>
      ({
        nodeId,
        atMs: second * 1_000,
        reachability: 'ok',
        rttMs: unknown('not-measured'),
        groups: [{ role: nodeId === 'n1' ? 'leader' : 'follower' }],
        links: [],
        extras: {},
        ...script(second, nodeId),
      }) as NodeObservation,
  )
}

function run(seconds: number, script: Script, ids = IDS, watch = new ClusterWatch()): MetricAnomaly[] {
  return Array.from({ length: seconds }, (_, second) =>
    watch.add({ atMs: second * 1_000, observations: observationsAt(second, script, ids), lag: [] }),
  ).flat()
}
const brief = (found: readonly MetricAnomaly[]): string[] =>
  found.map(({ kind, signal, nodeId, sinceMs }) => `${sinceMs / 1_000} ${nodeId} ${signal} ${kind}`)
const flush =
  (ms: (second: number, nodeId: string) => number): Script =>
  (second, nodeId) => ({ vitals: { 'flush-p50-ms': ms(second, nodeId) } })
const slowN3 = flush((second, id) => (id === 'n3' && second >= 10 ? 40 : Number(id[1]) / 2))

describe('a member unlike its siblings', () => {
  it('is reported once, with its numbers and the time at which it began', () => {
    const found = run(60, slowN3)
    expect(brief(found)).toEqual(['10 n3 flush unlike-siblings'])
    expect(found.map((each) => describeMetricAnomaly(each, 'db3').parameters)).toMatchObject([
      { name: 'db3', value: '40 ms', low: '0.5 ms', high: '2.5 ms', noticedAtMs: 12_000 },
    ])
  })

  it.each<[string, Script, string[]?]>([
    ['load that moves all members', flush((second, id) => (second > 10 ? 40 : 1) * (1 + Number(id[1]) / 4))],
    ['a large ratio of small values', flush((_, id) => (id === 'n3' ? 2 : 0.1))],
    ['single slow samples', flush((second, id) => (id === 'n3' && second % 2 === 0 ? 90 : 1))],
    ['a leader that differs by nature', (_, id) => ({ vitals: { 'proposals-pending': id === 'n1' ? 5_000 : 0 } })],
    ['one of two members', slowN3, ['n2', 'n3']],
    ['values that are unknown', (_, id) => ({ vitals: { 'flush-p50-ms': id === 'n3' ? 40 : unknown('refused') } })],
    [
      'members that the console cannot see',
      (second, id) => (id === 'n3' && second > 5 ? { reachability: 'tunnel-down' } : {}),
    ],
  ])('is not found in %s', (_, script, ids) => {
    expect(run(60, script, ids)).toEqual([])
  })

  it('is reported again when it gets much worse or recurs, but not when it wavers at the limit', () => {
    const curve = (second: number): number =>
      second < 10 ? 7 : second < 30 ? 4.5 : second < 40 ? 7 : second < 50 ? 70 : second < 60 ? 1 : 70
    const found = run(
      70,
      flush((second, id) => (id === 'n2' ? curve(second) : 1)),
    )
    expect(found.map(({ sinceMs }) => sinceMs / 1_000)).toEqual([0, 40, 60])
  })

  it('blames the member whose links all lose messages, from counters that may restart', () => {
    const script: Script = (second, id) => {
      const peers = IDS.filter((peer) => peer !== id)
      const lost = (peer: string): number => ([id, peer].includes('n4') ? 2 * Math.max(0, second - 19) : 0)
      return {
        links: peers.map((peerId) => ({ peerId, connected: true }) as NodeObservation['links'][number]),
        extras: Object.fromEntries(
          peers.flatMap((peer) => [
            [`framesReceived.${peer}`, 8 * (id === 'n2' ? second % 12 : second)],
            [`framesMissing.${peer}`, lost(peer)],
          ]),
        ),
      }
    }
    expect(brief(run(40, script))).toEqual(['20 n4 link-loss unlike-siblings'])
  })

  it('counts no sample twice, and none across a gap', () => {
    const watch = new ClusterWatch()
    const add = (second: number, reported = second) =>
      watch.add({ atMs: second * 1_000, observations: observationsAt(reported, slowN3), lag: [] }).length
    expect([add(10), add(11, 10), add(12, 10), add(13), add(5_000), add(20), add(21), add(22)]).toEqual([
      0, 0, 0, 0, 0, 0, 0, 1,
    ])
  })
})

describe('a metric unlike its past', () => {
  const load =
    (perMember: (second: number) => number): Script =>
    (second) => ({ metrics: { 'x.rate': perMember(second) } })
  const watch = () => new ClusterWatch([{ name: 'x.rate', watchedAs: 'load' }])

  it('is found when all members slow down together', () => {
    expect(
      brief(
        run(
          200,
          flush((second) => (second < 150 ? 1 : 40)),
        ),
      ),
    ).toEqual(['150 n1 flush spike'])
  })

  it.each<[string, Script, string[]]>([
    ['a surge of load', load((second) => (second < 150 ? 100 : 900)), ['150 null load spike']],
    ['load that grows by half', load((second) => (second < 150 ? 100 : 150)), []],
    ['a latency that falls', flush((second) => (second < 150 ? 40 : 1)), []],
    [
      'a total with a missing member',
      (second, id) =>
        id === 'n1' && second >= 150
          ? { reachability: 'auth-failed' }
          : load(() => (id === 'n1' ? 900 : 1))(second, id),
      [],
    ],
  ])('judges %s', (_, script, expected) => {
    expect(brief(run(200, script, IDS, watch()))).toEqual(expected)
  })
})

it('lists what changed first, without what had ended or came long after', () => {
  const isSlow = (second: number, id: string): boolean =>
    ({ n2: second < 10, n3: second >= 20, n4: second >= 90 })[id] ?? false
  const found = run(
    99,
    (second, id) =>
      id === 'n5' && second >= 50
        ? { reachability: 'timeout' }
        : flush(() => (isSlow(second, id) ? 40 : 1))(second, id),
    [...IDS, 'n6', 'n7'],
  )
  expect(found).toHaveLength(4)
  expect(brief(changedFirst(found.toReversed(), 52_000, null))).toEqual([
    '20 n3 flush unlike-siblings',
    '49 n5 silence unlike-siblings',
  ])
})
